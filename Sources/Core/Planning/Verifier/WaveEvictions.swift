import ClusterModel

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
        /// The bare pods, which are not recreated.
        var ended: [Int] = []
        /// The nodes of the wave.
        var members: Set<Int>
        /// For each pod move that the plan lists for the wave: the index of the pod. Nil if the cluster has no pod of
        /// that name.
        var moved: [Int?]
    }

    /// Groups the wave's pod moves by outcome. A move to the pod's own node means that the pod stays Pending until that
    /// node is back. Some pods are not allowed to stay Pending. The result leaves them out, and `moveViolations`
    /// reports them.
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

    /// A flag for each pod that says whether it is in `pods`. This is faster than a set for thousands of moves.
    func membership(_ pods: some Sequence<Int>) -> [Bool] {
        var flags = Array(repeating: false, count: verifier.cluster.pods.count)
        for pod in pods { flags[pod] = true }
        return flags
    }
}
