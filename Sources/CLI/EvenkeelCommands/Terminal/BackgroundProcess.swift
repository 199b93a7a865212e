import Foundation

/// Lets a command ask its questions at the terminal, and then continue in the background.
///
/// The program starts itself again as a child process. The parent exits when the child has detached from the terminal.
enum BackgroundProcess {
    /// The environment variable that passes a pipe's file descriptor to the child. The child reports through the pipe
    /// that it has detached.
    private static let pipeVariable = "EVENKEEL_BACKGROUND"

    /// True in the child process.
    static var isChild: Bool { descriptor != nil }

    private static let descriptor: Int32? = {
        guard let text = ProcessInfo.processInfo.environment[pipeVariable], let descriptor = Int32(text) else {
            return nil
        }
        // Programs that this process starts must not inherit the variable or the pipe.
        unsetenv(pipeVariable)
        return fcntl(descriptor, F_SETFD, FD_CLOEXEC) == 0 ? descriptor : nil
    }()

    /// Starts this program again as a child, and waits until the child has left the terminal.
    ///
    /// - Returns: nil if the child now runs in the background, otherwise its exit code.
    static func start() throws -> Int32? {
        var pipeEnds: [Int32] = [0, 0]
        guard pipe(&pipeEnds) == 0 else { throw failure(errno) }
        _ = fcntl(pipeEnds[0], F_SETFD, FD_CLOEXEC)
        setenv(pipeVariable, "\(pipeEnds[1])", 1)
        let program = "/proc/self/exe"
        var arguments: [UnsafeMutablePointer<CChar>?] = CommandLine.arguments.map { strdup($0) } + [nil]
        defer { for argument in arguments { free(argument) } }
        var process: pid_t = 0
        let code = posix_spawn(&process, program, nil, nil, &arguments, environ)
        close(pipeEnds[1])
        guard code == 0 else { throw failure(code) }
        var byte: UInt8 = 0
        while true {
            let count = read(pipeEnds[0], &byte, 1)
            if count == 1 { return nil }
            if count == 0 || errno != EINTR { break }
        }
        var status: Int32 = 0
        while waitpid(process, &status, 0) < 0, errno == EINTR {}
        // The low seven bits are the signal that ended the process. See waitpid(2).
        return status & 0x7F == 0 ? status >> 8 & 0xFF : 128 + status & 0x7F
    }

    /// Detaches from the terminal and its signals. All further output is appended to the log file.
    ///
    /// Does nothing unless this process is the child that ``start()`` has created.
    static func detach(logTo log: String) {
        guard let descriptor else { return }
        let file = open(log, O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0o600)
        let devNull = open("/dev/null", O_RDWR | O_CLOEXEC)
        setsid()
        dup2(devNull, 0)
        for stream: Int32 in [1, 2] { dup2(file >= 0 ? file : devNull, stream) }
        var byte: UInt8 = 1
        _ = write(descriptor, &byte, 1)
        for one in [file, devNull, descriptor] where one >= 0 { close(one) }
    }

    private static func failure(_ code: Int32) -> CommandError {
        CommandError("cannot start in the background: \(String(cString: strerror(code)))")
    }
}
