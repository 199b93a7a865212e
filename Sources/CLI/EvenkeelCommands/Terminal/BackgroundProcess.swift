import Foundation
import Operations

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

    /// Starts this program with other arguments, and does not wait for it. Its input and output are `/dev/null`.
    static func startWithoutTerminal(_ arguments: [String]) throws {
        var actions = posix_spawn_file_actions_t()
        posix_spawn_file_actions_init(&actions)
        defer { posix_spawn_file_actions_destroy(&actions) }
        for stream: Int32 in 0...2 { posix_spawn_file_actions_addopen(&actions, stream, "/dev/null", O_RDWR, 0) }
        var words: [UnsafeMutablePointer<CChar>?] = ([CommandLine.arguments[0]] + arguments).map { strdup($0) } + [nil]
        defer { for word in words { free(word) } }
        // The threads of the concurrency runtime block signals, and the child would inherit that.
        var attributes = posix_spawnattr_t()
        posix_spawnattr_init(&attributes)
        defer { posix_spawnattr_destroy(&attributes) }
        var noSignals = sigset_t()
        sigemptyset(&noSignals)
        posix_spawnattr_setsigmask(&attributes, &noSignals)
        posix_spawnattr_setflags(&attributes, Int16(POSIX_SPAWN_SETSIGMASK))
        var process: pid_t = 0
        let code = posix_spawn(&process, "/proc/self/exe", &actions, &attributes, &words, environ)
        guard code == 0 else { throw failure(code) }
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
