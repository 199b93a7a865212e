import TestSupport

/// A random test scenario: the workloads, and the faults that occur during the run. The seed determines everything, so
/// the scenario is the same on a fake and a real cluster.
package struct RandomRunScenario: Sendable {
    package struct ScenarioWorkload: Sendable, Hashable {
        package let name: String
        package let replicas: Int
        /// True for a StatefulSet, false for a Deployment.
        package let isOrdered: Bool
        package let rule: PDBRule
    }

    /// The rule of a PDB.
    package enum PDBRule: Sendable, Hashable {
        /// The value is a count or a percentage, such as `2` or `25%`.
        case maxUnavailable(String)
        case minAvailable(Int)
    }

    package enum InjectedFault: Sendable, Hashable {
        /// The machine of this node goes down and comes back. Nodes are numbered from 1.
        case nodeLoss(node: Int)
        /// The first app is scaled to this number of replicas.
        case scale(Int)
        /// The PDB of the first app changes to `maxUnavailable: 1`.
        case tightenBudget
        /// The controllers pause for four seconds.
        case controllersStop
        /// The run loses its watch of the cluster.
        case watchLost
        /// The run sees stale data for three seconds.
        case staleWatch
    }

    package let seed: UInt64
    package let apps: [ScenarioWorkload]
    /// The number of nodes that need maintenance.
    package let nodeCount: Int
    /// How many nodes may be out at once.
    package let maxOut: Int
    private var random: SplitMix

    package init(seed: UInt64) {
        self.seed = seed
        var random = SplitMix(seed: seed)
        // Keep the scenarios small: 1,000 of them must run in less than 30 seconds.
        nodeCount = random.below(8) == 0 ? 4 : 3
        maxOut = 1 + random.below(2)
        apps = (0..<(1 + random.below(2))).map { number in
            let replicas = 1 + random.below(3)
            let limits = ["1", "25%", "50%", "2"]
            let isMinimum = random.below(2) == 0
            let minimum = max(0, replicas - 1 - random.below(2))
            return ScenarioWorkload(
                name: "app\(number)",
                replicas: replicas,
                isOrdered: random.below(3) == 0,
                rule: isMinimum ? .minAvailable(minimum) : .maxUnavailable(limits[random.below(4)])
            )
        }
        self.random = random
    }

    package mutating func below(_ bound: Int) -> Int { random.below(bound) }

    /// The minimum replicas of the first app. With fewer, its PDB would never allow an eviction, and the run would wait
    /// forever.
    private var minPods: Int {
        if case .minAvailable(let count) = apps[0].rule { count + 1 } else { 1 }
    }

    /// Returns the next random fault.
    package mutating func fault() -> InjectedFault {
        switch below(6) {
        case 0: .nodeLoss(node: 1 + below(nodeCount + 1))
        case 1: .scale(max(minPods, 1 + below(4)))
        case 2: .tightenBudget
        case 3: .controllersStop
        case 4: .watchLost
        default: .staleWatch
        }
    }
}
