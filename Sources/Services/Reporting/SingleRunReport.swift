package import Planning
package import Rollout

/// What a run did and what was felt of it: the result of `report`, also as JSON.
///
/// `docs/report.schema.json` describes the JSON, `docs/metrics.md` each figure. Times of day are RFC 3339 in UTC,
/// lengths are seconds.
package struct SingleRunReport: Hashable, Sendable, Codable {
    package var run: Run
    /// In the plan's order.
    package var nodes: [Node]
    /// Those that felt something first, the most down leading; then by namespace and name.
    package var workloads: [Workload]
    /// Nodes that the campaign was about and that were not served.
    package var leftOut: [SkippedNodeEntry]
    /// Every node that turned NotReady during the run.
    package var nodesNotReady: [NotReadyPeriod]
    /// Nodes that are back in service although no pod has started on them.
    package var nodesUnproven: [String]
    /// What playbook steps wrote for the report.
    package var notices: [ScriptReportMessage]
    /// Pods that the API server let go.
    package var evictions: Int
    /// Evictions that it refused for the moment.
    package var refusals: Int
    /// Mean length of the outages that ended in the run, with their part before it; nil where none did.
    package var mttr: Double?
    /// Evictions for each pod that the plan moves; nil before the run has finished, and where it moves none.
    package var movesPerPod: Double?
    /// Mean time a node was out of service; nil where none was.
    package var nodeMeanTimeOut: Double?
    /// What moves to emptier nodes have brought after the last wave; nil where there were to be none, or before their end.
    package var rebalance: RebalanceSummary?
    package var totals: Totals
    /// What was in trouble already when the first node was cordoned.
    package var before: PreexistingDowntime
    /// What workloads looked like from outside; by workload and name.
    package var probes: [PeriodReport.Probe]

    package struct Run: Hashable, Sendable, Codable {
        package enum State: String, Hashable, Sendable, Codable, CaseIterable {
            case finished
            /// It stopped by itself.
            case halted
            case running
            /// Its process ended without a word: killed, a crash, a power failure. Nobody has resumed it.
            case crashed
            /// A person paused or aborted it.
            case interrupted

            /// The reason of a run that was aborted.
            static let aborted = "aborted"
        }

        package var id: String
        package var cluster: String
        package var startedAt: String
        package var startedBy: String
        package var endedAt: String?
        package var state: State
        /// Why it stopped before its end.
        package var reason: String?
    }

    package struct Node: Hashable, Sendable, Codable {
        package var node: String
        package var wave: Int
        package var state: NodePhase
        /// From cordon to uncordon.
        package var outOfService: Double
        /// From cordon to drained.
        package var drain: Double
        /// From drained to verified, with the next two in it.
        package var service: Double
        /// From the order to reboot to the end of its step.
        package var reboot: Double
        /// From the end of the last step to verified.
        package var verify: Double
        /// From verified to uncordon.
        package var `return`: Double
        /// From uncordon until what its wave had carried is as healthy as before; no part of `outOfService`.
        package var recovery: Double
        /// Pods that it was emptied of.
        package var evictions: Int
        package var steps: [Step]
    }

    package struct Step: Hashable, Sendable, Codable {
        package var name: String
        /// How it ended the last time.
        package var outcome: StepReport.Outcome
        /// Over all times it was begun.
        package var attempts: Int
        /// Of all times together.
        package var seconds: Double
    }

    package struct Workload: Hashable, Sendable, Codable {
        /// `NAMESPACE/NAME`
        package var workload: String
        package var kind: String
        package var hasBudget: Bool
        /// `NAMESPACE/NAME` of the budgets that select pods of it, sorted.
        package var budgets: [String]
        /// While any of its budgets had fewer healthy pods than it is to keep.
        package var secondsBelowBudget: Double
        /// While it had no healthy pod though it wants some.
        package var secondsDown: Double
        /// While nobody could look, from the first look on.
        package var secondsUnobserved: Double
        package var outages: Int
        /// Its last outage was not seen to end.
        package var stillDown: Bool

        package var wasAffected: Bool { secondsBelowBudget > 0 || secondsDown > 0 }
    }

    /// Trouble that began before the first cordon, and so is none of the run's; the figures of workloads and the totals have it
    /// too.
    package struct PreexistingDowntime: Hashable, Sendable, Codable {
        /// `NAMESPACE/NAME` of those that were down, in the order of `workloads`.
        package var workloads: [String]
        /// Summed over the workloads.
        package var secondsBelowBudget: Double
        /// Summed over the workloads.
        package var secondsDown: Double
    }

    package struct Totals: Hashable, Sendable, Codable {
        /// That the plan takes out of service.
        package var nodes: Int
        /// Back in service, and serviced.
        package var returned: Int
        package var failed: Int
        /// Waves that were finished.
        package var waves: Int
        package var evictions: Int
        /// Summed over the workloads.
        package var secondsBelowBudget: Double
        /// Summed over the workloads.
        package var secondsDown: Double
        package var duration: Double
    }

    /// Writes null for a mean of nothing, where a synthesised encoding would leave the key out.
    package func encode(to encoder: any Encoder) throws {
        var container = encoder.container(keyedBy: CodingKeys.self)
        try container.encode(run, forKey: .run)
        try container.encode(nodes, forKey: .nodes)
        try container.encode(workloads, forKey: .workloads)
        try container.encode(leftOut, forKey: .leftOut)
        try container.encode(nodesNotReady, forKey: .nodesNotReady)
        try container.encode(nodesUnproven, forKey: .nodesUnproven)
        try container.encode(notices, forKey: .notices)
        try container.encode(evictions, forKey: .evictions)
        try container.encode(refusals, forKey: .refusals)
        try container.encode(mttr, forKey: .mttr)
        try container.encode(movesPerPod, forKey: .movesPerPod)
        try container.encode(nodeMeanTimeOut, forKey: .nodeMeanTimeOut)
        try container.encode(rebalance, forKey: .rebalance)
        try container.encode(totals, forKey: .totals)
        try container.encode(before, forKey: .before)
        try container.encode(probes, forKey: .probes)
    }
}
