import Foundation
import TestSupport
import Testing
import Yams

/// A situation from the field: files as people have them, commands as people type them, and what is right.
///
/// Each is a folder in `Field` with a `case.yaml`; the other files there are what its commands find.
struct RealWorldScenario: Decodable {
    /// Where it was reported; nil for what many have.
    let source: String?
    let situation: String
    let runs: [ExpectedCommandResult]

    /// A command, and what must be in its result. Of a plan, what is not named here may be as it is.
    final class ExpectedCommandResult: Decodable {
        /// A line of shell.
        let run: String?
        let exit: Int32?
        /// All nodes that the plan takes out of service, and all that have an obstacle.
        let planned, blocked: [String]?
        /// Nodes of which no two are out at the same time.
        let apart: [String]?
        /// The node that leaves after all others.
        let last: String?
        /// `POD FROM TO`.
        let moves: [String]?
        /// `RULE SUBJECT`, or `RULE` alone; the subject is a node, a pod, a workload or a budget.
        let findings, noFindings: [String]?
        /// All findings that are warnings.
        let warnings: [String]?
        let says, neverSays: [String]?
        /// What is right, but does not hold yet; it has the reason as `because`.
        let notYet: ExpectedCommandResult?
        let because: String?
    }

    static let folder = Project.file("Tests/Modules/EvenkeelCommandsTests/Field")

    static let names: [String] = {
        let names = (try? FileManager.default.contentsOfDirectory(atPath: folder.path)) ?? []
        return names.sorted()
    }()

    init(named name: String) throws {
        let text = try String(contentsOf: Self.folder.appending(path: "\(name)/case.yaml"), encoding: .utf8)
        self = try YAMLDecoder().decode(Self.self, from: text)
        let written = try Yams.compose(yaml: text)
        try Self.requireKnownKeys(written, of: self)
        for (run, node) in zip(runs, written?["runs"]?.array() ?? []) {
            try Self.requireKnownKeys(node, of: run)
            try Self.requireKnownKeys(node["notYet"], of: run)
        }
    }

    /// A misspelt key would be an expectation that cannot fail: it is refused.
    private static func requireKnownKeys(_ node: Yams.Node?, of value: Any) throws {
        let keys = Set(node?.mapping?.keys.compactMap(\.string) ?? [])
        let unknown = keys.subtracting(Mirror(reflecting: value).children.compactMap(\.label))
        try #require(unknown.isEmpty, "no key of a case: \(unknown)")
    }
}
