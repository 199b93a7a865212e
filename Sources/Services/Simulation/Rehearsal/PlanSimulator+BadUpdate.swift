/// What a run costs that brings the same bad image or package to every node.
package struct BadUpdateSimulationResult: Sendable, Hashable, Encodable {
    package var runs: Int
    /// How many nodes are out of service once the run has stopped: in half of the nights at most, and in the worst.
    package var median: Int
    package var worst: Int
    /// Nights in which the run did not stop before its end.
    package var unnoticed: Int

    private enum CodingKeys: String, CodingKey {
        case runs = "nights"
        case median = "usual"
        case worst, unnoticed
    }
}

extension PlanSimulator {
    /// The same nights, in each of which no node is Ready after its service.
    package func simulateBadUpdate(runs count: Int) async -> BadUpdateSimulationResult {
        progress.begin("simulating an update that is bad for every node", of: count)
        var bad = self
        bad.conditions.rates = .none
        bad.conditions.rates.badUpdate = 1
        let results = await bad.simulateRuns(count)
        let broken = results.map(\.brokenNodeCount).sorted()
        return BadUpdateSimulationResult(
            runs: count,
            median: broken[broken.count / 2],
            worst: broken.last ?? 0,
            unnoticed: results.count { $0.end == .done }
        )
    }
}
