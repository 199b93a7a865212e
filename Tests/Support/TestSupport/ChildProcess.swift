package import Foundation

/// A child process whose exit can be awaited.
///
/// Foundation's `Process` is not used. It assumes an exit when a child closes its inherited descriptors, as sshd and
/// ssh-agent do at startup. It then waits for that child and reports no other exits.
package struct ChildProcess: Sendable {
    package struct SpawnError: Error {
        package let executable: String
        package let code: Int32
    }

    package let id: pid_t
    private let ends: AsyncStream<Int32>

    package init(_ executable: String, _ arguments: [String], environment: [String: String]? = nil) throws {
        let variables = environment ?? ProcessInfo.processInfo.environment
        let id = try Self.spawn([executable] + arguments, variables.map { "\($0)=\($1)" })
        let (stream, continuation) = AsyncStream.makeStream(of: Int32.self)
        // `waitpid` blocks, so it runs on its own thread until the child exits.
        Thread.detachNewThread {
            continuation.yield(Self.wait(for: id))
            continuation.finish()
        }
        self.id = id
        ends = stream
    }

    /// Runs a program and waits for its exit, but not for its background processes.
    ///
    /// - Returns: The exit code, or the negated signal number.
    package static func run(_ executable: String, _ arguments: [String], environment: [String: String]) throws -> Int32
    {
        let id = try spawn([executable] + arguments, environment.map { "\($0)=\($1)" })
        return wait(for: id)
    }

    private static func wait(for id: pid_t) -> Int32 {
        var status: CInt = 0
        while waitpid(id, &status, 0) < 0, errno == EINTR {}
        return status & 0x7F == 0 ? (status >> 8) & 0xFF : -(status & 0x7F)
    }

    private static func spawn(_ command: [String], _ variables: [String]) throws -> pid_t {
        var actions = posix_spawn_file_actions_t()
        posix_spawn_file_actions_init(&actions)
        defer { posix_spawn_file_actions_destroy(&actions) }
        posix_spawn_file_actions_addopen(&actions, 0, "/dev/null", O_RDONLY, 0)
        posix_spawn_file_actions_addopen(&actions, 1, "/dev/null", O_WRONLY, 0)
        // Closes inherited descriptors. Otherwise the child would keep a test server's port open after that server
        // ends.
        for descriptor in CInt(3)..<1024 { posix_spawn_file_actions_addclose(&actions, descriptor) }
        let arguments = command.map { strdup($0) }
        let environment = variables.map { strdup($0) }
        defer { for pointer in arguments + environment { free(pointer) } }
        var id: pid_t = 0
        // Clears the signal mask. The threads of the concurrency runtime block signals, and a child would inherit that.
        var attributes = posix_spawnattr_t()
        posix_spawnattr_init(&attributes)
        defer { posix_spawnattr_destroy(&attributes) }
        var none = sigset_t()
        sigemptyset(&none)
        posix_spawnattr_setsigmask(&attributes, &none)
        posix_spawnattr_setflags(&attributes, Int16(POSIX_SPAWN_SETSIGMASK))
        let code = posix_spawn(&id, command[0], &actions, &attributes, arguments + [nil], environment + [nil])
        guard code == 0 else { throw SpawnError(executable: command[0], code: code) }
        return id
    }

    /// The IDs of the direct child processes of `parent`.
    package static func children(of parent: pid_t) throws -> [pid_t] {
        try FileManager.default.contentsOfDirectory(atPath: "/proc").compactMap { pid_t($0) }.filter { id in
            // The format is `PID (NAME) STATE PARENT …`, where the name may contain any character.
            let text = (try? String(contentsOfFile: "/proc/\(id)/stat", encoding: .utf8)) ?? ""
            let fields = text.split(separator: ")").last?.split(separator: " ") ?? []
            return fields.count > 1 && pid_t(fields[1]) == parent
        }
    }

    package var isRunning: Bool { kill(id, 0) == 0 }

    package func terminate() { kill(id, SIGTERM) }

    /// Waits until `port` has listeners on `count` addresses.
    ///
    /// - Returns: False if the process exited first.
    @discardableResult
    package func listens(on port: Int, addresses count: Int = 1) async throws -> Bool {
        while Self.listeners(on: port) < count {
            guard isRunning else { return false }
            try await ContinuousClock().sleep(for: .milliseconds(5))
        }
        return true
    }

    /// Counts the listeners in the kernel's socket table. A test connection is avoided, because the server would treat
    /// it as a client.
    private static func listeners(on port: Int) -> Int {
        let file = open("/proc/net/tcp", O_RDONLY)
        defer { close(file) }
        // The kernel returns one page per read, and Foundation would stop after the first page.
        var (sockets, page) = ("", [UInt8](repeating: 0, count: 1 << 16))
        while case let size = read(file, &page, page.count), size > 0 {
            sockets += String(decoding: page[..<size], as: UTF8.self)
        }
        let hexadecimal = String(port, radix: 16, uppercase: true)
        let address = ":" + String(repeating: "0", count: 4 - hexadecimal.count) + hexadecimal
        return sockets.split(separator: "\n").count { line in
            let fields = line.split(separator: " ")
            return fields.count > 3 && fields[1].hasSuffix(address) && fields[3] == "0A"
        }
    }

    /// Waits for the exit and returns the exit code, or the negated signal number. Call this only once.
    @discardableResult
    package func end() async -> Int32? {
        var statuses = ends.makeAsyncIterator()
        return await statuses.next()
    }
}
