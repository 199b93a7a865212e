/// What a run costs that brings the same bad image or package to every node.
package struct BadUpdateSimulationResult: Sendable, Hashable, Encodable {
    package var nights: Int
    /// How many nodes are out of service once the run has stopped: in half of the nights at most, and in the worst.
    package var usual: Int
    package var worst: Int
    /// Nights in which the run did not stop before its end.
    package var unnoticed: Int
}

extension PlanSimulator {
    /// The same nights, in each of which no node is Ready after its service.
    package func badUpdate(nights count: Int) async -> BadUpdateSimulationResult {
        progress.begin("simulating an update that is bad for every node", of: count)
        var bad = self
        bad.conditions.rates = .none
        bad.conditions.rates.badUpdate = 1
        let nights = await bad.nights(count)
        let broken = nights.map(\.broken).sorted()
        return BadUpdateSimulationResult(
            nights: count,
            usual: broken[broken.count / 2],
            worst: broken.last ?? 0,
            unnoticed: nights.count { $0.end == .done }
        )
    }
}
