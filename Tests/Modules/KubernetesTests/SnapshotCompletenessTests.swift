import ClusterModel
import Foundation
import TestSupport
import Testing

@testable import Kubernetes

/// Tests that missing information in a snapshot counts neither as empty nor as unhealthy.
struct SnapshotCompletenessTests {
    private static let gaps = Project.file("Tests/Modules/KubernetesTests/Snapshots/gaps")
    private let folder = ScratchFolder()

    private static func read(_ name: String) throws -> Cluster {
        try SnapshotReader.read(paths: [gaps.appendingPathComponent(name).path])
    }

    @Test(arguments: [("whole.json", false), ("part.json", true), ("dump.txt", true), ("page.json", true)])
    func `a snapshot of some namespaces is not mistaken for the whole cluster`(name: String, isPart: Bool) throws {
        #expect(try Self.read(name).missingKinds.contains(.pods) == isPart)
    }

    @Test(arguments: ["nodes-without-status.json", "pods-without-status.json"])
    func `objects without a status count as healthy, with a note`(name: String) throws {
        let cluster = try Self.read(name)
        let unready = cluster.nodes.count { !$0.ready } + cluster.pods.count { $0.node != nil && !$0.ready }
        #expect(unready == 0)
        #expect(cluster.notes.contains { "\($0)".contains("the snapshot has no Ready status for") }, "\(cluster.notes)")
    }

    @Test(arguments: [
        "Cluster info dumped to standard output", "kim@desk:~$ ", "```",
        "Error from server (Forbidden): poddisruptionbudgets.policy is forbidden: User \"kim\" cannot list them",
    ])
    func `terminal output after the objects is not read as objects`(line: String) throws {
        let text = try String(contentsOf: Self.gaps.appendingPathComponent("whole.json"), encoding: .utf8)
        let cluster = try folder.snapshot(text + "\n" + line + "\n")
        #expect(try cluster.pods == Self.read("whole.json").pods)
        #expect(cluster.notes.contains(.notPermitted(kind: "poddisruptionbudgets")) == line.contains("Forbidden"))
    }

    @Test func `an endless stream without objects is rejected at once`() throws {
        let pipe = Pipe()
        let process = Process()
        process.executableURL = URL(filePath: "/usr/bin/yes")
        process.standardOutput = pipe
        try process.run()
        defer { process.terminate() }
        #expect(throws: SnapshotError.notObjects(file: "standard input")) {
            try SnapshotReader.read(paths: ["-"], standardInput: pipe.fileHandleForReading)
        }
    }
}
