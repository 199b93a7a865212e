import Config
import Execution
import Foundation
import Planning
import Support

/// The values for a playbook's inputs that the user passes to a run.
struct UserProvidedPlaybookInputs: Hashable, Sendable {
    /// The values from the command line, each as `NAME=VALUE`.
    var pairs: [String]
    /// A file with lines of `NAME=VALUE`, which can include secrets.
    var file: String?
    /// The `secrets` file from the settings, used for secrets that the user does not pass.
    var secretsFile: String?

    init(pairs: [String] = [], file: String? = nil, secretsFile: String? = nil) {
        (self.pairs, self.file, self.secretsFile) = (pairs, file, secretsFile)
    }
}

extension PlaybookWithInputs {
    /// Determines the value of each playbook input. Asks the user for missing secrets if a terminal is available.
    init(_ plan: Plan, _ provided: UserProvidedPlaybookInputs, abortsRun: Bool = false) throws {
        try self.init(plan, provided, abortsRun: abortsRun, ask: Self.askOnTerminal)
    }

    /// Asks for a secret on the terminal. Nil if there is no terminal.
    static var askOnTerminal: SecretProvider? {
        SecretPrompt.canAsk ? { input in try SecretPrompt.ask(for: input) } : nil
    }

    typealias SecretProvider = (PlaybookInput) throws -> String

    /// Determines the value of each playbook input, from the plan and from the user's options.
    ///
    /// - Parameters:
    ///   - abortsRun: true if the run is being aborted, so that only the playbook's undo scripts may run.
    ///   - ask: asks the user for a secret; nil if the user cannot be asked.
    init(_ plan: Plan, _ inputs: UserProvidedPlaybookInputs, abortsRun: Bool = false, ask: SecretProvider?) throws {
        let playbook = try Self.playbook(of: plan)
        let folder = plan.playbook?.uploadFolder
        let provided = playbook.resolvingPaths(in: try PlaybookInputParser.read(inputs.pairs), relativeTo: folder)
        try playbook.refuseSecrets(in: provided)
        var values = (plan.playbook?.inputs ?? [:]).merging(provided) { $1 }
        if let file = inputs.file {
            values.merge(playbook.resolvingPaths(in: try PlaybookInputParser.read(file: file), relativeTo: folder)) {
                $1
            }
        }
        let missing = playbook.inputs.filter { $0.secret && values[$0.name] == nil }
        if abortsRun, !playbook.distinctSteps.contains(where: { $0.undo != nil }) {
            // Let a user abort without the secrets. An abort runs only undo scripts, and this playbook has none.
            for input in missing { values[input.name] = "" }
        } else {
            values.merge(try Self.values(of: missing, keptIn: inputs.secretsFile, ask: ask)) { $1 }
        }
        self.init(playbook: playbook, inputs: try playbook.resolveInputs(provided: values))
    }

    /// Returns the values of missing secrets, from the `secrets` file or else from the user.
    static func values(
        of missing: [PlaybookInput],
        keptIn file: String?,
        ask: SecretProvider?
    ) throws -> [String: String] {
        let stored = missing.isEmpty ? [:] : try file.map { try PlaybookInputParser.read(file: $0) } ?? [:]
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

    /// Loads the plan's playbook. Every plan needs a playbook, except a plan that removes a node.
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
