// Runs local commands from the SSH configuration in the user's shell.
#if canImport(Darwin)
import Darwin
#elseif canImport(Musl)
import Musl
#else
import Glibc
#endif

enum LocalShellCommand {
    static var userShell: String {
        let own = POSIXCalls.environmentVariable("SHELL") ?? ""
        return own.isEmpty ? "/bin/sh" : own
    }

    /// Runs the command and waits for it. True if it exits with 0.
    static func succeeds(_ command: String) -> Bool {
        let devNull = open("/dev/null", O_RDWR | O_CLOEXEC)
        defer { POSIXCalls.closeFile(devNull) }
        guard let id = tryOrLog({ try start(command, input: devNull, output: devNull, errors: 2) }) else {
            return false
        }
        var status: CInt = 0
        while waitpid(id, &status, 0) < 0, errno == EINTR {}
        return status == 0
    }

    /// Runs a short command, waits for it, and returns the first 1,024 bytes of its standard error.
    static func standardError(of command: String) -> String {
        let (devNull, errors) = (open("/dev/null", O_RDWR | O_CLOEXEC), POSIXCalls.temporaryFile())
        defer { for file in [devNull, errors] { POSIXCalls.closeFile(file) } }
        guard let id = tryOrLog({ try start(command, by: "/bin/sh", input: devNull, output: devNull, errors: errors) })
        else {
            return ""
        }
        var status: CInt = 0
        while waitpid(id, &status, 0) < 0, errno == EINTR {}
        var bytes = [UInt8](repeating: 0, count: 1_024)
        let count = pread(errors, &bytes, bytes.count, 0)
        return String(decoding: bytes.prefix(max(count, 0)), as: UTF8.self)
    }

    /// Runs a command, and returns the first line of its output. The line passes through a pipe, and reaches no disk.
    static func firstLine(of command: String) -> String {
        guard let pipe = tryOrLog({ try POSIXCalls.makePipe() }) else { return "" }
        let devNull = open("/dev/null", O_RDWR | O_CLOEXEC)
        let id = tryOrLog { try start(command, by: "/bin/sh", input: devNull, output: pipe.writing, errors: 2) }
        for file in [devNull, pipe.writing] { POSIXCalls.closeFile(file) }
        var (line, byte, status) = ([UInt8](), UInt8(0), CInt(0))
        while read(pipe.reading, &byte, 1) == 1, byte != UInt8(ascii: "\n") { line.append(byte) }
        POSIXCalls.closeFile(pipe.reading)
        while let id, waitpid(id, &status, 0) < 0, errno == EINTR {}
        return String(decoding: line, as: UTF8.self)
    }

    /// Starts a command in a shell, with the given file descriptors as its standard input, output and error.
    ///
    /// - Returns: the process ID. The caller must wait for the process.
    static func start(
        _ command: String,
        by shell: String = userShell,
        input: CInt,
        output: CInt,
        errors: CInt
    ) throws(SystemCallError) -> pid_t {
        #if canImport(Darwin)
        var actions: posix_spawn_file_actions_t?
        var attributes: posix_spawnattr_t?
        #else
        var actions = posix_spawn_file_actions_t()
        var attributes = posix_spawnattr_t()
        #endif
        posix_spawn_file_actions_init(&actions)
        posix_spawnattr_init(&attributes)
        defer {
            posix_spawn_file_actions_destroy(&actions)
            posix_spawnattr_destroy(&attributes)
        }
        for (own, number) in [(input, CInt(0)), (output, 1), (errors, 2)] {
            posix_spawn_file_actions_adddup2(&actions, own, number)
        }
        // Close all other descriptors. Otherwise the child would keep this process's connections open.
        for descriptor in openDescriptors() { posix_spawn_file_actions_addclose(&actions, descriptor) }
        // Reset the child's signals. The threads of Swift's concurrency runtime block signals, and the child would
        // inherit that signal mask.
        var (none, all) = (sigset_t(), sigset_t())
        sigemptyset(&none)
        sigfillset(&all)
        posix_spawnattr_setsigmask(&attributes, &none)
        posix_spawnattr_setsigdefault(&attributes, &all)
        // Use a separate process group, so that Ctrl-C reaches only Evenkeel, which closes its connections itself.
        posix_spawnattr_setflags(
            &attributes,
            Int16(POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETSIGDEF | POSIX_SPAWN_SETPGROUP)
        )
        let words = [shell, "-c", command].map { (word: String) in strdup(word) }
        defer { for word in words { free(word) } }
        var id: pid_t = 0
        let code = posix_spawn(&id, shell, &actions, &attributes, words + [nil], environ)
        guard code == 0 else { throw SystemCallError(code: code) }
        return id
    }

    /// The open file descriptors, except standard input, output and error.
    private static func openDescriptors() -> [CInt] {
        POSIXCalls.files(matching: "/dev/fd/*").compactMap { $0.split(separator: "/").last.flatMap { CInt($0) } }
            .filter { $0 > 2 }
    }
}
