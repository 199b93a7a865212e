import ClusterModel
import Foundation
import TestSupport

@testable import Kubernetes

/// The cluster snapshots of other test targets, indexed by name.
enum SampleClusters {
    private static let files: [String: String] = {
        let field = "Tests/Modules/EvenkeelCommandsTests/RealWorldCases"
        let names = (try? FileManager.default.contentsOfDirectory(atPath: Project.file(field).path)) ?? []
        let files = names.map { ($0, "\(field)/\($0)/cluster.json.gz") }.filter {
            FileManager.default.fileExists(atPath: Project.file($0.1).path)
        }
        return Dictionary(uniqueKeysWithValues: files + [("thirty-nodes", "Benchmarks/Data/thirty-nodes.json")])
    }()

    static let names = files.keys.sorted()

    static func cluster(_ name: String) throws -> Cluster {
        try SnapshotReader.read(paths: [Project.file(files[name, default: ""]).path])
    }
}
