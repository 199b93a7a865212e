import ClusterModel
import Config
import Execution
import NodeAccess
import Planning
import SSH
import Support

/// The files of a plan's playbook, to be brought to the nodes before the plan is run.
struct PlaybookFileUploader: Sendable {
    private let plan: Plan
    private let work: PlaybookWithInputs

    /// - Throws: ``Ports/Objection`` for a file that only a run can bring.
    init(of plan: Plan, _ inputs: PlaybookInputOptions) throws {
        self.plan = plan
        work = try PlaybookWithInputs(plan, inputs)
        try Self.refuseRunID(in: work.playbook)
    }

    /// Brings every node its files; what came of each, by the nodes' names.
    ///
    /// - Parameters:
    ///   - parallel: how many nodes at once.
    ///   - bytesPerSecond: the most, over all nodes; nil for as fast as it goes.
    ///   - note: tells a person how far the files are; nil where nobody wants to know.
    func stage(
        in cluster: Cluster,
        _ access: SSHAccessResolver,
        become: SSHSettings.Become,
        sudoPassword: String?,
        parallel: Int,
        bytesPerSecond: Int?,
        note: (@Sendable (String) -> Void)?
    ) async throws -> [NodeUploadResult] {
        var machines = try await PlannedNodeSSHAccess(
            plan,
            work,
            in: cluster,
            access,
            become: become,
            sudoPassword: sudoPassword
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

    /// A run has an identifier of its own, which is not known before.
    private static func refuseRunID(in playbook: Playbook) throws {
        for step in playbook.distinctSteps {
            for text in step.uploads.flatMap({ [$0.file, $0.target] })
            where text.variableNames?.contains("RUN_ID") == true {
                throw UserError(
                    "step \u{201C}\(step.name)\u{201D}: the path \(text.text) has RUN_ID in it, which only a run knows: "
                        + "`evenkeel run` brings that file"
                )
            }
        }
    }
}
