import Foundation
import GRDB
import Simulation
import Testing

/// What happens to the cluster and to files while a run goes on.
extension SSHClusterFixture {
    /// A step that waits until the test opens its gate.
    static let waiting = #"""
        cd "$(dirname "$SERVICED")"
        echo "$NODE" >> begun
        test -e open || read -r line < gate
        echo "$NODE" >> "$SERVICED"
        """#

    /// Runs a command on a site whose step is ``waiting``, and acts while the first node, which `act` gets, is out.
    @discardableResult
    func whileStepWaits(
        in line: String = "run plan.json",
        exits code: Int32 = 0,
        sourceLocation: SourceLocation = #_sourceLocation,
        act: (String) async throws -> Void
    ) async throws -> EvenkeelProcess.CommandOutput {
        let gate = try StepGate(scratch)
        return try await intervene(with: line, at: "drained", exits: code, sourceLocation: sourceLocation) { progress in
            defer { try? gate.open() }
            try await act(try #require(Self.workers.first { progress.contains("\($0):") }))
        }
    }

    func setReady(_ node: String, _ ready: Bool) async { await server.withCluster { $0.setReady(node: node, ready) } }

    /// The machine goes down, and everybody sees at once that its pods are not ready.
    func takeDown(_ node: String) async { await server.withCluster { $0.reboot(node: node, duration: .seconds(3600)) } }
    func bringBack(_ node: String) async { await server.withCluster { $0.setReachable(node: node, true) } }

    /// These nodes run this release now.
    func setKubelet(_ version: String, on nodes: [String] = workers) async {
        await server.withCluster { for node in nodes { $0.setKubeletVersion(node: node, version: version) } }
    }

    /// New pods do not start while their images cannot be pulled.
    func holdStarts(_ holds: Bool) async {
        let waiting = await server.withCluster { cluster in
            cluster.options.startDelay = holds ? .seconds(3600) ... .seconds(3600) : Self.startDelay
            return cluster.objects(.pod).filter { $0.object.at("status.phase") == "Pending" }.map(\.key)
        }
        // Their controllers make them anew.
        for pod in waiting { await send("DELETE", "/api/v1/namespaces/\(pod.namespace)/pods/\(pod.name)") }
    }

    /// The folder with the cluster's record, where nobody has named one.
    static let record = "state/evenkeel/practice"
    static let journal = "\(record)/journal.sqlite"

    /// Runs a statement on the journal behind its back.
    ///
    /// Whoever closes it last brings what a killed process wrote into the file itself.
    func touchJournal(_ statement: String = "PRAGMA user_version") throws {
        let queue = try DatabaseQueue(path: scratch.path(Self.journal))
        try queue.write { try $0.execute(sql: statement) }
        try queue.close()
    }

    /// Flips one bit in every page but the first, as a dying disk may.
    func damageJournal() throws {
        try touchJournal()
        var bytes = try scratch.data(Self.journal)
        for offset in stride(from: 4096, to: bytes.count, by: 4096) { bytes[offset] ^= 0x10 }
        try bytes.write(to: URL(filePath: scratch.path(Self.journal)))
        for suffix in ["-wal", "-shm"] { try? scratch.remove(Self.journal + suffix) }
    }
}

/// Holds the playbook's step until it is opened.
struct StepGate {
    private let scratch: ScratchFolder
    private let pipe: FileHandle

    init(_ scratch: ScratchFolder) throws {
        self.scratch = scratch
        mkfifo(scratch.path("gate"), 0o600)
        // Open at both ends, so that neither side waits for the other.
        pipe = try FileHandle(forUpdating: URL(fileURLWithPath: scratch.path("gate")))
    }

    func open() throws {
        try scratch.write("", to: "open")
        try pipe.write(contentsOf: Data("\n".utf8))
    }
}
