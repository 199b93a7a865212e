import Config
import Execution
import PlanModel
import Support

/// The user's approval of a playbook that is stored in the cluster, needed to continue a run from another computer.
///
/// An attacker with write access to the cluster could have changed the playbook's scripts.
package struct UserApprovalOfStoredPlaybook: Sendable {
    private let digest: String?
    private let givenInputs: UserProvidedPlaybookInputs

    /// - Parameters:
    ///   - digest: the SHA-256 of the approved playbook. If nil, the user is asked on the terminal.
    ///   - givenInputs: the inputs of this command, which replace those in the cluster.
    package init(digest: String?, givenInputs: UserProvidedPlaybookInputs) {
        (self.digest, self.givenInputs) = (digest, givenInputs)
    }

    /// Throws unless the user approves this playbook, by its digest or at the prompt.
    ///
    /// - Parameter usedInputs: the inputs of the run's last session, with which the run would continue.
    func require(_ playbook: PlaybookStoredInPlan, usedInputs: [String: String], in context: OperationContext) throws {
        if let digest, digest.lowercased() != playbook.digest {
            throw UserError(
                "the run was not taken over, because the digest of the playbook in the cluster (\(playbook.digest)) "
                    + "does not match --playbook-digest"
            )
        }
        let content = try Playbook.load(file: playbook.file, text: playbook.text)
        let unplanned = usedInputs.filter { name, value in
            value != playbook.inputs[name] ?? content.inputs.first { $0.name == name }?.default ?? ""
        }
        if digest != nil { return try requireGiven(unplanned) }
        let inputs = playbook.inputs.merging(unplanned) { $1 }.sorted { $0.key < $1.key }.map {
            "  \($0.key)=\($0.value)"
                + (unplanned[$0.key] == nil
                    ? "" : " (not set in the plan, so the digest below does not cover it; check this value yourself)")
        }
        let overview = PlaybookSummary(content, roles: content.roles).text(withScripts: false)
        context.notify(.text("\nThe run stored in the cluster has this playbook:\n\n\(overview)"))
        if !inputs.isEmpty { context.notify(.text("\nInputs:\n\(inputs.joined(separator: "\n"))")) }
        if let steps = try LocallyExecutedPlaybookSteps(of: playbook) { context.notify(.text("\n\(steps.warning)")) }
        context.notify(.text("\nDigest: \(playbook.digest)\n"))
        guard let prompts = context.prompts else {
            throw UserError(
                "cannot confirm the playbook without a terminal, so the run was not taken over: pass "
                    + "--playbook-digest with the digest from `evenkeel plan show PLAN --scripts`"
            )
        }
        guard
            prompts.confirm(
                """
                This playbook was read from the cluster. Anyone who can edit it there can change what runs on the \
                nodes. Run it?
                """
            )
        else {
            throw CommandError("the run was not taken over", code: .interrupted)
        }
    }

    /// The digest covers only the inputs of the plan. Anyone who can edit the cluster's copy could have set the others.
    private func requireGiven(_ unplanned: [String: String]) throws {
        if unplanned.isEmpty { return }
        let given = try givenInputs.names()
        let options = unplanned.filter { !given.contains($0.key) }.sorted { $0.key < $1.key }.map {
            "--input \(ShellCommandFormatter.quoted("\($0.key)=\($0.value)"))"
        }
        if options.isEmpty { return }
        throw UserError(
            "the run was not taken over, because its saved inputs cannot be verified and could have been altered. If "
                + "these values are correct, confirm them by passing \(options.joined(separator: " "))"
        )
    }
}

extension UserProvidedPlaybookInputs {
    fileprivate func names() throws -> Set<String> {
        // The run reads the file again, and warns then.
        let inFile = try file.map { try PlaybookInputParser.read(file: $0) } ?? [:]
        return Set(try PlaybookInputParser.read(pairs).keys).union(inFile.keys)
    }
}
