package import ClusterModel
import Execution
package import PlanModel
import Support

extension PlanSimulator {
    /// Throws if the plan was made for another cluster, as a real run does.
    package static func check(_ plan: Plan, on cluster: Cluster) throws {
        let missing = plan.nodes.filter { cluster.node($0) == nil }
        guard let first = missing.first else { return try plan.requireSameCluster(as: cluster) }
        let more = missing.count == 1 ? "" : " and \(missing.count - 1) more"
        throw UserError(
            "the plan includes nodes that are not in this cluster (\(first)\(more)); rehearse against the cluster that the plan was created for"
        )
    }

    /// Simulates the runs, and builds the report.
    ///
    /// - Parameters:
    ///   - window: the maintenance window in seconds, if any.
    ///   - isQuick: skips the extra scenarios: node failures, a bad update, and suggested changes.
    package func simulateAndReport(
        runs count: Int,
        within window: Double?,
        isQuick: Bool
    ) async -> (nights: [SimulatedRun], report: SimulationReport) {
        progress.begin("simulating runs", of: count)
        let played = await simulateRuns(count)
        var part: PartialPlanForShortWindow?
        if let window, Self.isWindowTooShort(window, for: played) {
            part = await self.fittingPrefix(within: window, runs: min(count, 50))
        }
        if isQuick { return (played, SimulationReport(self, played, window: window, fittingPrefix: part)) }
        let report = SimulationReport(
            self,
            played,
            window: window,
            fittingPrefix: part,
            nodeFailures: await simulateNodeFailures(maxCases: Self.maxFailureCases(nodes: cluster.nodes.count)),
            badUpdate: await simulateBadUpdate(runs: min(count, 20)),
            remedies: await simulateAlternatives(runs: min(count, 50))
        )
        return (played, report)
    }

    /// Returns how many node failures to simulate. A big cluster gets fewer, because its runs take longer.
    private static func maxFailureCases(nodes: Int) -> Int { min(max(4_000 / max(nodes, 1), 50), 400) }
}
