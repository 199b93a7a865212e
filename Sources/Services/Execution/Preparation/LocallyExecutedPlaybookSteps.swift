import Config
package import PlanModel
import Support

/// The steps and checks of a playbook that run on the operator's computer, and so with the operator's keys.
package struct LocallyExecutedPlaybookSteps: Sendable {
    private let names: [String]

    /// Nil if the playbook has no such steps.
    package init?(of playbook: PlaybookStoredInPlan?) throws {
        guard let playbook else { return nil }
        var seen: Set<String> = []
        names = try Playbook.load(file: playbook.file, text: playbook.text).operatorSteps.map(\.name)
            .filter { seen.insert($0).inserted }
        if names.isEmpty { return nil }
    }

    /// The names in quotes, separated by commas.
    package var text: String { names.map { "\u{201C}\($0)\u{201D}" }.joined(separator: ", ") }

    /// Throws unless the settings allow playbook steps on the local computer (`allowOperatorSteps`).
    ///
    /// - Parameter source: the playbook's origin, for the error message. For example, `the order`.
    package func requirePermission(_ isAllowed: Bool, from source: String) throws {
        if isAllowed { return }
        throw UserError(
            "the playbook for \(source) has steps that run on this host and can access its keys (\(text)). If you "
                + "trust the playbook, set `allowOperatorSteps: true` in the local config file"
        )
    }
}
