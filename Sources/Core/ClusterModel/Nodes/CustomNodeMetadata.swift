/// What people have given a node: its labels, taints and annotations without those that tell of the machine itself.
///
/// A machine that takes the node's place gets them too.
package struct CustomNodeMetadata: Hashable, Sendable, Codable {
    package var labels: Labels
    package var taints: [Taint]
    package var annotations: Labels

    /// - Parameter names: the node's own name, host name and addresses; what says no more than these is the machine's.
    package init(labels: Labels, taints: [Taint], annotations: Labels = [:], of names: Set<String>) {
        func isGiven(_ entry: Labels.Element, _ keys: SystemNodeKeys) -> Bool {
            !keys.contains(entry.key) && !ExternalMaintenance.isMarkerKey(entry.key) && !names.contains(entry.value)
        }
        self.labels = labels.filter { isGiven($0, .labels) }
        self.taints = taints.filter {
            !SystemNodeKeys.taints.contains($0.key) && !ExternalMaintenance.isMarkerKey($0.key)
        }
        self.annotations = annotations.filter { isGiven($0, .annotations) }
    }

    /// Whether a label tells what a machine is, so that nobody can give it to another one.
    package static func isMachineSpecific(label key: String) -> Bool {
        SystemNodeKeys.labels.contains(key) || SystemNodeKeys.topology.contains(key)
    }

    /// The same without labels of these keys.
    package func without(labels keys: Set<String>) -> CustomNodeMetadata {
        var other = self
        other.labels = labels.filter { !keys.contains($0.key) }
        return other
    }

    /// What of them a node lacks, or has otherwise. Where a machine stands is its own business if anybody has said it.
    package func missing(on node: Node, annotations present: Labels = [:]) -> CustomNodeMetadata {
        var missing = self
        missing.labels = labels.filter { key, value in
            SystemNodeKeys.topology.contains(key) ? node.labels[key] == nil : node.labels[key] != value
        }
        missing.taints = taints.filter { !node.taints.contains($0) }
        missing.annotations = annotations.filter { present[$0.key] != $0.value }
        return missing
    }

    package var isEmpty: Bool { labels.isEmpty && taints.isEmpty && annotations.isEmpty }

    /// One line for each, as `label pool=gpu`.
    package var lines: [String] {
        func pair(_ entry: (key: String, value: String)) -> String {
            entry.value.isEmpty ? entry.key : "\(entry.key)=\(entry.value)"
        }
        return labels.sorted { $0.key < $1.key }.map { "label \(pair($0))" }
            + taints.map { "taint \(pair(($0.key, $0.value))):\($0.effect.rawValue)" }.sorted()
            + annotations.sorted { $0.key < $1.key }.map { "annotation \($0.key)" }
    }
}

extension Node {
    /// What says no more than which machine it is.
    package var names: Set<String> {
        addresses.union([name, labels["kubernetes.io/hostname"], address].compactMap { $0 })
    }

    /// Annotations are no part of the picture.
    package var customMetadata: CustomNodeMetadata { CustomNodeMetadata(labels: labels, taints: taints, of: names) }

    /// The node as it is once it has these, too.
    package func adding(_ metadata: CustomNodeMetadata) -> Node {
        let missing = metadata.missing(on: self)
        var node = self
        node.labels.merge(missing.labels) { $1 }
        node.taints.removeAll { taint in missing.taints.contains { $0.key == taint.key && $0.effect == taint.effect } }
        node.taints += missing.taints
        return node
    }
}

extension Cluster {
    /// Pods of a node that its taints drive off at once, past every budget; what comes back right there is left out.
    package func podsEvictedByTaints(from node: String) -> [Pod] {
        let taints = self.node(node)?.taints.filter { $0.effect == .noExecute } ?? []
        if taints.isEmpty { return [] }
        return pods(on: node).filter { pod in
            pod.isEvictable
                && !taints.allSatisfy { taint in pod.tolerations.contains { $0.tolerates(taint) } }
        }
    }

    /// What another machine gets that takes the place of `node`.
    ///
    /// A volume would follow a label of its own to a machine that cannot reach it.
    package func metadataToCopy(of node: Node) -> CustomNodeMetadata {
        node.customMetadata.without(labels: storageKeys)
    }

    /// The cluster once `heir` has taken the place of `node`; as it is where one of them is not there.
    package func copyingMetadata(from node: String, to replacementNode: String) -> Cluster {
        guard let old = self.node(node), let new = self.node(replacementNode) else { return self }
        let next = new.adding(metadataToCopy(of: old))
        var cluster = self
        cluster.apply(.node(next))
        for pod in daemons(followingFrom: node, to: next) { cluster.apply(.pod(pod)) }
        return cluster
    }

    /// The DaemonSet pods that `node` has and `heir` does not. They start on `heir` when it gets the labels and taints.
    private func daemons(followingFrom node: String, to replacementNode: Node) -> [Pod] {
        var known = Set(pods(on: replacementNode.name).filter { $0.isDaemon && !$0.isFinished }.compactMap(\.workload))
        var followers: [Pod] = []
        for pod in pods(on: node) where pod.isDaemon && !pod.isFinished {
            let next = pod.replacement.daemon(on: replacementNode.name)
            guard PodNodeRequirements(of: next).areMet(by: replacementNode), let workload = next.workload,
                known.insert(workload).inserted
            else { continue }
            followers.append(next)
        }
        return followers
    }
}

extension Pod {
    /// The pod that its DaemonSet makes for another node. The controller names the node in the pod's affinity.
    fileprivate func daemon(on node: String) -> Pod {
        var pod = self
        pod.id.name = "\(id.name)-\(node)"
        pod.uid = "\(uid)-\(node)"
        pod.node = node
        pod.terminating = false
        for term in pod.nodeAffinity.indices {
            for field in pod.nodeAffinity[term].matchFields.indices
            where pod.nodeAffinity[term].matchFields[field].key == "metadata.name" {
                pod.nodeAffinity[term].matchFields[field].values = [node]
            }
        }
        return pod
    }
}
