import Availability
import ClusterModel

extension PeriodReport {
    package struct Workload: Hashable, Sendable, Codable {
        /// `NAMESPACE/NAME`
        package var workload: String
        package var kind: String
        package var budgets: [String]
        package var figures: AvailabilityStatistics
        package var outages: [Outage]
        /// Of a workload that felt something.
        package var readiness: [ReadinessSample]?
        /// True where there were too many steps, so that short ones are joined to the worst of them; else absent.
        package var readinessJoined: Bool?
    }

    package struct Outage: Hashable, Sendable, Codable {
        package var from: String
        package var to: String
        /// Observed time down.
        package var seconds: Double
        /// A run caused all of its part in the period.
        package var planned: Bool
        /// It was seen to end, be it after the period.
        package var over: Bool
        /// The work that moved a pod of the workload as the outage began; absent where there was none.
        package var cause: OutageCause?
        /// Nodes that were not Ready any more as it began; absent where there was none, or Evenkeel was the cause.
        package var nodesNotReady: [String]?
    }

    /// A run, or a drain by hand, and the node that the pod had to leave.
    package struct OutageCause: Hashable, Sendable, Codable {
        package var run: String
        package var node: String
    }

    /// What held from a moment on.
    package struct ReadinessSample: Hashable, Sendable, Codable {
        package var at: String
        /// Absent where nobody looked.
        package var healthy: Int?
        package var wanted: Int?
        /// The most that a budget of it wants to keep.
        package var minHealthy: Int?
        /// True while a budget of it was broken, else absent.
        package var belowBudget: Bool?
        /// True where this held only at times: short steps are joined to the worst of them. Else absent.
        package var isIntermittent: Bool?

        private enum CodingKeys: String, CodingKey {
            case at, healthy, wanted
            case minHealthy = "keep"
            case belowBudget
            case isIntermittent = "atTimes"
        }
    }
}

extension AvailabilityHistory {
    /// Steps of a readiness timeline beyond which a report joins short ones.
    static let readinessLimit = 2000

    func workload(_ id: WorkloadID, _ tally: AvailabilityTotals, in window: Interval) -> PeriodReport.Workload {
        let figures = PeriodReport.AvailabilityStatistics(tally)
        let steps = figures.wasAffected ? readiness(of: id, in: window) : []
        return PeriodReport.Workload(
            workload: "\(id.namespace)/\(id.name)",
            kind: id.kind,
            budgets: budgetsByWorkload[id, default: []].map(\.description),
            figures: figures,
            outages: workloads[id].map { timeline in
                PeriodReport.outages(of: timeline, in: window, maintenance(of: id)).map { withCause($0, of: id) }
            } ?? [],
            readiness: figures.wasAffected ? Self.mergeShortSteps(steps, until: window.end) : nil,
            readinessJoined: steps.count > Self.readinessLimit ? true : nil
        )
    }

    /// The same outage with what it came from, as far as that can be told.
    private func withCause(_ outage: PeriodReport.Outage, of id: WorkloadID) -> PeriodReport.Outage {
        guard let start = Instant(text: outage.from) else { return outage }
        var outage = outage
        outage.cause = disruptions.cause(of: id, at: start)
        if outage.cause == nil { outage.nodesNotReady = nodesLost(around: start) }
        return outage
    }

    private typealias ReadinessStep = (at: Instant, state: PeriodReport.ReadinessSample)

    private func readiness(of id: WorkloadID, in window: Interval) -> [ReadinessStep] {
        let own = workloads[id]
        let kept = budgetsByWorkload[id, default: []].compactMap { budgets[$0] }
        let moments = Set(([own].compactMap(\.self) + kept).flatMap { $0.steps.map(\.at) })
        let inside = moments.filter { $0 > window.start && $0 < window.end }.sorted()
        return ([window.start] + inside).map { at in
            let step = own?.step(at: at)
            let guarding = kept.compactMap { $0.step(at: at) }.filter(\.observed)
            let seen = step.flatMap { $0.observed ? $0 : nil }
            let state = PeriodReport.ReadinessSample(
                at: at.description,
                healthy: seen?.healthy,
                wanted: seen?.wanted,
                minHealthy: guarding.map(\.wanted).max(),
                belowBudget: guarding.contains { $0.healthy < $0.wanted } ? true : nil
            )
            return (at, state)
        }
    }

    /// Of too many steps, short ones that follow each other become one, which is as bad as the worst of them. A long one
    /// stays as it is.
    private static func mergeShortSteps(_ steps: [ReadinessStep], until end: Instant) -> [PeriodReport.ReadinessSample]
    {
        guard steps.count > readinessLimit, let start = steps.first?.at else { return steps.map(\.state) }
        let short = end.since(start) / (readinessLimit / 2)
        var joined: [(length: Duration, state: PeriodReport.ReadinessSample)] = []
        for (index, step) in steps.enumerated() {
            let length = (index + 1 < steps.count ? steps[index + 1].at : end).since(step.at)
            guard length < short, let last = joined.last, last.length < short else {
                joined.append((length, step.state))
                continue
            }
            var state = step.state.isWorse(than: last.state) ? step.state : last.state
            state.at = last.state.at
            if last.state.isIntermittent == true || step.state.rank != last.state.rank { state.isIntermittent = true }
            joined[joined.count - 1] = (last.length + length, state)
        }
        return joined.map(\.state)
    }
}

extension PeriodReport.ReadinessSample {
    /// Down, below a budget, not seen, then by healthy pods.
    fileprivate func isWorse(than other: Self) -> Bool {
        (rank, healthy ?? 0) < (other.rank, other.healthy ?? 0)
    }

    fileprivate var rank: Int {
        if healthy == 0, (wanted ?? 0) > 0 { return 0 }
        return belowBudget == true ? 1 : healthy == nil ? 2 : 3
    }
}
