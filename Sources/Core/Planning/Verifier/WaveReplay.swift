import ClusterModel

extension PlanVerifier {
    /// Where pods stand and what versions run, wave after wave.
    struct WaveReplay {
        let verifier: PlanVerifier
        let waivers: VerifierWaivers
        private let moment: Instant?
        /// By limit: how many pods may be down at once, waivers included.
        let allowed: [Int]
        /// By pod: the node it stands on.
        private(set) var nodeOfPod: [Int?]
        /// By node: the unfinished pods there.
        private(set) var podsOnNode: [[Int]]
        /// By node: what those pods request in all.
        private(set) var used: [Resources]
        /// By node.
        private(set) var versions: [Version?]
        /// By node: the version of its API server; that of its kubelet where nothing tells of another.
        private(set) var servers: [Version?]
        private(set) var maintained: Set<String>
        /// Nodes that have left for good.
        private(set) var gone: Set<Int> = []
        private(set) var hasUpgradedControlPlane = false
        private(set) var previousWave = 0
        private(set) var matchCounts: InterPodAffinity.MatchCounts
        /// By ground: what has been found out of the spreads met so far.
        var eligibleDomainsCache: [Int: PodTopologySpread.EligibleDomains] = [:]

        init(of verifier: PlanVerifier, at moment: Instant?, settled: Set<String> = []) {
            self.verifier = verifier
            self.moment = moment
            let cluster = verifier.cluster
            let waivers = VerifierWaivers(verifier.policy, ownCordons: verifier.ownCordons, at: moment)
            self.waivers = waivers
            allowed = verifier.disruptionsAllowed.limits.map(waivers.allowed)
            nodeOfPod = Array(repeating: nil, count: cluster.pods.count)
            podsOnNode = Array(repeating: [], count: cluster.nodes.count)
            used = Array(repeating: .zero, count: cluster.nodes.count)
            versions = cluster.nodes.map(\.kubeletVersion)
            servers = cluster.nodes.map(cluster.apiVersion)
            maintained = settled
            matchCounts = InterPodAffinity.MatchCounts(verifier.interPodAffinity)
            for pod in cluster.pods.indices where !cluster.pods[pod].isFinished {
                guard let name = cluster.pods[pod].node, let node = verifier.nodeIndices[name] else { continue }
                place(pod, on: node, asking: cluster.totalRequests(of: verifier.currentPods[pod]))
            }
        }

        /// Checks the wave, then carries it out.
        mutating func perform(_ wave: Wave, hasPlacements: Bool = true) -> [PlanViolation] {
            var found =
                nodeViolations(wave) + limitViolations(wave) + controlPlaneViolations(wave) + skewViolations(wave)
            let evicted = evictions(of: wave)
            let moves = classifyMoves(of: wave, evicted: evicted)
            found += evictionViolations(evicted, wave: wave.number) + jobViolations(evicted, wave: wave.number)
            if hasPlacements {
                found += moveViolations(wave, evicted: evicted, moves) + capacityViolations(moves, wave: wave.number)
            }
            found += budgetViolations(evicted, wave: wave)
            if hasPlacements {
                found += waitViolations(wave, moves, evicted: evicted) + detachmentViolations(moves, wave: wave.number)
            }
            apply(moves)
            if hasPlacements { found += placementViolations(wave, moves) }
            finish(wave)
            return found
        }

        /// Who else has the node at this moment.
        func externalMaintenance(on node: Node) -> ExternalMaintenance? {
            verifier.externalMaintenance[node.name].flatMap { $0.isCertain && !$0.isOver(at: moment) ? $0 : nil }
        }

        /// The pod is long past its grace, and nobody has answered for that.
        func isStuck(_ pod: Int) -> Bool {
            guard verifier.cluster.pods[pod].terminating, let moment else { return false }
            return verifier.cluster.terminationDelay(of: self.pod(pod), at: moment) != nil
                && !waivers.covers([.slowShutdown], self.pod(pod).waiverSubjects)
        }

        func node(_ index: Int) -> Node { verifier.cluster.nodes[index] }
        func pod(_ index: Int) -> Pod { verifier.cluster.pods[index] }

        /// The wave's nodes that exist, each once.
        func members(of wave: Wave) -> [Int] {
            var seen: Set<Int> = []
            return wave.nodes.compactMap { verifier.nodeIndices[$0] }.filter { seen.insert($0).inserted }
        }

        /// What a drain evicts, by node of the wave; it leaves alone what a DaemonSet or a file on the node keeps there,
        /// and what ends anyway.
        func evictions(of wave: Wave) -> [[Int]] {
            members(of: wave).map { node in podsOnNode[node].filter { !verifier.needsNoTarget[$0] } }
        }

        /// What an upgrade brings the nodes of the wave to.
        func version(of wave: Wave) -> Version? {
            verifier.request.targetVersion.map { wave.version ?? $0 }
        }

        /// What the pod asks for once it has been made anew.
        func requests(of pod: Int) -> Resources { verifier.cluster.totalRequests(of: verifier.cluster.pods[pod]) }

        private mutating func place(_ pod: Int, on node: Int, asking demand: Resources) {
            nodeOfPod[pod] = node
            podsOnNode[node].append(pod)
            used[node] += demand
            matchCounts.add(1, pod, on: node, of: verifier.interPodAffinity)
        }

        /// Brings every moved pod to its target and takes away those that nobody makes again.
        private mutating func apply(_ moves: WaveEvictions) {
            for pod in moves.arrivals.map(\.pod) + moves.ended {
                if let from = nodeOfPod[pod] { matchCounts.add(-1, pod, on: from, of: verifier.interPodAffinity) }
                nodeOfPod[pod] = nil
            }
            for arrival in moves.arrivals { place(arrival.pod, on: arrival.node, asking: requests(of: arrival.pod)) }
        }

        /// Lets terminating pods of the wave's nodes end, and raises the versions.
        private mutating func finish(_ wave: Wave) {
            for node in members(of: wave) {
                for pod in podsOnNode[node] where nodeOfPod[pod] == node && verifier.cluster.pods[pod].terminating {
                    matchCounts.add(-1, pod, on: node, of: verifier.interPodAffinity)
                    nodeOfPod[pod] = nil
                }
                podsOnNode[node] = podsOnNode[node].filter { nodeOfPod[$0] == node }
                used[node] = podsOnNode[node].reduce(.zero) { $0 + requests(of: $1) }
                versions[node] = version(of: wave) ?? versions[node]
                servers[node] = version(of: wave) ?? servers[node]
                hasUpgradedControlPlane = hasUpgradedControlPlane || servesAPI(node)
                if !verifier.request.returnsNodes { gone.insert(node) }
            }
            maintained.formUnion(wave.nodes)
            previousWave = wave.number
        }
    }
}
