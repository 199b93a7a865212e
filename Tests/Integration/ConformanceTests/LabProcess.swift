import Foundation
import Synchronization

/// A server process of the lab. The lab has its own Linux namespaces, so the process IDs are valid only there.
struct LabProcess: Sendable {
    let id: pid_t
    let arguments: [String]

    static func named(_ name: String) throws -> LabProcess {
        let found = try all { runs(name, $0) }
        guard let process = found.first else { throw LabProcessError.missing(name) }
        return process
    }

    private static let kubeletScript = "simulated-kubelet.py"

    static func kubelet(of node: String) throws -> LabProcess { try server(kubeletScript, of: node) }

    /// Returns the etcd member of a node.
    static func etcd(of node: String) throws -> LabProcess { try server("etcd", of: node) }

    private static func server(_ program: String, of node: String) throws -> LabProcess {
        let found = try all { words in
            runs(program, words) && zip(words, words.dropFirst()).contains { $0 == ("--name", node) }
        }
        guard let process = found.first else { throw LabProcessError.missing("\(program) of \(node)") }
        return process
    }

    /// Sends SIGCONT to all servers that a test may have left paused.
    static func continueAll() throws {
        let names = ["etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler", kubeletScript]
        for process in try all({ words in names.contains { runs($0, words) } }) { process.signal(SIGCONT) }
    }

    /// True if the command line runs this program. A Python script is the second word, after its interpreter.
    private static func runs(_ program: String, _ words: [String]) -> Bool {
        let word = words.dropFirst(program.hasSuffix(".py") ? 1 : 0).first
        return word == program || word?.hasSuffix("/\(program)") == true
    }

    /// Returns the sshd with this configuration file, and the processes of its connections.
    static func sshServer(_ configuration: String) throws -> [LabProcess] {
        let servers = try all { words in
            words.first?.hasPrefix("sshd: ") == true && words.joined(separator: " ").contains(configuration)
        }
        let listeners = Set(servers.map(\.id))
        return servers + (try all { $0.first?.hasPrefix("sshd: ") == true }).filter { listeners.contains($0.parent) }
    }

    private var parent: pid_t {
        let status = try? String(contentsOfFile: "/proc/\(id)/status", encoding: .utf8)
        let line = status?.split(separator: "\n").first { $0.hasPrefix("PPid:") }
        return line.flatMap { pid_t($0.dropFirst(5).trimmingCharacters(in: .whitespaces)) } ?? 0
    }

    private static func all(_ matches: ([String]) -> Bool) throws -> [LabProcess] {
        try FileManager.default.contentsOfDirectory(atPath: "/proc").compactMap { entry in
            guard let id = pid_t(entry), let data = FileManager.default.contents(atPath: "/proc/\(id)/cmdline") else {
                return nil
            }
            let words = data.split(separator: 0).map { String(decoding: $0, as: UTF8.self) }
            return matches(words) ? LabProcess(id: id, arguments: words) : nil
        }
    }

    func signal(_ number: Int32) { kill(id, number) }

    /// Pauses the process while `body` runs, and resumes it even if `body` throws.
    func whileStopped<Value>(_ body: () async throws -> Value) async throws -> Value {
        signal(SIGSTOP)
        defer { signal(SIGCONT) }
        return try await body()
    }

    /// Starts a new process with the same arguments after `pause`.
    func startAgain(after pause: Duration) async throws {
        try? await ContinuousClock().sleep(for: pause)
        try await Self.start(arguments[0], Array(arguments.dropFirst()))
    }

    /// Starts a second instance with one argument changed, and returns its process ID.
    func start(replacing old: String, with new: String) async throws -> pid_t {
        try await Self.start(arguments[0], arguments.dropFirst().map { $0 == old ? new : $0 })
    }

    /// Starts a program in the background with all inherited files closed. Foundation treats a child as running while
    /// any process holds its socket.
    private static let script = #"""
        for fd in /proc/self/fd/*; do [ "${fd##*/}" -le 2 ] || eval "exec ${fd##*/}>&-"; done 2>/dev/null
        "$0" "$@" </dev/null >/dev/null 2>&1 &
        echo $!
        """#

    /// Starts a background process that runs until the lab stops.
    @discardableResult static func start(_ program: String, _ arguments: [String]) async throws -> pid_t {
        let started = try await ChildProcessCommand("bash", ["-c", script, program] + arguments).run()
        guard let id = pid_t(started.output.trimmingCharacters(in: .newlines)) else {
            throw LabProcessError.missing("\(program): \(started.errors)")
        }
        return id
    }
}

enum LabProcessError: Error {
    case missing(String)
}
