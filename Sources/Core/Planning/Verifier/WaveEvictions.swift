import ClusterModel

extension PlanVerifier.WaveReplay {
    /// What becomes of the pods that a wave evicts.
    struct WaveEvictions {
        /// Made again on another node.
        var arrivals: [(pod: Int, node: Int)] = []
        /// By arrival: the node that the pod leaves.
        var origins: [Int] = []
        /// Nowhere during the wave, and on their own node again after it.
        var waiting: Set<Int> = []
        /// Bare pods that nobody makes again.
        var ended: [Int] = []
        /// The nodes of the wave.
        var members: Set<Int>
        /// By move: its pod; nil where there is none of that name.
        var moved: [Int?]
    }

    /// A move back to where the pod stands is a claim of its own, that of a wait is judged by itself; what may not stay is left
    /// out here, and refused with the moves.
    func classifyMoves(of wave: Wave, evicted: [[Int]]) -> WaveEvictions {
        var isUnclassified = membership(evicted.joined())
        // Most moves are those of the evicted pods, and looking through all pods of a big cluster takes longer.
        let names = Dictionary(
            evicted.joined().map { (self.pod($0).id.name, $0) },
            uniquingKeysWith: { first, _ in first }
        )
        func pod(named id: PodID) -> Int? {
            if let pod = names[id.name], self.pod(pod).id.namespace == id.namespace { return pod }
            return verifier.cluster.podIndex(of: id)
        }
        var result = WaveEvictions(
            members: Set(members(of: wave)),
            moved: wave.moves.map { pod(named: $0.pod) }
        )
        for (move, pod) in zip(wave.moves, result.moved) {
            guard let pod, let to = verifier.nodeIndices[move.to] else { continue }
            guard isUnclassified[pod] else { continue }
            isUnclassified[pod] = false
            if let from = nodeOfPod[pod], to != from {
                result.arrivals.append((pod, to))
                result.origins.append(from)
            } else if self.pod(pod).owner == nil {
                if waivesBare(pod) { result.ended.append(pod) }
            } else if waivesPlacement(pod) || mayWaitForNode(pod) {
                result.waiting.insert(pod)
            }
        }
        return result
    }

    /// By pod: whether it is among these. A set would take longer, as a wave may move thousands.
    func membership(_ pods: some Sequence<Int>) -> [Bool] {
        var flags = Array(repeating: false, count: verifier.cluster.pods.count)
        for pod in pods { flags[pod] = true }
        return flags
    }
}
