package import ClusterModel
import PlanModel
package import Planning
package import Rollout

/// The report of one run: its work, and the effect on the workloads. `evenkeel report` prints this as JSON.
///
/// `docs/report.schema.json` describes the JSON, and `Sources/Core/Availability.md` defines each figure.
/// Timestamps are RFC 3339 in UTC, and durations are seconds.
package struct SingleRunReport: Hashable, Sendable, Codable {
    package var run: Run
    /// The version of Evenkeel that wrote this report, with its commit.
    package var madeBy: String?
    /// The versions of Evenkeel that executed the run. There are several if another version resumed it.
    package var releases: [String]
    /// The nodes of the run, in the order in which the plan lists them.
    package var nodes: [Node]
    /// The work between waves: steps that run once, and the maintenance of machines without a Node object. Nil if there
    /// is none.
    package var tasks: [BetweenWavesTaskSummary]?
    /// Affected workloads come first, by descending downtime. The rest is sorted by namespace and name.
    package var workloads: [Workload]
    /// The nodes that the user selected for the run, but that were skipped.
    package var leftOut: [SkippedNodeEntry]
    /// Every node that turned NotReady during the run.
    package var nodesNotReady: [NodeNotReadyPeriod]
    /// The nodes that are back in service, but have not yet shown that they can start a pod.
    package var nodesUnproven: [String]
    package var evidence: HealthEvidence?
    package var changes: [ChangeOnMachines]?
    /// The lines that playbook steps wrote for the report.
    package var notices: [ReportNoteFromPlaybookStep]
    /// The number of pods whose eviction or deletion the API server accepted.
    package var evictions: Int
    /// The number of eviction requests that the API server refused temporarily.
    package var refusals: Int
    /// MTTR: the mean length in seconds of the outages that ended during the run. An outage that began before the run
    /// is counted with its full length. Nil if no outage ended.
    package var mttr: Double?
    /// The average number of times that each moved pod was evicted. Nil before the run has finished, or if the plan
    /// moves no pod.
    package var movesPerPod: Double?
    /// The mean time that a node was out of service, in seconds. Nil if no node was taken out of service.
    package var nodeMeanTimeOut: Double?
    /// The result of moving pods to emptier nodes after the last wave. Nil unless such a rebalancing has ended.
    package var rebalance: RebalanceSummary?
    package var totals: Totals
    /// The time in which anything was down. In `totals`, workloads that are down together add up.
    package var overall: AvailabilityReport.Overall
    package var incidents: [AvailabilityReport.Incident]
    /// The outages and PDB violations that had already begun when the first node was cordoned.
    package var before: PreexistingDowntime
    /// The results of external probes, sorted by workload and name.
    package var probes: [AvailabilityReport.ProbeStatistics]

    package struct Run: Hashable, Sendable, Codable {
        package var id: String
        package var cluster: String
        package var startedAt: String
        package var startedBy: String
        package var endedAt: String?
        package var state: RunState
        /// The reason why the run stopped early.
        package var reason: LocalizableMessage?
        package var approvals: [RunApproval]?
    }

    package struct Node: Hashable, Sendable, Codable {
        package var node: String
        package var wave: Int
        package var state: NodePhase
        /// Seconds from the cordon to the uncordon.
        package var outOfService: Double
        /// Seconds from the cordon to the end of the drain.
        package var drain: Double
        /// Seconds from the end of the drain until the node passed its checks. Includes `reboot` and `verify`.
        package var service: Double
        /// Seconds from the reboot command to the end of the playbook step that rebooted the node.
        package var reboot: Double
        /// Seconds from the end of the last playbook step until the node passed its checks.
        package var verify: Double
        /// Seconds from when the node passed its checks until it was uncordoned.
        package var `return`: Double
        /// Seconds from the uncordon until the workloads were as healthy as before the wave. Not included in
        /// `outOfService`.
        package var recovery: Double
        /// The number of pods that were evicted from the node.
        package var evictions: Int
        /// Only in the report of a run.
        package var steps: [PlaybookStepSummary]?
        /// Only in the report of a period.
        package var spans: [AvailabilityReport.MaintenancePhaseInterval]?
    }

    package struct Workload: Hashable, Sendable, Codable {
        /// The workload, as `NAMESPACE/NAME`.
        package var workload: String
        package var kind: String
        package var hasBudget: Bool
        /// The PDBs that select pods of the workload, as sorted `NAMESPACE/NAME`.
        package var budgets: [String]
        /// The time in which any PDB of the workload had fewer healthy pods than it requires.
        package var secondsBelowBudget: Double
        /// The seconds in which the workload wanted pods and had no healthy one, or in which one of its probes failed.
        package var secondsDown: Double
        /// The seconds in which the workload's health could not be observed. Time before its first observation is not
        /// included.
        package var secondsUnobserved: Double
        package var outages: Int
        /// True if the end of the workload's last outage was not observed.
        package var stillDown: Bool
    }

    /// Outages and PDB violations that began before the run's first cordon. The run did not cause them, but the
    /// report's totals include them.
    package struct PreexistingDowntime: Hashable, Sendable, Codable {
        /// The workloads that were already down before the run's first cordon, as `NAMESPACE/NAME`, by descending
        /// downtime.
        package var workloads: [String]
        /// The total duration of PDB violations over all workloads. Counts only violations that began before the run's
        /// first cordon.
        package var secondsBelowBudget: Double
        /// The seconds of the outages that began before the run's first cordon, summed over all workloads.
        package var secondsDown: Double
    }

    package struct Totals: Hashable, Sendable, Codable {
        /// The number of nodes that the plan takes out of service.
        package var nodes: Int
        /// The number of nodes that are back in service after their maintenance.
        package var returned: Int
        package var failed: Int
        /// The number of finished waves.
        package var waves: Int
        package var evictions: Int
        /// The seconds in which a workload had fewer healthy pods than its PDB requires, summed over all workloads.
        package var secondsBelowBudget: Double
        /// The seconds in which a workload was down, summed over all workloads.
        package var secondsDown: Double
        package var duration: Double
    }

    /// Encodes nil values as `null`. The synthesized encoding would omit their keys. Only `madeBy`, `tasks`,
    /// `evidence` and `changes` are omitted.
    package func encode(to encoder: any Encoder) throws {
        var container = encoder.container(keyedBy: CodingKeys.self)
        try container.encode(run, forKey: .run)
        try container.encodeIfPresent(madeBy, forKey: .madeBy)
        try container.encode(releases, forKey: .releases)
        try container.encode(nodes, forKey: .nodes)
        try container.encodeIfPresent(tasks, forKey: .tasks)
        try container.encode(workloads, forKey: .workloads)
        try container.encode(leftOut, forKey: .leftOut)
        try container.encode(nodesNotReady, forKey: .nodesNotReady)
        try container.encode(nodesUnproven, forKey: .nodesUnproven)
        try container.encodeIfPresent(evidence, forKey: .evidence)
        try container.encodeIfPresent(changes, forKey: .changes)
        try container.encode(notices, forKey: .notices)
        try container.encode(evictions, forKey: .evictions)
        try container.encode(refusals, forKey: .refusals)
        try container.encode(mttr, forKey: .mttr)
        try container.encode(movesPerPod, forKey: .movesPerPod)
        try container.encode(nodeMeanTimeOut, forKey: .nodeMeanTimeOut)
        try container.encode(rebalance, forKey: .rebalance)
        try container.encode(totals, forKey: .totals)
        try container.encode(overall, forKey: .overall)
        try container.encode(incidents, forKey: .incidents)
        try container.encode(before, forKey: .before)
        try container.encode(probes, forKey: .probes)
    }
}
