import ArgumentParser
import ClusterModel
import Config
import NodeAccess
import Planning

/// Asking the nodes beforehand whether the playbook has anything to do there.
struct NeedOptions: ParsableArguments {
    @Flag(
        help: """
            Run the playbook's `needed` check on every node over SSH, and skip nodes that are up to date.
            """
    )
    var onlyNeeded = false

    /// Asks the nodes of the campaign, if the option is given.
    func answers(
        of campaign: Campaign,
        _ playbook: ChosenPlaybook?,
        _ settings: SiteSettings,
        _ site: SiteOptions,
        sudoPassword: String?,
        in cluster: Cluster
    ) async throws -> NeededAnswers {
        guard onlyNeeded else { return NeededAnswers() }
        guard let playbook, let script = playbook.needed else {
            throw CommandFailure(
                "--only-needed: the playbook has no `needed` to ask: write one, or remove this option",
                code: .usage
            )
        }
        guard campaign.returnsNodes else {
            throw CommandFailure("--only-needed: does not apply to a replacement: remove this option", code: .usage)
        }
        return try await playbook.askNeeded(
            of: campaign,
            needed: script,
            in: cluster,
            try SSHAccess(settings, site),
            become: settings.ssh.become,
            sudoPassword: sudoPassword
        )
    }
}
