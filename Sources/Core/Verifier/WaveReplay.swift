import ClusterModel
import PlanModel

extension PlanVerifier {
    /// The verifier's state while it replays the waves: the node of each pod, and the version of each node.
    struct WaveReplay {
        let verifier: PlanVerifier
        let waivers: UnexpiredPolicyWaivers
        private let moment: Instant?
        /// For each disruption limit, such as a PDB: the evictions that it allows at once. At least one if the user has
        /// overridden the limit.
        let allowedEvictions: [Int]
        /// The node of each pod. Nil if the pod has none.
        private(set) var nodeOfPod: [Int?]
        /// The unfinished pods on each node.
        private(set) var podsOnNode: [[Int]]
        /// The total requests of the pods on each node.
        private(set) var requestsOnNode: [ResourceAmounts]
        /// Indexed by node.
        private(set) var kubeletVersions: [Version?]
        /// For each node: the version of its API server. If that version is unknown, the kubelet's version is used.
        private(set) var serverVersionOfNode: [Version?]
        private(set) var maintained: Set<String>
        private(set) var removedNodes: Set<Int> = []
        private(set) var hasUpgradedControlPlane = false
        private(set) var previousWave = 0
        private(set) var matchCounts: InterPodAffinity.MatchCounts
        /// True in a trial for pods that all wait for their nodes. They are down together, however many rounds that takes.
        var arePodsDownTogether = false
        /// A cache of the nodes and domains that topology spread constraints include. The key is the index of a
        /// constraint's `NodeInclusionPolicies`.
        var eligibleDomainsCache: [Int: PodTopologySpread.EligibleDomains] = [:]

        init(of verifier: PlanVerifier, at moment: Instant?, settled: Set<String> = []) {
            self.verifier = verifier
            self.moment = moment
            let cluster = verifier.cluster
            let waivers = UnexpiredPolicyWaivers(verifier.policy, ownCordons: verifier.ownCordons, at: moment)
            self.waivers = waivers
            allowedEvictions = verifier.disruptionsAllowed.limits.map { waivers.allowed(by: $0, in: cluster) }
            nodeOfPod = Array(repeating: nil, count: cluster.pods.count)
            podsOnNode = Array(repeating: [], count: cluster.nodes.count)
            requestsOnNode = Array(repeating: .zero, count: cluster.nodes.count)
            kubeletVersions = cluster.nodes.map(\.kubeletVersion)
            serverVersionOfNode = cluster.nodes.map(cluster.apiVersion)
            maintained = settled
            matchCounts = InterPodAffinity.MatchCounts(verifier.interPodAffinity)
            for pod in cluster.pods.indices where !cluster.pods[pod].isFinished {
                guard let name = cluster.pods[pod].node, let node = verifier.nodeIndices[name] else { continue }
                place(pod, on: node, asking: cluster.totalRequests(of: verifier.currentPods[pod]))
            }
        }

        /// Returns the wave's violations, and then applies the wave to the simulated cluster.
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

        /// The maintenance that another user or tool is doing on the node now. Nil if that maintenance is already over,
        /// or if Evenkeel only suspects it.
        func externalMaintenance(on node: Node) -> NodeMaintenanceByOthers? {
            verifier.externalMaintenance[node.name].flatMap { $0.isCertain && !$0.isOver(at: moment) ? $0 : nil }
        }

        /// Whether the pod is stuck in Terminating, and the user has not accepted that.
        func isStuck(_ pod: Int) -> Bool {
            guard verifier.cluster.pods[pod].terminating, let moment else { return false }
            return verifier.cluster.terminationDelay(of: self.pod(pod), at: moment) != nil
                && !waivers.covers([.slowShutdown], self.pod(pod).waiverSubjects)
        }

        func node(_ index: Int) -> Node { verifier.cluster.nodes[index] }
        func pod(_ index: Int) -> Pod { verifier.cluster.pods[index] }

        /// The indices of the wave's nodes. Leaves out nodes that do not exist, and names that the wave lists a second
        /// time.
        func members(of wave: Wave) -> [Int] {
            var seen: Set<Int> = []
            return wave.nodes.compactMap { verifier.nodeIndices[$0] }.filter { seen.insert($0).inserted }
        }

        /// The pods that the wave evicts, grouped by node. Excludes terminating pods, and pods that a drain leaves on
        /// the node, such as DaemonSet pods.
        func evictions(of wave: Wave) -> [[Int]] {
            members(of: wave).map { node in podsOnNode[node].filter { !verifier.needsNoTarget[$0] } }
        }

        /// The version to which the wave upgrades its nodes. Nil if the plan is not an upgrade.
        func version(of wave: Wave) -> Version? {
            verifier.request.targetVersion.map { wave.version ?? $0 }
        }

        /// The requests of the pod's replacement.
        func requests(of pod: Int) -> ResourceAmounts { verifier.cluster.totalRequests(of: verifier.cluster.pods[pod]) }

        private mutating func place(_ pod: Int, on node: Int, asking demand: ResourceAmounts) {
            nodeOfPod[pod] = node
            podsOnNode[node].append(pod)
            requestsOnNode[node] += demand
            matchCounts.add(1, pod, on: node, of: verifier.interPodAffinity)
        }

        /// Moves each pod to its target, and removes the pods that are not recreated.
        private mutating func apply(_ moves: WaveEvictions) {
            for pod in moves.arrivals.map(\.pod) + moves.notRecreated {
                if let from = nodeOfPod[pod] { matchCounts.add(-1, pod, on: from, of: verifier.interPodAffinity) }
                nodeOfPod[pod] = nil
            }
            for arrival in moves.arrivals { place(arrival.pod, on: arrival.node, asking: requests(of: arrival.pod)) }
        }

        /// Removes the terminating pods from the wave's nodes, and updates the versions of those nodes.
        private mutating func finish(_ wave: Wave) {
            for node in members(of: wave) {
                for pod in podsOnNode[node] where nodeOfPod[pod] == node && verifier.cluster.pods[pod].terminating {
                    matchCounts.add(-1, pod, on: node, of: verifier.interPodAffinity)
                    nodeOfPod[pod] = nil
                }
                podsOnNode[node] = podsOnNode[node].filter { nodeOfPod[$0] == node }
                requestsOnNode[node] = podsOnNode[node].reduce(.zero) { $0 + requests(of: $1) }
                kubeletVersions[node] = version(of: wave) ?? kubeletVersions[node]
                serverVersionOfNode[node] = version(of: wave) ?? serverVersionOfNode[node]
                hasUpgradedControlPlane = hasUpgradedControlPlane || servesAPI(node)
                if !verifier.request.returnsNodes { removedNodes.insert(node) }
            }
            maintained.formUnion(wave.nodes)
            previousWave = wave.number
        }
    }
}
