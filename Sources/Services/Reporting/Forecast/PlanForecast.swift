import Availability
package import ClusterModel
package import PlanModel
package import Planning

/// Predicts how long each workload is down, or short of pods, while a plan runs.
///
/// Pods are evicted in batches, as large as the PDBs allow. Each batch waits until its replacements are Ready. If one
/// batch has all pods of a workload, the workload is down meanwhile.
package struct PlanForecast: Hashable, Sendable {
    /// The expected impact of a plan on one workload. Each duration is estimated as a range from a low to a high value.
    package struct WorkloadImpact: Hashable, Sendable {
        package var down = EstimatedDurationRange(low: 0, high: 0)
        package var belowDesired = EstimatedDurationRange(low: 0, high: 0)
        /// The number of pods that the plan moves.
        package var moves = 0
    }

    package private(set) var impacts: [WorkloadID: WorkloadImpact] = [:]

    package init(_ plan: Plan, on cluster: Cluster, _ estimates: WaveDurationEstimates) {
        let budgets = DisruptionBudgetIndex(cluster.budgets)
        for wave in plan.expectedWaves {
            let allowed = Dictionary(wave.budgets.map { ($0.budget, $0.allowed) }, uniquingKeysWith: min)
            let pods = wave.moves.compactMap { move in cluster.pod(move.pod).map { (pod: $0, move: move) } }
            let groups = Dictionary(grouping: pods) { $0.pod.workload }
            for (workload, moved) in groups {
                guard let workload else { continue }
                let wanted = cluster.workloads[workload]?.replicas ?? cluster.pods.count { $0.workload == workload }
                let limits =
                    moved.flatMap { budgets.budgets(selecting: $0.pod) }.map { "\(cluster.budgets[$0].id)" } + [
                        "\(workload)"
                    ]
                let atOnce = max(1, min(moved.count, limits.compactMap { allowed[$0] }.min() ?? moved.count))
                let waits = moved.filter { $0.move.to == $0.move.from }
                var effect = impacts[workload, default: WorkloadImpact()]
                effect.moves += moved.count
                let evicted = moved.count { $0.move.to != $0.move.from && !$0.pod.startsFirst }
                effect.add(evicted, of: wanted, atOnce: atOnce, for: estimates.round)
                for wait in waits {
                    let away = estimates.round + (estimates.maintenanceByNode[wait.move.from] ?? estimates.maintenance)
                    effect.add(1, of: wanted, atOnce: 1, for: away)
                }
                impacts[workload] = effect
            }
        }
    }
}

extension PlanForecast.WorkloadImpact {
    fileprivate mutating func add(_ count: Int, of wanted: Int, atOnce: Int, for time: EstimatedDurationRange) {
        var left = count
        while left > 0 {
            let away = min(left, atOnce)
            belowDesired = belowDesired + time
            if wanted - away <= 0 { down = down + time }
            left -= away
        }
    }
}

/// Predicts how much of the error budget of an availability objective (SLO) a plan will spend.
package struct ErrorBudgetForecast: Hashable, Sendable, Codable {
    package var objective: String
    /// The objective's `name` in the settings, if it has one.
    package var displayName: String?
    /// The workloads that the objective selects in this cluster, as `NAMESPACE/NAME`.
    package var workloads: [String]
    package var target: Double
    package var windowSeconds: Double
    /// True if downtime from planned maintenance counts against the error budget.
    package var plannedCounts: Bool
    /// This is the sum of the workloads' expected downtimes. With `appliesTo: each`, only the longest one counts.
    package var secondsDown: EstimatedDurationRange
    package var secondsBelowDesired: EstimatedDurationRange
    /// The error budget is the downtime that the SLO allows in its rolling period, in seconds. It is the sum for all
    /// workloads, or the budget of one workload with `appliesTo: each`.
    package var secondsAllowed: Double
    /// The expected downtime as a fraction of the error budget (`secondsAllowed`). 0 if the objective (SLO) ignores
    /// downtime from planned maintenance.
    package var spentShare: EstimatedDurationRange
    /// The workloads of the objective that are expected to be down.
    package var downWorkloads: [String]

    /// Predicts how much of each objective's error budget the plan will spend. An objective that selects no workload of
    /// the cluster is left out.
    package static func all(of objectives: [WorkloadSLO], _ forecast: PlanForecast, in cluster: Cluster) -> [Self] {
        let workloads = cluster.workloads.keys.filter { cluster.workloads[$0]?.replicas != nil }.sorted()
        return zip(objectives, ObjectiveIndex(objectives).distribute(workloads) { $0 }).compactMap {
            Self($0, forecast, matching: $1)
        }
    }

    private init?(_ named: WorkloadSLO, _ forecast: PlanForecast, matching: [WorkloadID]) {
        if matching.isEmpty { return nil }
        let effects = matching.map { forecast.impacts[$0, default: PlanForecast.WorkloadImpact()] }
        let worstFirst = effects.sorted { ($0.down.high, $0.belowDesired.high) > ($1.down.high, $1.belowDesired.high) }
        let counted = named.objective.appliesTo == .each ? Array(worstFirst.prefix(1)) : effects
        let exact = named.objective.window.seconds * (1 - named.objective.availability) * Double(counted.count)
        let allowed = (exact * 1000).rounded() / 1000
        objective = named.name
        displayName = named.displayName
        workloads = matching.map { "\($0.namespace)/\($0.name)" }
        target = named.objective.availability
        windowSeconds = named.objective.window.seconds
        plannedCounts = named.objective.countsPlanned
        secondsDown = counted.reduce(EstimatedDurationRange(low: 0, high: 0)) { $0 + $1.down }
        secondsBelowDesired = counted.reduce(EstimatedDurationRange(low: 0, high: 0)) { $0 + $1.belowDesired }
        secondsAllowed = allowed
        let scale = named.objective.countsPlanned ? 1 / allowed : 0
        spentShare = EstimatedDurationRange(low: secondsDown.low * scale, high: secondsDown.high * scale)
        downWorkloads = zip(matching, effects).filter { $0.1.down.high > 0 }.map { "\($0.0.namespace)/\($0.0.name)" }
    }

    /// Formats the error budget forecasts as a table for the terminal. The table is empty if there are no availability
    /// objectives.
    package static func table(_ budgets: [ErrorBudgetForecast]) -> TextTable {
        // Show a column of workload names only if some SLO has several workloads. Otherwise the SLO's name already
        // shows the workload.
        let names = budgets.contains { $0.workloads.count > 1 } ? [TextTable.Column.left("WORKLOADS DOWN")] : []
        var table = TextTable(
            [
                .left("OBJECTIVE"), .right("TARGET"), .right("EXPECTED DOWNTIME"), .right("UNDER-REPLICATED"),
                .right("ERROR BUDGET"), .right("WOULD SPEND"),
            ] + names
        )
        for budget in budgets {
            let share = budget.spentShare
            table.add([
                .init(budget.displayName ?? budget.objective), .init(ReportNumberFormatter.percent(budget.target)),
                .init(range(budget.secondsDown)),
                .init(range(budget.secondsBelowDesired)), .init(ReportNumberFormatter.duration(budget.secondsAllowed)),
                .init(
                    !budget.plannedCounts
                        ? "nothing: maintenance is excluded"
                        : share.high == 0 ? "nothing" : "\(percent(share.low)) to \(percent(share.high))",
                    share.high > 1 ? .bad : share.high > 0 ? .warning : .plain
                ),
                .init(Self.names(budget.downWorkloads)),
            ])
        }
        return table
    }

    private static func range(_ time: EstimatedDurationRange) -> String {
        if time.high == 0 { return "0 s" }
        let (low, high) = (ReportNumberFormatter.duration(time.low), ReportNumberFormatter.duration(time.high))
        return low == high ? low : "\(low) to \(high)"
    }

    private static func percent(_ share: Double) -> String { "\(ReportNumberFormatter.ratio(share * 100)) %" }

    private static func names(_ workloads: [String]) -> String {
        if workloads.isEmpty { return "none" }
        let rest = workloads.count - 3
        return workloads.prefix(3).joined(separator: ", ") + (rest > 0 ? " and \(rest) more" : "")
    }
}
