// A program that a test starts.
package import Foundation

/// A child process whose end can be awaited.
///
/// Foundation's `Process` takes it for the end when a child closes the descriptors it inherited, as sshd and ssh-agent
/// do first thing, and then waits for that child before it tells of the end of any other.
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
        // The wait takes a thread of its own; its end is the child's.
        Thread.detachNewThread {
            continuation.yield(Self.wait(for: id))
            continuation.finish()
        }
        self.id = id
        ends = stream
    }

    /// Waits for the end of a program, and not for what it leaves running.
    ///
    /// - Returns: its exit code; below zero for the signal that ended it.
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
        // A server's port that a child keeps open is not closed when the server ends.
        for descriptor in CInt(3)..<1024 { posix_spawn_file_actions_addclose(&actions, descriptor) }
        let arguments = command.map { strdup($0) }
        let environment = variables.map { strdup($0) }
        defer { for pointer in arguments + environment { free(pointer) } }
        var id: pid_t = 0
        // The threads of the concurrency runtime block signals, and a child would inherit that.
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

    /// The processes whose parent this is.
    package static func children(of parent: pid_t) throws -> [pid_t] {
        try FileManager.default.contentsOfDirectory(atPath: "/proc").compactMap { pid_t($0) }.filter { id in
            // `PID (NAME) STATE PARENT …`, where the name may hold anything.
            let text = (try? String(contentsOfFile: "/proc/\(id)/stat", encoding: .utf8)) ?? ""
            let fields = text.split(separator: ")").last?.split(separator: " ") ?? []
            return fields.count > 1 && pid_t(fields[1]) == parent
        }
    }

    package var isRunning: Bool { kill(id, 0) == 0 }

    package func terminate() { kill(id, SIGTERM) }

    /// Waits until a server listens on a port, at as many addresses as it should.
    ///
    /// - Returns: false where it has ended instead.
    @discardableResult
    package func listens(on port: Int, addresses count: Int = 1) async throws -> Bool {
        while Self.listeners(on: port) < count {
            guard isRunning else { return false }
            try await ContinuousClock().sleep(for: .milliseconds(5))
        }
        return true
    }

    /// By the kernel's list, as a connection would be taken for a client.
    private static func listeners(on port: Int) -> Int {
        let file = open("/proc/net/tcp", O_RDONLY)
        defer { close(file) }
        // The kernel gives a page at a time, and Foundation would take the first one for all.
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

    /// Waits for the exit status, negative for the number of a signal; to be called once.
    @discardableResult
    package func end() async -> Int32? {
        var statuses = ends.makeAsyncIterator()
        return await statuses.next()
    }
}
