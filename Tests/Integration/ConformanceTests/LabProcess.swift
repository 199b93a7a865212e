import Foundation
import Synchronization

/// A server of the lab, which lives in namespaces of its own: the process ids are the lab's.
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

    /// Its member of etcd.
    static func etcd(of node: String) throws -> LabProcess { try server("etcd", of: node) }

    private static func server(_ program: String, of node: String) throws -> LabProcess {
        let found = try all { words in
            runs(program, words) && zip(words, words.dropFirst()).contains { $0 == ("--name", node) }
        }
        guard let process = found.first else { throw LabProcessError.missing("\(program) of \(node)") }
        return process
    }

    /// Lets all servers go on that a test may have left standing.
    static func continueAll() throws {
        let names = ["etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler", kubeletScript]
        for process in try all({ words in names.contains { runs($0, words) } }) { process.signal(SIGCONT) }
    }

    /// True if the command line runs this program. A Python script is the second word, after its interpreter.
    private static func runs(_ program: String, _ words: [String]) -> Bool {
        let word = words.dropFirst(program.hasSuffix(".py") ? 1 : 0).first
        return word == program || word?.hasSuffix("/\(program)") == true
    }

    /// An sshd by its configuration, and everybody's connections to it.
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

    /// Stands still while `body` runs, and goes on whatever comes of it.
    func whileStopped<Value>(_ body: () async throws -> Value) async throws -> Value {
        signal(SIGSTOP)
        defer { signal(SIGCONT) }
        return try await body()
    }

    /// A new process with the same arguments.
    func startAgain(after pause: Duration) async throws {
        try? await ContinuousClock().sleep(for: pause)
        try await Self.start(arguments[0], Array(arguments.dropFirst()))
    }

    /// Another one beside it, with one argument changed; answers its process id.
    func start(replacing old: String, with new: String) async throws -> pid_t {
        try await Self.start(arguments[0], arguments.dropFirst().map { $0 == old ? new : $0 })
    }

    /// Leaves nothing of this process open: Foundation takes a child for running as long as anybody holds its socket.
    private static let script = #"""
        for fd in /proc/self/fd/*; do [ "${fd##*/}" -le 2 ] || eval "exec ${fd##*/}>&-"; done 2>/dev/null
        "$0" "$@" </dev/null >/dev/null 2>&1 &
        echo $!
        """#

    /// It ends with the lab.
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
