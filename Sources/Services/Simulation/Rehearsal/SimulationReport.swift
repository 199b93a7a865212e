import Planning

/// What many nights say of a plan.
package struct SimulationReport: Sendable, Encodable {
    /// A workload that had no Ready pod in some night.
    package struct AffectedWorkload: Hashable, Sendable, Encodable {
        package var workload: String
        /// The share of nights in which that happened.
        package var share: Double
        /// The most seconds of one night, and its number.
        package var worst: Double
        package var night: Int
    }

    package struct SuggestedChange: Hashable, Sendable, Encodable {
        package var change: String
        package var fits: Double
        package var median: Double?
        package var ninetieth: Double?
    }

    package let apiVersion = "evenkeel/v1"
    package let kind = "Rehearsal"
    package var nights: Int
    package var seed: UInt64
    package var nodes: Int
    /// Seconds that a night has; nil for as long as it takes.
    package var window: Double?
    /// The share of nights in which all nodes are done, within the window if there is one.
    package var fits: Double
    /// Seconds that half of the finished nights take at most, and nine in ten.
    package var median: Double?
    package var ninetieth: Double?
    /// The share of nights after which the run waits for a person, with the commonest reason.
    package var halted: Double
    package var reason: String?
    /// How many nodes are done within the window in at least 95 of 100 nights.
    package var surelyDone: Int
    /// The worst first.
    package var workloads: [AffectedWorkload]
    package var deaths: NodeFailureSummary?
    package var badUpdate: BadUpdateSimulationResult?
    /// Where the run may end if the window is too short for all of it.
    package var part: WavesFittingMaintenanceWindow?
    package var changes: [SuggestedChange] = []

    package struct NodeFailureSummary: Hashable, Sendable, Encodable {
        package var cases: Int
        package var possible: Int
        package var halted: Int
        package var harmful: Int
        package var harms: [NodeFailureAnalysis.CausedOutage]

        init(_ sweep: NodeFailureAnalysis) {
            (cases, possible, halted) = (sweep.cases, sweep.possible, sweep.halted)
            (harmful, harms) = (sweep.harmful, sweep.harms)
        }
    }

    /// - Parameter window: seconds; nil for as long as it takes.
    package init(
        _ rehearsal: PlanSimulator,
        _ nights: [SimulatedRun],
        window: Double?,
        part: WavesFittingMaintenanceWindow? = nil,
        deaths: NodeFailureAnalysis? = nil,
        badUpdate: BadUpdateSimulationResult? = nil,
        remedies: [SimulatedPlanImprovement] = []
    ) {
        self.nights = nights.count
        seed = rehearsal.seed
        nodes = rehearsal.plan.nodes.count
        self.window = window
        fits = Self.fits(nights, window)
        (median, ninetieth) = (Self.length(nights, 0.5), Self.length(nights, 0.9))
        let stopped = nights.compactMap { if case .halted(let reason) = $0.end { reason } else { nil } }
        halted = Double(nights.count { $0.end != .done }) / Double(max(nights.count, 1))
        // The same trouble names other pods each night.
        let byTrouble = Dictionary(grouping: stopped) { $0.prefix { $0 != ":" } }
        reason = byTrouble.max { ($0.value.count, $1.key) < ($1.value.count, $0.key) }?.value.first
        let done = nights.map { night in night.returns.count { $0 <= window ?? .infinity } }.sorted()
        surelyDone = done.isEmpty ? 0 : done[done.count / 20]
        workloads = Self.workloads(nights)
        (self.part, self.badUpdate) = (part, badUpdate)
        self.deaths = deaths.map(NodeFailureSummary.init)
        // Only what helps is advice: beside the plan as it is shown, and beside the same nights.
        let present = [nights, Array(nights.prefix(remedies.first?.nights.count ?? 0))].map {
            SuggestedChange("", $0, window)
        }
        changes = remedies.map { SuggestedChange($0.change, $0.nights, window) }.filter { change in
            present.allSatisfy(change.isBetter)
        }
    }

    fileprivate static func fits(_ nights: [SimulatedRun], _ window: Double?) -> Double {
        let fitting = nights.count { night in night.length.map { $0 <= window ?? .infinity } ?? false }
        return Double(fitting) / Double(max(nights.count, 1))
    }

    fileprivate static func length(_ nights: [SimulatedRun], _ share: Double) -> Double? {
        let lengths = nights.compactMap(\.length).sorted()
        return lengths.isEmpty ? nil : lengths[min(lengths.count - 1, Int(Double(lengths.count) * share))]
    }

    private static func workloads(_ nights: [SimulatedRun]) -> [AffectedWorkload] {
        var found: [String: (count: Int, worst: Double, night: Int)] = [:]
        for night in nights {
            for outage in night.outages where outage.seconds >= 1 {
                var entry = found[outage.workload] ?? (0, 0, night.number)
                entry.count += 1
                if outage.seconds > entry.worst { (entry.worst, entry.night) = (outage.seconds, night.number) }
                found[outage.workload] = entry
            }
        }
        return found.map { name, entry in
            AffectedWorkload(
                workload: name,
                share: Double(entry.count) / Double(nights.count),
                worst: entry.worst,
                night: entry.night
            )
        }.sorted { ($0.worst, $1.workload) > ($1.worst, $0.workload) }
    }
}

extension SimulationReport.SuggestedChange {
    fileprivate init(_ change: String, _ nights: [SimulatedRun], _ window: Double?) {
        self.init(
            change: change,
            fits: SimulationReport.fits(nights, window),
            median: SimulationReport.length(nights, 0.5),
            ninetieth: SimulationReport.length(nights, 0.9)
        )
    }

    /// More nights finish, or as many and the long ones sooner.
    fileprivate func isBetter(than other: Self) -> Bool {
        (fits, -(ninetieth ?? .infinity)) > (other.fits, -(other.ninetieth ?? .infinity))
    }
}
