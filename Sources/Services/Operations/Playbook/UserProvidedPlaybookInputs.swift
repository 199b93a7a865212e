import Config
import Execution
import Foundation
package import PlanModel
import Support

/// The values for a playbook's inputs that the user passes to a run.
package struct UserProvidedPlaybookInputs: Hashable, Sendable {
    /// The values from the command line, each as `NAME=VALUE`.
    package var pairs: [String]
    /// A file with lines of `NAME=VALUE`, which can include secrets.
    package var file: String?
    /// The `secrets` file from the settings, used for secrets that the user does not pass.
    package var secretsFile: String?

    package init(pairs: [String] = [], file: String? = nil, secretsFile: String? = nil) {
        (self.pairs, self.file, self.secretsFile) = (pairs, file, secretsFile)
    }

    /// Throws for an invalid input, without asking for any secret.
    package func validate(for plan: Plan, in context: OperationContext) throws {
        var context = context
        context.prompts = OperationContext.Prompts(secret: { _ in "" }, confirm: { _ in false })
        _ = try PlaybookWithInputs(plan, self, in: context)
    }
}

extension PlaybookWithInputs {
    /// Determines the value of each playbook input, from the plan and from the user's options. Asks the user for missing
    /// secrets if that is possible.
    ///
    /// - Parameter abortsRun: true if the run is being aborted, so that only the playbook's undo scripts may run.
    init(
        _ plan: Plan,
        _ inputs: UserProvidedPlaybookInputs,
        abortsRun: Bool = false,
        in context: OperationContext
    ) throws {
        let playbook = try Self.playbook(of: plan)
        let folder = plan.playbook?.uploadFolder
        let provided = playbook.resolvingPaths(in: try PlaybookInputParser.read(inputs.pairs), relativeTo: folder)
        try playbook.refuseSecrets(in: provided)
        var values = (plan.playbook?.inputs ?? [:]).merging(provided) { $1 }
        if let file = inputs.file {
            let read = playbook.resolvingPaths(in: try PlaybookInputParser.read(file: file), relativeTo: folder)
            if let name = provided.keys.sorted().first(where: { read[$0] != nil && read[$0] != provided[$0] }) {
                throw UserError(
                    "--input \(name) conflicts with the value in \(file): remove one of the values",
                    isUsageError: true
                )
            }
            values.merge(read) { $1 }
        }
        let missing = playbook.inputs.filter { $0.secret && values[$0.name] == nil }
        if abortsRun, !playbook.distinctSteps.contains(where: { $0.undo != nil }) {
            // Let a user abort without the secrets. An abort runs only undo scripts, and this playbook has none.
            for input in missing { values[input.name] = "" }
        } else {
            values.merge(try Self.values(of: missing, keptIn: inputs.secretsFile, in: context)) { $1 }
        }
        self.init(playbook: playbook, inputs: try playbook.resolveInputs(provided: values))
    }

    /// Returns the values of missing secrets, from the `secrets` file or else from the user.
    static func values(
        of missing: [PlaybookInput],
        keptIn file: String?,
        in context: OperationContext
    ) throws -> [String: String] {
        let stored = missing.isEmpty ? [:] : try file.map { try PlaybookInputParser.read(file: $0) } ?? [:]
        var values: [String: String] = [:]
        for input in missing {
            if let value = stored[input.name] {
                values[input.name] = value
            } else if let prompts = context.prompts {
                let about = input.description.isEmpty ? "" : " (\(input.description))"
                values[input.name] = try prompts.secret(input.name + about)
            } else if input.required {
                throw UserError(
                    "the playbook's secret \(input.name) is missing: pass --input-file FILE, or set `secrets` in the "
                        + "config. The file must have mode 600 and contain the line \(input.name)=VALUE"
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
