package import ClusterModel
package import Planning
package import Playbooks
import Ports
package import Reporting
package import Screens
import Terminal

/// Makes the plan of a campaign, and proves it.
package struct PlanMaker: Sendable {
    private let cluster: Cluster
    private let settings: SiteSettings
    private let playbook: ChosenPlaybook?
    private let measured: MeasuredDurations

    /// - Parameter measured: what earlier runs took.
    package init(
        on cluster: Cluster,
        _ settings: SiteSettings,
        _ playbook: ChosenPlaybook?,
        _ measured: MeasuredDurations
    ) {
        (self.cluster, self.settings, self.playbook, self.measured) = (cluster, settings, playbook, measured)
    }

    /// The plan, with what people want to know of it.
    ///
    /// - Parameter runOptions: by which a run reaches the same cluster, as they were typed.
    /// - Throws: ``Ports/Objection`` for a plan that does not pass its own proof, or that the playbook cannot carry out.
    package func document(
        of campaign: Campaign,
        _ policy: Policy,
        at now: Instant,
        runOptions: [String]
    ) async throws -> PlanDocument {
        var estimates = measured.estimates()
        estimates.drainLimit = settings.timeouts.drain / .seconds(1)
        estimates.overlapsWaves = settings.policy.pace == .eager
        let planner = CampaignPlanner(
            cluster: cluster,
            policy: accepting(ownCordonsIn: campaign, policy, at: now),
            campaign: campaign,
            playbook: playbook?.attached,
            createdAt: now,
            estimates: estimates
        )
        let patience = Patience.ofTerminal(SystemTime())
        let best = try await patience.during("searching for the best order") { planner.plan() }
        try playbook?.checkVersions(of: best)
        let plan = try await patience.during("proving the plan") {
            try planner.proven(best, on: cluster).knowingNodes(of: cluster)
        }
        let notes = try PlanNotes(
            on: plan,
            settings,
            in: cluster,
            estimates,
            measured: measured.estimates(),
            runOptions: runOptions
        )
        return PlanDocument(plan: plan, notes: notes)
    }

    /// What a person has cordoned is no obstacle to a plan of theirs. Such a node stays cordoned afterwards.
    private func accepting(ownCordonsIn campaign: Campaign, _ policy: Policy, at now: Instant) -> Policy {
        var policy = policy
        let own = cluster.nodes.filter { $0.unschedulable && $0.cordonOwner == Operator.name && campaign.includes($0) }
        policy.waivers += own.map { .ownCordon(of: $0.name, by: Operator.name, expires: now + Self.ownCordonsHold) }
        return policy
    }

    private static let ownCordonsHold: Duration = .seconds(30 * 86_400)
}
