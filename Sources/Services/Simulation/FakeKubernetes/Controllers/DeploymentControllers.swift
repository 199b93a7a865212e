import ClusterModel

/// The controllers of Deployments and ReplicaSets.
extension FakeKubernetes {
    /// Reconciles a Deployment: scales the ReplicaSet of the current template to the desired size, and older ones to
    /// zero.
    mutating func reconcileDeployment(_ key: ObjectKey) {
        guard let deployment = store[.deployment, key] else { return }
        let uid = deployment["metadata", "uid"]?.string ?? ""
        let replicas = deployment["spec", "replicas"]?.integer ?? 1
        let template = deployment["spec", "template"] ?? [:]
        let hash = Self.templateHash(template)
        let own = ObjectKey(namespace: key.namespace, name: "\(key.name)-\(hash)")
        let current = replicaSet(of: uid, for: template) ?? own
        if store[.replicaSet, current] == nil { makeReplicaSet(current, for: deployment, hash) }
        let isRolling = deployment["spec", "strategy", "type"]?.string != "Recreate"
        let ready = store[.replicaSet, current]?["status", "readyReplicas"]?.integer ?? 0
        for (entry, set) in store.all(.replicaSet) where set.controller?.uid == uid {
            // In a rolling update, an old pod is removed only when a new one is ready.
            let left = isRolling ? min(set["spec", "replicas"]?.integer ?? 0, max(0, replicas - ready)) : 0
            let wanted = entry == current ? replicas : left
            if set["spec", "replicas"]?.integer != wanted {
                update(.replicaSet, entry) { $0["spec", "replicas"] = FakeAPIJSONValue(wanted) }
            }
        }
        let owned = store.all(.replicaSet).filter { $0.object.controller?.uid == uid }.map(\.object)
        updateDeploymentStatus(key, owned, current: store[.replicaSet, current])
    }

    /// Returns the Deployment's ReplicaSet that has this pod template. The name of the ReplicaSet does not matter.
    private func replicaSet(of uid: String, for template: FakeAPIJSONValue) -> ObjectKey? {
        store.all(.replicaSet).first { entry in
            guard entry.object.controller?.uid == uid else { return false }
            var own = entry.object["spec", "template"] ?? [:]
            own["metadata", "labels", "pod-template-hash"] = nil
            return own == template
        }?.key
    }

    private mutating func makeReplicaSet(_ key: ObjectKey, for deployment: FakeAPIJSONValue, _ hash: String) {
        var template = deployment["spec", "template"] ?? [:]
        template["metadata", "labels", "pod-template-hash"] = .string(hash)
        var selector = deployment["spec", "selector"] ?? [:]
        selector["matchLabels", "pod-template-hash"] = .string(hash)
        insert(
            .replicaSet,
            [
                "metadata": [
                    "name": .string(key.name), "namespace": .string(key.namespace),
                    "labels": template["metadata", "labels"] ?? [:],
                    "ownerReferences": [Self.reference(to: deployment, .deployment)],
                ],
                "spec": [
                    "replicas": deployment["spec", "replicas"] ?? 1, "selector": selector, "template": template,
                ],
                "status": ["replicas": 0],
            ]
        )
    }

    private mutating func updateDeploymentStatus(
        _ key: ObjectKey,
        _ owned: [FakeAPIJSONValue],
        current: FakeAPIJSONValue?
    ) {
        func sum(_ field: String) -> Int { owned.reduce(0) { $0 + ($1["status", field]?.integer ?? 0) } }
        let (total, ready, updated) = (
            sum("replicas"), sum("readyReplicas"), current?["status", "replicas"]?.integer ?? 0
        )
        update(.deployment, key) { [now] object in
            let wanted = object["spec", "replicas"]?.integer ?? 1
            object["status", "observedGeneration"] = object["metadata", "generation"]
            object.setCount("replicas", total)
            object.setCount("updatedReplicas", updated)
            object.setCount("readyReplicas", ready)
            object.setCount("availableReplicas", ready)
            object.setCount("unavailableReplicas", max(0, wanted - ready))
            // The default rolling update allows a quarter of the pods to be unavailable.
            let available = ready >= wanted - wanted / 4
            object.setCondition(
                "Available",
                available ? "True" : "False",
                at: now,
                ["reason": available ? "MinimumReplicasAvailable" : "MinimumReplicasUnavailable"]
            )
        }
    }

    /// Reconciles a ReplicaSet or ReplicationController: creates or deletes pods until the desired number is active.
    mutating func reconcileReplicas(_ kind: ResourceKind, _ key: ObjectKey) {
        guard let set = store[kind, key] else { return }
        let owned = pods.owned(by: set["metadata", "uid"]?.string ?? "")
        let active = owned.filter(\.isActive)
        let wanted = set["spec", "replicas"]?.integer ?? 1
        if active.count < wanted {
            for _ in active.count..<wanted { makePod(from: set, kind, name: nil) }
        } else if active.count > wanted {
            let goingFirst = active.sorted { left, right in
                let order = (left.node == nil ? 0 : 1, left.isReady ? 1 : 0)
                let other = (right.node == nil ? 0 : 1, right.isReady ? 1 : 0)
                return order == other ? left.key > right.key : order < other
            }
            for pod in goingFirst.prefix(active.count - wanted) { deletePod(pod.key, grace: nil) }
        }
        let present = pods.owned(by: set["metadata", "uid"]?.string ?? "").filter(\.isActive)
        update(kind, key) { object in
            object["status", "replicas"] = FakeAPIJSONValue(present.count)
            object.setCount("fullyLabeledReplicas", present.count)
            object.setCount("readyReplicas", present.count(where: \.isReady))
            object.setCount("availableReplicas", present.count(where: \.isReady))
            object["status", "observedGeneration"] = object["metadata", "generation"]
        }
    }

    static func reference(to owner: FakeAPIJSONValue, _ kind: ResourceKind) -> FakeAPIJSONValue {
        [
            "apiVersion": .string(kind.group.isEmpty ? "v1" : "\(kind.group)/v1"),
            "kind": .string(kind.rawValue), "name": owner["metadata", "name"] ?? "",
            "uid": owner["metadata", "uid"] ?? "", "controller": true, "blockOwnerDeletion": true,
        ]
    }

    /// Hashes the template with FNV-1a, and encodes the hash in the alphabet of generated names.
    static func templateHash(_ template: FakeAPIJSONValue) -> String {
        var hash: UInt64 = 0xCBF2_9CE4_8422_2325
        for byte in template.bytes { hash = (hash ^ UInt64(byte)) &* 0x100_0000_01B3 }
        var generator = FakeClusterRandomGenerator(seed: hash)
        return generator.nameSuffix(length: 10)
    }
}

extension FakeAPIJSONValue {
    /// Sets a count in the status. Zero is omitted, as in the real API.
    mutating func setCount(_ field: String, _ count: Int) {
        self["status", field] = count == 0 ? nil : FakeAPIJSONValue(count)
    }
}
