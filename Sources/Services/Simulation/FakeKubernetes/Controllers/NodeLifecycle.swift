import ClusterModel

/// The node lifecycle controllers, which set taints and evict pods from tainted nodes.
extension FakeKubernetes {
    static let notReadyKey = "node.kubernetes.io/not-ready"
    static let unreachableKey = "node.kubernetes.io/unreachable"
    static let outOfServiceKey = "node.kubernetes.io/out-of-service"

    mutating func nodeChanged(_ change: FakeStoreChange) {
        let name = change.key.name
        if change.verb == .deleted {
            nodes[name] = nil
            for key in pods.keys(on: name) { erase(.pod, key) }
        } else {
            nodes[name] = FakeNodeState(change.key, change.object)
            if change.previous?.condition("Ready") != change.object.condition("Ready") { readinessSince[name] = now }
            scheduleAfter(random.duration(in: options.taintDelay), .taintNode(name))
            scheduleAfter(.zero, .evictUntoleratingPods(node: name))
            forceDeleteTerminatingPods(node: name)
        }
        let relevant = ["spec", "metadata"].contains { change.previous?[$0] != change.object[$0] }
        guard relevant else { return }
        if !hasSameTaintsAndLabels(change) {
            for key in store.keys(.daemonSet) { reconcile(.daemonSet, key) }
        }
        retryUnschedulable()
    }

    private func hasSameTaintsAndLabels(_ change: FakeStoreChange) -> Bool {
        guard let previous = change.previous, change.verb != .deleted else { return false }
        return previous["spec", "taints"] == change.object["spec", "taints"]
            && previous["metadata", "labels"] == change.object["metadata", "labels"]
    }

    /// Updates the taints that follow from the node's state, such as not-ready. As in a real cluster, this is a
    /// separate, later write.
    mutating func updateTaints(node name: String) {
        let key = ObjectKey(name: name)
        guard var object = store[.node, key], let facts = nodes[name] else { return }
        let readiness = object.condition("Ready") ?? "Unknown"
        let age = now.since(readinessSince[name] ?? now)
        var wanted: [Taint] = []
        if facts.node.unschedulable { wanted.append(Taint(key: Taint.unschedulableKey, effect: .noSchedule)) }
        if readiness != "True" {
            let cause = readiness == "Unknown" ? Self.unreachableKey : Self.notReadyKey
            wanted.append(Taint(key: cause, effect: .noSchedule))
            let needsNoExecute = readiness == "Unknown" || age >= .seconds(5)
            if needsNoExecute { wanted.append(Taint(key: cause, effect: .noExecute)) }
            if !needsNoExecute { scheduleAfter(.seconds(5) - age, .taintNode(name)) }
        }
        let own = [Taint.unschedulableKey, Self.notReadyKey, Self.unreachableKey]
        var taints = (object["spec", "taints"]?.array ?? []).filter { json in
            guard let taint = Taint(json: json), own.contains(taint.key) else { return true }
            return wanted.contains(taint)
        }
        let present = taints.compactMap(Taint.init(json:))
        for taint in wanted where !present.contains(taint) {
            taints.append([
                "key": .string(taint.key), "effect": .string(taint.effect.rawValue), "timeAdded": .string(now.rfc3339),
            ])
        }
        object["spec", "taints"] = taints.isEmpty ? nil : .array(taints)
        write(.node, key, object)
    }

    /// Force-deletes the terminating pods of a NotReady node with the out-of-service taint, as Kubernetes does since
    /// 1.26.
    mutating func forceDeleteTerminatingPods(node name: String) {
        guard options.serverVersion >= Version(major: 1, minor: 26), let facts = nodes[name],
            facts.node.taints.contains(where: { $0.key == Self.outOfServiceKey }),
            store[.node, ObjectKey(name: name)]?.condition("Ready") != "True"
        else { return }
        for key in pods.keys(on: name) where pods[key]?.isTerminating == true {
            if (store[.pod, key]?["metadata", "finalizers"]?.array ?? []).isEmpty { erase(.pod, key) }
        }
    }

    /// Deletes pods that do not tolerate the node's NoExecute taints, each when its toleration ends.
    mutating func evictUntoleratingPods(node name: String) {
        guard let facts = nodes[name] else { return }
        let noExecuteTaints = facts.node.taints.filter { $0.effect == .noExecute }
        guard !noExecuteTaints.isEmpty else {
            taintedSince[name] = nil
            return
        }
        let since = taintedSince[name] ?? now
        taintedSince[name] = since
        for key in pods.keys(on: name) {
            guard let pod = pods[key], pod.isActive, !pod.isMirror else { continue }
            guard let stay = noExecuteTaints.compactMap({ pod.rules.tolerationTime(for: $0) }).min() else { continue }
            if now >= since + stay {
                deletePod(key, grace: nil)
                forceDeleteTerminatingPods(node: name)
            } else {
                eventQueue.add(.evictUntoleratingPods(node: name), at: since + stay)
            }
        }
    }
}
