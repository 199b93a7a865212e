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
    func fates(of wave: Wave, evicted: [[Int]]) -> WaveEvictions {
        var isOpen = marks(evicted.joined())
        // Most moves are those of the evicted pods, and looking through all pods of a big cluster takes longer.
        let names = Dictionary(
            evicted.joined().map { (self.pod($0).id.name, $0) },
            uniquingKeysWith: { first, _ in first }
        )
        func pod(named id: PodID) -> Int? {
            if let pod = names[id.name], self.pod(pod).id.namespace == id.namespace { return pod }
            return verifier.cluster.place(of: id)
        }
        var fates = WaveEvictions(
            members: Set(members(of: wave)),
            moved: wave.moves.map { pod(named: $0.pod) }
        )
        for (move, pod) in zip(wave.moves, fates.moved) {
            guard let pod, let to = verifier.nodeIndices[move.to] else { continue }
            guard isOpen[pod] else { continue }
            isOpen[pod] = false
            if let from = home[pod], to != from {
                fates.arrivals.append((pod, to))
                fates.origins.append(from)
            } else if self.pod(pod).owner == nil {
                if waivesBare(pod) { fates.ended.append(pod) }
            } else if waivesPlace(pod) || mayWaitForNode(pod) {
                fates.waiting.insert(pod)
            }
        }
        return fates
    }

    /// By pod: whether it is among these. A set would take longer, as a wave may move thousands.
    func marks(_ pods: some Sequence<Int>) -> [Bool] {
        var marks = Array(repeating: false, count: verifier.cluster.pods.count)
        for pod in pods { marks[pod] = true }
        return marks
    }
}
