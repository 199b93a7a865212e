/// The labels, taints and annotations that users have set on a node. Entries that describe the machine itself, such as
/// its host name, are left out.
///
/// When a node is replaced, Evenkeel copies this metadata to the new node.
package struct UserDefinedNodeMetadata: Hashable, Sendable, Codable {
    package var labels: Labels
    package var taints: [Taint]
    package var annotations: Labels

    /// Keeps only the labels, taints and annotations that users have set.
    ///
    /// - Parameter names: The node's name and addresses. Entries with such a value are dropped, because they fit only
    ///   this machine.
    package init(labels: Labels, taints: [Taint], annotations: Labels = [:], of names: Set<String>) {
        func isCustom(_ entry: Labels.Element, _ keys: AutomaticallySetNodeMetadataKeys) -> Bool {
            !keys.contains(entry.key) && !NodeMaintenanceByOthers.isMarkerKey(entry.key) && !names.contains(entry.value)
        }
        self.labels = labels.filter { isCustom($0, .labels) }
        self.taints = taints.filter {
            !AutomaticallySetNodeMetadataKeys.taints.contains($0.key) && !NodeMaintenanceByOthers.isMarkerKey($0.key)
        }
        self.annotations = annotations.filter { isCustom($0, .annotations) }
    }

    /// Whether a label describes the machine itself, so that it cannot be copied to another node.
    package static func isMachineSpecific(label key: String) -> Bool {
        AutomaticallySetNodeMetadataKeys.labels.contains(key) || AutomaticallySetNodeMetadataKeys.topology.contains(key)
    }

    /// A copy without the labels that have these keys.
    package func without(labels keys: Set<String>) -> UserDefinedNodeMetadata {
        var other = self
        other.labels = labels.filter { !keys.contains($0.key) }
        return other
    }

    /// Returns the labels, taints and annotations that must still be copied to `node`. The node's own zone and region
    /// labels are never overwritten.
    package func missing(on node: Node, annotations present: Labels = [:]) -> UserDefinedNodeMetadata {
        var missing = self
        missing.labels = labels.filter { key, value in
            AutomaticallySetNodeMetadataKeys.topology.contains(key)
                ? node.labels[key] == nil : node.labels[key] != value
        }
        missing.taints = taints.filter { !node.taints.contains($0) }
        missing.annotations = annotations.filter { present[$0.key] != $0.value }
        return missing
    }

    package var isEmpty: Bool { labels.isEmpty && taints.isEmpty && annotations.isEmpty }

    /// One line for each entry, such as `label pool=gpu`.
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
    /// The name, host name and addresses that identify the machine.
    package var namesAndAddresses: Set<String> {
        addresses.union([name, labels["kubernetes.io/hostname"], address].compactMap { $0 })
    }

    /// The labels and taints that users have set on the node. Annotations are not included, because a snapshot does not
    /// contain them.
    package var customMetadata: UserDefinedNodeMetadata {
        UserDefinedNodeMetadata(labels: labels, taints: taints, of: namesAndAddresses)
    }

    /// A copy of the node with these labels and taints added.
    package func adding(_ metadata: UserDefinedNodeMetadata) -> Node {
        let missing = metadata.missing(on: self)
        var node = self
        node.labels.merge(missing.labels) { $1 }
        node.taints.removeAll { taint in missing.taints.contains { $0.key == taint.key && $0.effect == taint.effect } }
        node.taints += missing.taints
        return node
    }
}

extension Cluster {
    /// The evictable pods on the node that do not tolerate its `NoExecute` taints. Kubernetes deletes them at once,
    /// ignoring PDBs.
    package func podsEvictedByTaints(from node: String) -> [Pod] {
        let taints = self.node(node)?.taints.filter { $0.effect == .noExecute } ?? []
        if taints.isEmpty { return [] }
        return pods(on: node).filter { pod in
            pod.isEvictable
                && !taints.allSatisfy { taint in pod.tolerations.contains { $0.tolerates(taint) } }
        }
    }

    /// The labels and taints to copy from `node` to the node that replaces it.
    ///
    /// The topology labels of storage drivers are not copied. They would tell the scheduler that the new node can reach
    /// the old node's volumes, which might be false.
    package func metadataToCopy(of node: Node) -> UserDefinedNodeMetadata {
        node.customMetadata.without(labels: storageTopologyKeys)
    }

    /// The cluster after the metadata of `node` was copied to its replacement node. Unchanged if either node is
    /// missing.
    package func copyingMetadata(from node: String, to replacementNode: String) -> Cluster {
        guard let old = self.node(node), let new = self.node(replacementNode) else { return self }
        let next = new.adding(metadataToCopy(of: old))
        var cluster = self
        cluster.apply(.node(next))
        for pod in expectedDaemonSetPods(from: node, on: next) { cluster.apply(.pod(pod)) }
        return cluster
    }

    /// The DaemonSet pods that will start on the replacement node, once it has the labels and taints of `node`.
    private func expectedDaemonSetPods(from node: String, on replacementNode: Node) -> [Pod] {
        var known = Set(pods(on: replacementNode.name).filter { $0.isDaemon && !$0.isFinished }.compactMap(\.workload))
        var followers: [Pod] = []
        for pod in pods(on: node) where pod.isDaemon && !pod.isFinished {
            let next = pod.replacement.daemonSetPod(on: replacementNode.name)
            guard SchedulingRequirements(of: next).areMet(by: replacementNode), let workload = next.workload,
                known.insert(workload).inserted
            else { continue }
            followers.append(next)
        }
        return followers
    }
}

extension Pod {
    /// The pod that this pod's DaemonSet would create on another node. The DaemonSet controller puts that node's name
    /// into the pod's node affinity.
    fileprivate func daemonSetPod(on node: String) -> Pod {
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
