/// A service whose pods no drain moves: each goes down with its own node, and comes back with it.
package struct NodeBoundService: Hashable, Sendable {
    /// `DaemonSet ingress/nginx`, the name that static pods share, or `Longhorn's storage`.
    package var name: String
    package var nodes: Set<String>
    /// How many of these nodes may be out at once; at least one.
    package var maxUnavailable: Int
    /// One of its pods.
    package var pod: Pod

    /// Nil for static pods, which belong to their nodes.
    package var workload: WorkloadID? { pod.isMirror ? nil : pod.workload }
}

extension Cluster {
    /// DaemonSets and static pods on some nodes only, such as an ingress or a load balancer; and ``longhorn``.
    ///
    /// Those on more than half of the nodes are helpers of the nodes themselves, unless they are a way into the cluster. So are
    /// DaemonSets that no client reaches through their nodes, unless a budget covers them.
    package var nodeBoundServices: [NodeBoundService] { allNodeBoundServices.filter { $0.nodes.count > 1 } }

    /// The same on one node alone: people miss them as long as its machine is down.
    package var singleNodeServices: [NodeBoundService] {
        let singleNode = allNodeBoundServices.filter {
            $0.nodes.count == 1 && ($0.pod.isMirror || receivesExternalTraffic($0.pod))
        }
        guard singleNode.contains(where: \.pod.isMirror) else { return singleNode }
        // Of a control plane of one node all is said by that. On the only worker, a static pod is mostly its way to the API.
        let controlPlane = controlPlane
        let workers = Set(nodes.map(\.name).filter { !controlPlane.contains($0) })
        return singleNode.filter { !$0.pod.isMirror || $0.nodes.isStrictSubset(of: workers) }
    }

    var allNodeBoundServices: [NodeBoundService] {
        cachedNodeBoundServices ?? findNodeBoundServices() + [longhorn].compactMap(\.self)
    }

    private func findNodeBoundServices() -> [NodeBoundService] {
        var members: [String: [Int]] = [:]
        for row in templateRanges {
            let first = pods[row.lowerBound]
            guard first.isDaemon || first.isMirror else { continue }
            let running = row.filter { !pods[$0].isFinished && pods[$0].node != nil }
            if first.isDaemon {
                if let workload = first.workload, !running.isEmpty { members["\(workload)", default: []] += running }
            } else {
                for index in running {
                    if let name = pods[index].staticName { members[name, default: []].append(index) }
                }
            }
        }
        return members.sorted { $0.key < $1.key }.compactMap { name, members in
            let nodes = Set(members.compactMap { pods[$0].node })
            guard isMoreThanNodeAgent(nodes, with: pods[members[0]]), let allowed = maxUnavailable(of: members) else {
                return nil
            }
            let limit = max(1, min(allowed, nodes.count - 1))
            return NodeBoundService(name: name, nodes: nodes, maxUnavailable: limit, pod: pods[members[0]])
        }
    }

    /// Whether a service on these nodes is more than a helper of each node.
    private func isMoreThanNodeAgent(_ nodeNames: Set<String>, with pod: Pod) -> Bool {
        nodeNames.count * 2 <= nodes.count
            || receivesExternalTraffic(pod) && nodeNames.count < nodes.count { !$0.isVirtual }
    }

    /// People come into the cluster through such a DaemonSet. Helpers of the nodes, such as exporters of metrics, bind high
    /// ports.
    private func receivesExternalTraffic(_ pod: Pod) -> Bool {
        guard pod.isDaemon else { return false }
        return pod.hostPorts.contains { $0.port < 1024 } || pod.workload.map(exposedDaemonSets.contains) == true
    }

    /// How many of these pods may be down at once; nil means any number. Their budget decides, although a drain never evicts them.
    /// Without a budget, more than half of them stay up: they may share the work, or need a majority.
    private func maxUnavailable(of members: [Int]) -> Int? {
        let first = pods[members[0]]
        let count = ReplicaCount(desired: members.count, healthy: members.count { pods[$0].isHealthy })
        let allowed = budgets(of: first).map { count.spare(under: $0.rule) }
        if let lowest = allowed.min() { return lowest }
        let isReached =
            first.isMirror || !first.hostPorts.isEmpty || first.usesHostNetworkOnSelectedNodes
            || receivesExternalTraffic(first)
            || first.workload.map { servedDaemonSets.contains($0) && !$0.isNodeAgent } ?? false
        return isReached ? (members.count - 1) / 2 : nil
    }
}

extension Pod {
    /// It is in the network of nodes that somebody has chosen for it, as keepalived is, which states no port. Helpers are on
    /// all nodes of their system.
    fileprivate var usesHostNetworkOnSelectedNodes: Bool {
        isInHostNetwork
            && nodeSelector.keys.contains { !$0.hasSuffix("kubernetes.io/os") && !$0.hasSuffix("kubernetes.io/arch") }
    }

    /// Of a static pod: the same on all nodes; nil for one that is on no node.
    fileprivate var staticName: String? {
        guard let node else { return nil }
        let end = "-\(node)"
        return id.name.hasSuffix(end) ? "static pod \(id.namespace)/\(id.name.dropLast(end.count))" : nil
    }
}
