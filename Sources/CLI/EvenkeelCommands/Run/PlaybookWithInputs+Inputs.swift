import Config
import Execution
import Foundation
import Planning
import Support

/// Values for a playbook's inputs, as somebody gives them to a run.
struct PlaybookInputOptions: Hashable, Sendable {
    /// Each as `NAME=VALUE`.
    var pairs: [String]
    /// A file with such lines, for secrets too.
    var file: String?
    /// The site's own file of such lines, for secrets that nobody gives.
    var secrets: String?

    init(pairs: [String] = [], file: String? = nil, secrets: String? = nil) {
        (self.pairs, self.file, self.secrets) = (pairs, file, secrets)
    }
}

extension PlaybookWithInputs {
    /// Asks for secrets on the terminal, if there is one.
    init(_ plan: Plan, _ given: PlaybookInputOptions, abortsRun: Bool = false) throws {
        try self.init(plan, given, abortsRun: abortsRun, ask: Self.askOnTerminal)
    }

    /// Nil without a terminal.
    static var askOnTerminal: SecretProvider? {
        SecretPrompt.canAsk ? { input in try SecretPrompt.ask(for: input) } : nil
    }

    typealias SecretProvider = (PlaybookInput) throws -> String

    /// - Parameters:
    ///   - abortsRun: the only scripts that may run are those that undo a step.
    ///   - ask: asks the person for a secret; nil where nobody can be asked.
    init(_ plan: Plan, _ inputs: PlaybookInputOptions, abortsRun: Bool = false, ask: SecretProvider?) throws {
        let playbook = try Self.playbook(of: plan)
        let folder = plan.playbook?.uploadFolder
        let given = playbook.locating(try PlaybookInputParser.read(inputs.pairs), beside: folder)
        try playbook.refuseSecrets(in: given)
        var values = (plan.playbook?.inputs ?? [:]).merging(given) { $1 }
        if let file = inputs.file {
            values.merge(playbook.locating(try PlaybookInputParser.read(file: file), beside: folder)) { $1 }
        }
        let missing = playbook.inputs.filter { $0.secret && values[$0.name] == nil }
        if abortsRun, !playbook.distinctSteps.contains(where: { $0.undo != nil }) {
            // No script runs, so a person without the secrets can still end the run.
            for input in missing { values[input.name] = "" }
        } else {
            values.merge(try Self.values(of: missing, keptIn: inputs.secrets, ask: ask)) { $1 }
        }
        self.init(playbook: playbook, inputs: try playbook.resolveInputs(given: values))
    }

    /// The values of secrets that were not given: from the site's own file, else from the person.
    static func values(
        of missing: [PlaybookInput],
        keptIn file: String?,
        ask: SecretProvider?
    ) throws -> [String: String] {
        let stored = missing.isEmpty ? [:] : try file.map(PlaybookInputParser.read(file:)) ?? [:]
        var values: [String: String] = [:]
        for input in missing {
            if let value = stored[input.name] {
                values[input.name] = value
            } else if let ask {
                values[input.name] = try ask(input)
            } else if input.required {
                throw UserError(
                    "the playbook's secret \(input.name) is missing: give it with --input-file FILE, "
                        + "or name the file in `secrets` of the settings; it has a line \(input.name)=VALUE and mode 600"
                )
            }
        }
        return values
    }

    /// Only a node that leaves for good needs nothing done on it.
    private static func playbook(of plan: Plan) throws -> Playbook {
        if let attached = plan.playbook { return try Playbook.load(file: attached.file, text: attached.text) }
        guard !plan.request.returnsNodes else {
            throw UserError(
                "the plan has no playbook, so there is nothing to run: plan again with --playbook FILE"
            )
        }
        return Playbook(name: "replace", stages: [])
    }
}
