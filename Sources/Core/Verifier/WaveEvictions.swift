import ClusterModel
import PlanModel

extension PlanVerifier.WaveReplay {
    /// The pods that a wave evicts, grouped by outcome: a pod moves to another node, stays Pending, or is not
    /// recreated.
    struct WaveEvictions {
        /// The pods that are recreated on another node, with that node.
        var arrivals: [(pod: Int, node: Int)] = []
        /// The old node of each pod in `arrivals`.
        var origins: [Int] = []
        /// The pods that are Pending during the wave, and then return to their own node.
        var waiting: Set<Int> = []
        /// The pods without a controller.
        var notRecreated: [Int] = []
        var waveNodes: Set<Int>
        /// For each move in the plan: the index of its pod. Nil if the cluster has no such pod.
        var podOfMove: [Int?]
    }

    /// Groups the wave's pod moves by outcome. Leaves out pods that would stay Pending without permission;
    /// `moveViolations` reports those.
    func classifyMoves(of wave: Wave, evicted: [[Int]]) -> WaveEvictions {
        var isUnclassified = membership(evicted.joined())
        // To find the pod of each move by name, look among the evicted pods first. That is faster than searching all
        // pods of a large cluster.
        let names = Dictionary(
            evicted.joined().map { (self.pod($0).id.name, $0) },
            uniquingKeysWith: { first, _ in first }
        )
        func pod(named id: PodID) -> Int? {
            if let pod = names[id.name], self.pod(pod).id.namespace == id.namespace { return pod }
            return verifier.cluster.podIndex(of: id)
        }
        var result = WaveEvictions(
            waveNodes: Set(members(of: wave)),
            podOfMove: wave.moves.map { pod(named: $0.pod) }
        )
        for (move, pod) in zip(wave.moves, result.podOfMove) {
            guard let pod, let to = verifier.nodeIndices[move.to] else { continue }
            guard isUnclassified[pod] else { continue }
            isUnclassified[pod] = false
            if let from = nodeOfPod[pod], to != from {
                result.arrivals.append((pod, to))
                result.origins.append(from)
            } else if self.pod(pod).owner == nil {
                if acceptsLossOfBarePod(pod) { result.notRecreated.append(pod) }
            } else if acceptsPending(pod) || mayWaitForNode(pod) {
                result.waiting.insert(pod)
            }
        }
        return result
    }

    /// A flag for each pod that says whether it is in `pods`. This is faster than a set for thousands of moves.
    func membership(_ pods: some Sequence<Int>) -> [Bool] {
        var flags = Array(repeating: false, count: verifier.cluster.pods.count)
        for pod in pods { flags[pod] = true }
        return flags
    }
}
