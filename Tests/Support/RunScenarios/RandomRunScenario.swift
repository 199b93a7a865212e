import TestSupport

/// A random campaign, the same for the practice cluster and for a real one: what runs, and what goes wrong meanwhile. All of
/// it follows from one seed.
package struct RandomRunScenario: Sendable {
    package struct ScenarioWorkload: Sendable, Hashable {
        package let name: String
        package let replicas: Int
        /// A StatefulSet; else a Deployment.
        package let isOrdered: Bool
        package let rule: PDBRule
    }

    /// A budget's.
    package enum PDBRule: Sendable, Hashable {
        /// As `2` or `25%`.
        case maxUnavailable(String)
        case minAvailable(Int)
    }

    package enum InjectedFault: Sendable, Hashable {
        /// The machine of the node with this number, from 1, goes away and comes back.
        case nodeLoss(node: Int)
        /// The first app asks for so many pods.
        case scale(Int)
        /// The first app's budget becomes `maxUnavailable: 1`.
        case tightenBudget
        /// The controllers stand still for four seconds.
        case controllersStop
        /// The run loses sight of the cluster.
        case watchLost
        /// The run sees for three seconds what was.
        case staleWatch
    }

    package let seed: UInt64
    package let apps: [ScenarioWorkload]
    /// Of the nodes to service.
    package let nodeCount: Int
    /// How many nodes may be out at once.
    package let maxOut: Int
    private var random: SplitMix

    package init(seed: UInt64) {
        self.seed = seed
        var random = SplitMix(seed: seed)
        // Small ones: a thousand of them must cost less than half a minute.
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

    /// With fewer pods the first app's budget would never allow an eviction, and the run would wait in vain.
    private var minPods: Int {
        if case .minAvailable(let count) = apps[0].rule { count + 1 } else { 1 }
    }

    /// What goes wrong next.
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
