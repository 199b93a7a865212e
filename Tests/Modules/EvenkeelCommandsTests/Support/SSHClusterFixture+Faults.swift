import Foundation
import GRDB
import Simulation
import Testing

/// Injects failures into the cluster and into files during a run.
extension SSHClusterFixture {
    /// A step that waits until the test opens its gate.
    static let waiting = #"""
        cd "$(dirname "$SERVICED")"
        echo "$NODE" >> begun
        test -e open || read -r line < gate
        echo "$NODE" >> "$SERVICED"
        """#

    /// Runs a command whose playbook step is `waiting`. Calls `act` with the first drained node while its step waits.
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

    /// Takes the machine down for an hour. Its pods become not ready immediately.
    func takeDown(_ node: String) async { await server.withCluster { $0.reboot(node: node, duration: .seconds(3600)) } }
    func bringBack(_ node: String) async { await server.withCluster { $0.setReachable(node: node, true) } }

    /// Sets the kubelet version of these nodes.
    func setKubelet(_ version: String, on nodes: [String] = workers) async {
        await server.withCluster { for node in nodes { $0.setKubeletVersion(node: node, version: version) } }
    }

    /// Blocks or unblocks the start of new pods, as if their images could not be pulled.
    func holdStarts(_ holds: Bool) async {
        let waiting = await server.withCluster { cluster in
            cluster.options.startDelay = holds ? .seconds(3600) ... .seconds(3600) : Self.startDelay
            return cluster.objects(.pod).filter { $0.object.at("status.phase") == "Pending" }.map(\.key)
        }
        // Delete the Pending pods, so that their controllers recreate them with the new delay.
        for pod in waiting { await send("DELETE", "/api/v1/namespaces/\(pod.namespace)/pods/\(pod.name)") }
    }

    /// The default state folder of the cluster.
    static let record = "state/evenkeel/practice"
    static let journal = "\(record)/journal.sqlite"

    /// Runs an SQL statement directly on the journal.
    ///
    /// Closing the last connection also moves the write-ahead log of a killed process into the database file.
    func touchJournal(_ statement: String = "PRAGMA user_version") throws {
        let queue = try DatabaseQueue(path: scratch.path(Self.journal))
        try queue.write { try $0.execute(sql: statement) }
        try queue.close()
    }

    /// Flips one bit in every page of the journal except the first, as a failing disk might.
    func damageJournal() throws {
        try touchJournal()
        var bytes = try scratch.data(Self.journal)
        for offset in stride(from: 4096, to: bytes.count, by: 4096) { bytes[offset] ^= 0x10 }
        try bytes.write(to: URL(filePath: scratch.path(Self.journal)))
        for suffix in ["-wal", "-shm"] { try? scratch.remove(Self.journal + suffix) }
    }
}

/// Blocks the playbook's step until `open()` is called.
struct StepGate {
    private let scratch: ScratchFolder
    private let pipe: FileHandle

    init(_ scratch: ScratchFolder) throws {
        self.scratch = scratch
        mkfifo(scratch.path("gate"), 0o600)
        // Open the FIFO for reading and writing, so that neither side blocks when it opens the FIFO.
        pipe = try FileHandle(forUpdating: URL(fileURLWithPath: scratch.path("gate")))
    }

    func open() throws {
        try scratch.write("", to: "open")
        try pipe.write(contentsOf: Data("\n".utf8))
    }
}
