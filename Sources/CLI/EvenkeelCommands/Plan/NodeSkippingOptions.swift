import ArgumentParser
import ClusterModel
import Config
import NodeAccess
import Planning

/// The option `--only-needed`, which leaves nodes that are already up to date out of the plan.
struct NodeSkippingOptions: ParsableArguments {
    @Flag(
        help: """
            Run the playbook's `needed` check on every node over SSH, and skip nodes that are up to date.
            """
    )
    var onlyNeeded = false

    /// Runs the playbook's `needed` script on the selected nodes. Does nothing without `--only-needed`.
    func findUpToDateNodes(
        of request: PlanRequest,
        _ playbook: ChosenPlaybook?,
        _ settings: Settings,
        _ clusterOptions: ClusterOptions,
        sudoPassword: String?,
        in cluster: Cluster
    ) async throws -> MaintenanceNeededCheckResults {
        guard onlyNeeded else { return MaintenanceNeededCheckResults() }
        guard let playbook, let script = playbook.neededScript else {
            throw CommandError(
                "--only-needed: the playbook has no `needed` to ask: write one, or remove this option",
                code: .usage
            )
        }
        guard request.returnsNodes else {
            throw CommandError("--only-needed: does not apply to a replacement: remove this option", code: .usage)
        }
        return try await playbook.runNeededScript(
            of: request,
            needed: script,
            in: cluster,
            try SSHAccessResolver(settings, clusterOptions),
            become: settings.ssh.become,
            sudoPassword: sudoPassword
        )
    }
}
