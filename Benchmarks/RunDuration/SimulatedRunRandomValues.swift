import ClusterModel
import Foundation
import Simulation
import TestSupport

extension SimulatedRunRandomValues {
    /// Generates timings for the benchmark. The median node takes 4 minutes, one in 20 takes 12 or more, and one in 66
    /// takes 30. Pods terminate in 5 to 30 s, and replacement pods are Ready in 10 to 60 s.
    init(_ ground: SimulationInput, seed: UInt64) {
        var random = SplitMix(seed: seed)
        let nodes = ground.cluster.nodes.count
        func between(_ least: Double, _ most: Double) -> Double { .random(in: least..<most, using: &random) }
        func bell() -> Double { sqrt(-2 * log(between(1e-12, 1))) * cos(2 * .pi * between(0, 1)) }
        let service = (0..<nodes).map { _ in
            let usual = 240 * exp(bell() * log(3) / 1.645)
            return between(0, 1) < 0.015 ? 1800 : usual
        }
        let grace = ground.pods.map { _ in (0..<Self.samplesPerPod).map { _ in between(5, 30) } }
        let readiness = ground.pods.map { _ in (0..<Self.samplesPerPod).map { _ in between(10, 60) } }
        let ties = (0..<Self.tieBreakerRows * nodes).map { _ in between(0, 1) }
        let shuffled = Array(0..<nodes).shuffled(using: &random)
        // The duration in an earlier run is mostly within 25% of the duration in this run.
        let earlier = service.map { $0 * exp(bell() / 4) }
        self.init(
            maintenanceSeconds: service,
            previousMaintenanceSeconds: earlier,
            terminationSeconds: grace,
            secondsUntilReady: readiness,
            tieBreakers: ties,
            shuffledNodes: shuffled
        )
    }
}

extension SimulatedCluster {
    /// The total seconds in which workloads with several replicas had no ready pod.
    var outageSeconds: Double {
        outages.filter { input.replicas[$0.key] > 1 }.values.joined()
            .reduce(0) { $0 + $1.upperBound.since($1.lowerBound) / .seconds(1) }
    }
}
