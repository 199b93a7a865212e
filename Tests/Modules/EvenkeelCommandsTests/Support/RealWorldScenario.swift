import Foundation
import TestSupport
import Testing
import Yams

/// A real-world scenario: the user's files, the user's commands, and the expected results.
///
/// Each scenario is a folder in `RealWorldCases` with a `case.yaml`. The other files in the folder are inputs of the commands.
struct RealWorldScenario: Decodable {
    /// The source of the report. Nil for a common situation.
    let source: String?
    let situation: String
    let runs: [ExpectedCommandResult]

    /// A command and its expected result. Parts of a plan that are not listed here are not checked.
    struct ExpectedCommandResult: Decodable {
        /// A shell command line.
        let run: String
        let exit: Int32?
        /// All nodes in the plan, and all nodes that have an obstacle.
        let planned, blocked: [String]?
        /// No two of these nodes may be out of service at the same time.
        let apart: [String]?
        /// The node that must be drained last.
        let last: String?
        /// Two prefixes of pod names. A wave evicts both, and no wave evicts one of the second before one of the first.
        let order: [String]?
        /// The expected pod moves, each as `POD FROM TO`.
        let moves: [String]?
        /// Each entry is `RULE SUBJECT` or only `RULE`. The subject is a node, a pod, a workload or a PDB.
        let findings, noFindings: [String]?
        /// All findings with the severity warning.
        let warnings: [String]?
        let says, neverSays: [String]?
    }

    static let folder = Project.file("Tests/Modules/EvenkeelCommandsTests/RealWorldCases")

    static let names: [String] = {
        let names = (try? FileManager.default.contentsOfDirectory(atPath: folder.path)) ?? []
        return names.sorted()
    }()

    init(named name: String) throws {
        let text = try String(contentsOf: Self.folder.appending(path: "\(name)/case.yaml"), encoding: .utf8)
        self = try YAMLDecoder().decode(Self.self, from: text)
        let written = try Yams.compose(yaml: text)
        try Self.requireKnownKeys(written, of: self)
        for (run, node) in zip(runs, written?["runs"]?.array() ?? []) { try Self.requireKnownKeys(node, of: run) }
    }

    /// Rejects unknown keys, because an expectation with a misspelled key could never fail.
    private static func requireKnownKeys(_ node: Yams.Node?, of value: Any) throws {
        let keys = Set(node?.mapping?.keys.compactMap(\.string) ?? [])
        let unknown = keys.subtracting(Mirror(reflecting: value).children.compactMap(\.label))
        try #require(unknown.isEmpty, "no key of a case: \(unknown)")
    }
}
