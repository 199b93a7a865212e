package import ClusterModel
import PlanModel

/// The statistics of many simulated runs of a plan, as `evenkeel rehearse` reports them.
package struct SimulationReport: Sendable, Encodable {
    /// A workload that had no Ready pod in some simulated run.
    package struct AffectedWorkload: Hashable, Sendable, Encodable {
        package var workload: String
        /// The fraction of the simulated runs in which the workload was down.
        package var share: Double
        /// The workload's longest downtime in one run, in seconds.
        package var worst: Double
        package var worstRun: Int

        private enum CodingKeys: String, CodingKey {
            case workload, share, worst
            case worstRun
        }
    }

    package struct SuggestedChange: Hashable, Sendable, Encodable {
        package var change: LocalizableMessage
        package var finishRate: Double
        package var median: Double?
        package var p90: Double?

        private enum CodingKeys: String, CodingKey {
            case change
            case finishRate = "fits"
            case median
            case p90 = "ninetieth"
        }
    }

    package let apiVersion = "evenkeel/v1"
    package let kind = "Rehearsal"
    package var runs: Int
    package var seed: UInt64
    package var nodes: Int
    /// The length of the maintenance window in seconds. Nil if a run has no time limit.
    package var window: Double?
    /// The fraction of simulated runs that finish all nodes, within the maintenance window if there is one.
    package var fits: Double
    /// The median duration of the simulated runs that finished, in seconds.
    package var median: Double?
    package var p90: Double?
    /// The fraction of simulated runs that stop and wait for the user. The property `reason` has the most common cause.
    package var halted: Double
    package var reason: LocalizableMessage?
    /// The number of nodes that are done within the maintenance window in at least 95 % of the simulated runs.
    package var nodesReliablyDone: Int
    /// The workloads that had downtime, the worst first.
    package var workloads: [AffectedWorkload]
    package var nodeFailures: NodeFailureSummary?
    package var badUpdate: BadUpdateSimulationResult?
    /// The first waves of the plan that fit in the maintenance window. Set only if the window is too short for the
    /// whole plan.
    package var fittingPrefix: PartialPlanForShortWindow?
    package var changes: [SuggestedChange] = []

    package struct NodeFailureSummary: Hashable, Sendable, Encodable {
        package var cases: Int
        package var possible: Int
        package var halted: Int
        package var casesWithOutage: Int
        package var causedOutages: [NodeFailureAnalysis.WorkloadOutage]

        init(_ sweep: NodeFailureAnalysis) {
            (cases, possible, halted) = (sweep.cases, sweep.possible, sweep.halted)
            (casesWithOutage, causedOutages) = (sweep.casesWithOutage, sweep.causedOutages)
        }

        private enum CodingKeys: String, CodingKey {
            case cases, possible, halted
            case casesWithOutage = "harmful"
            case causedOutages = "harms"
        }
    }

    /// Computes the statistics of the simulated runs. `window` is the maintenance window in seconds, if any.
    package init(
        _ simulator: PlanSimulator,
        _ runs: [SimulatedRun],
        window: Double?,
        fittingPrefix: PartialPlanForShortWindow? = nil,
        nodeFailures: NodeFailureAnalysis? = nil,
        badUpdate: BadUpdateSimulationResult? = nil,
        remedies: [SimulatedWhatIfScenario] = []
    ) {
        self.runs = runs.count
        seed = simulator.seed
        nodes = simulator.plan.nodes.count
        self.window = window
        fits = Self.fits(runs, window)
        (median, p90) = (Self.durationPercentile(runs, 0.5), Self.durationPercentile(runs, 0.9))
        let stopped = runs.compactMap { if case .halted(let reason) = $0.end { reason } else { nil } }
        halted = Double(runs.count { $0.end != .done }) / Double(max(runs.count, 1))
        // Group the stop reasons by their text before the first colon. The rest names pods, which differ from run to
        // run.
        let byReason = Dictionary(grouping: stopped) { $0.description.prefix { $0 != ":" } }
        reason = byReason.max { ($0.value.count, $1.key) < ($1.value.count, $0.key) }?.value.first
        let done = runs.map { simulatedRun in simulatedRun.returnTimes.count { $0 <= window ?? .infinity } }.sorted()
        nodesReliablyDone = done.isEmpty ? 0 : done[done.count / 20]
        workloads = Self.workloads(runs)
        (self.fittingPrefix, self.badUpdate) = (fittingPrefix, badUpdate)
        self.nodeFailures = nodeFailures.map(NodeFailureSummary.init)
        // A suggested change might have been simulated only 50 times, and the current plan 200 times. The change must
        // then beat both the plan's first 50 runs and all 200.
        let present = [runs, Array(runs.prefix(remedies.first?.runs.count ?? 0))].map {
            SuggestedChange("", $0, window)
        }
        changes = remedies.map { SuggestedChange($0.change, $0.runs, window) }.filter { change in
            present.allSatisfy(change.isBetter)
        }
    }

    fileprivate static func fits(_ simulatedRuns: [SimulatedRun], _ window: Double?) -> Double {
        let fitting = simulatedRuns.count { simulatedRun in
            simulatedRun.duration.map { $0 <= window ?? .infinity } ?? false
        }
        return Double(fitting) / Double(max(simulatedRuns.count, 1))
    }

    fileprivate static func durationPercentile(_ simulatedRuns: [SimulatedRun], _ share: Double) -> Double? {
        let lengths = simulatedRuns.compactMap(\.duration).sorted()
        return lengths.isEmpty ? nil : lengths[min(lengths.count - 1, Int(Double(lengths.count) * share))]
    }

    private static func workloads(_ simulatedRuns: [SimulatedRun]) -> [AffectedWorkload] {
        var found: [String: (count: Int, worst: Double, night: Int)] = [:]
        for simulatedRun in simulatedRuns {
            for outage in simulatedRun.outages where outage.seconds >= 1 {
                var entry = found[outage.workload] ?? (0, 0, simulatedRun.number)
                entry.count += 1
                if outage.seconds > entry.worst { (entry.worst, entry.night) = (outage.seconds, simulatedRun.number) }
                found[outage.workload] = entry
            }
        }
        return found.map { name, entry in
            AffectedWorkload(
                workload: name,
                share: Double(entry.count) / Double(simulatedRuns.count),
                worst: entry.worst,
                worstRun: entry.night
            )
        }.sorted { ($0.worst, $1.workload) > ($1.worst, $0.workload) }
    }

    private enum CodingKeys: String, CodingKey {
        case apiVersion, kind
        case runs
        case seed, nodes, window, fits, median
        case p90 = "ninetieth"
        case halted, reason
        case nodesReliablyDone = "surelyDone"
        case workloads
        case nodeFailures = "deaths"
        case badUpdate
        case fittingPrefix = "part"
        case changes
    }
}

extension SimulationReport.SuggestedChange {
    fileprivate init(_ change: LocalizableMessage, _ simulatedRuns: [SimulatedRun], _ window: Double?) {
        self.init(
            change: change,
            finishRate: SimulationReport.fits(simulatedRuns, window),
            median: SimulationReport.durationPercentile(simulatedRuns, 0.5),
            p90: SimulationReport.durationPercentile(simulatedRuns, 0.9)
        )
    }

    /// True if more simulated runs finish with this change than with `other`. In a tie, the shorter duration (90th
    /// percentile) wins.
    fileprivate func isBetter(than other: Self) -> Bool {
        (finishRate, -(p90 ?? .infinity)) > (other.finishRate, -(other.p90 ?? .infinity))
    }
}
