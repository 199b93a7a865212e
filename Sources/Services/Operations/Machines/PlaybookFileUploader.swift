package import ClusterModel
package import Config
import Execution
package import NodeAccess
package import PlanModel
import SSH
import Support

/// Uploads the files of a plan's playbook to the nodes, before the plan is run.
package struct PlaybookFileUploader: Sendable {
    private let plan: Plan
    private let work: PlaybookWithInputs
    private let context: OperationContext

    /// Prepares the upload of the files that the plan's playbook needs.
    ///
    /// - Throws: ``UserError`` if a file cannot be uploaded before the run starts, for example because its path
    ///   contains the run's ID.
    package init(of plan: Plan, _ inputs: UserProvidedPlaybookInputs, in context: OperationContext) throws {
        (self.plan, self.context) = (plan, context)
        work = try PlaybookWithInputs(plan, inputs, in: context)
        try Self.refuseRunID(in: work.playbook)
    }

    /// Uploads the files to `parallel` nodes at a time, and returns the results sorted by node name. `bytesPerSecond`
    /// limits the total bandwidth.
    package func stage(
        in cluster: Cluster,
        _ access: SSHAccessResolver,
        become: SSHSettings.PrivilegeEscalation,
        sudoPassword: String?,
        parallel: Int,
        bytesPerSecond: Int?,
        note: (@Sendable (String) -> Void)?
    ) async throws -> [NodeUploadResult] {
        var machines = try await SSHAccessForPlan(
            plan,
            work,
            in: cluster,
            access,
            become: become,
            sudoPassword: sudoPassword,
            context
        )
        let atOnce = min(parallel, max(1, machines.jobs.byNode.count))
        machines.options.transfer.bytesPerSecond = bytesPerSecond.map { max(1, $0 / atOnce) }
        let shell = machines.shell()
        let lines = await machines.stage(
            through: shell,
            parallel: parallel,
            withPreparations: true,
            progress: note.map(UploadProgressPrinter.init)
        )
        await shell.close()
        return lines
    }

    /// Rejects upload paths that contain `RUN_ID`, which is not known before the run starts.
    private static func refuseRunID(in playbook: Playbook) throws {
        for step in playbook.distinctSteps {
            for text in step.uploads.flatMap({ [$0.file, $0.target] })
            where text.variableNames?.contains("RUN_ID") == true {
                throw UserError(
                    "step \u{201C}\(step.name)\u{201D}: cannot upload in advance, because the path `\(text.text)` "
                        + "uses RUN_ID, which is set only during `evenkeel run`"
                )
            }
        }
    }
}
