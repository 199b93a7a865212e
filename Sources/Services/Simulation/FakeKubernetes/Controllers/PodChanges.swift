import ClusterModel

/// Notifies the controllers, the scheduler and the kubelet when a pod changes.
extension FakeKubernetes {
    mutating func podChanged(_ change: FakeStoreChange) {
        let before = pods[change.key]
        if change.verb == .deleted {
            pods.remove(change.key)
            queue.forget(change.key)
            if let before {
                stopTimes[before.uid] = nil
                releaseDevices(of: change.object)
            }
        } else {
            let uid = change.object["metadata", "uid"]?.string
            pods.set(FakePodState(change.key, change.object, rules: before?.uid == uid ? before?.rules : nil))
        }
        let current = pods[change.key]
        wake(change.object.controller, in: change.key.namespace)
        if before?.owner != change.object.controller { wake(before?.owner, in: change.key.namespace) }
        scheduleBudgetReconcile(change.key.namespace, before?.labels, current?.labels)
        wakeScheduler(before: before, current: current)
        wakeKubelet(before: before, current: current)
        if change.verb == .deleted,
            store[.namespace, ObjectKey(name: change.key.namespace)]?["metadata", "deletionTimestamp"] != nil
        {
            reconcile(.namespace, ObjectKey(name: change.key.namespace))
        }
    }

    private mutating func wake(_ owner: OwnerReference?, in namespace: String) {
        guard let owner, let kind = ResourceKind(rawValue: owner.kind) else { return }
        reconcile(kind, ObjectKey(namespace: namespace, name: owner.name))
    }

    /// Schedules a reconcile of the first PDB that selects the changed pod. The real disruption controller also
    /// reconciles only one.
    private mutating func scheduleBudgetReconcile(_ namespace: String, _ before: Labels?, _ current: Labels?) {
        for labels in [before, current].compactMap({ $0 }) {
            let found = budgetSelectors[namespace]?.filter { $0.value.matches(labels) }.keys.min()
            if let found { reconcile(.budget, found) }
        }
    }

    private mutating func wakeScheduler(before: FakePodState?, current: FakePodState?) {
        if let current, current.node == nil, current.isActive, before?.uid != current.uid { enqueue(current.key) }
        let freed =
            before?.node != nil && (current == nil || (current?.isFinished == true && before?.isFinished == false))
        let joined = before?.node == nil && current?.node != nil
        if freed || joined { retryUnschedulable() }
    }

    private mutating func wakeKubelet(before: FakePodState?, current: FakePodState?) {
        guard let current, current.node != nil, !current.isMirror else { return }
        if before?.node == nil, current.phase == .pending, !current.isTerminating {
            scheduleAfter(random.duration(in: options.startDelay), .podStarts(current.key, uid: current.uid))
        }
    }

    /// Starts the deletion of a pod, as a DELETE or an eviction does. A second call can only shorten the grace period.
    ///
    /// - Parameter grace: the grace period in seconds. Nil uses the pod's own.
    mutating func deletePod(_ key: ObjectKey, grace: Int?) {
        guard var pod = store[.pod, key], let facts = pods[key] else { return }
        let own = pod["spec", "terminationGracePeriodSeconds"]?.integer ?? 30
        var seconds = max(0, grace ?? own)
        if facts.isTerminating {
            let current = pod["metadata", "deletionGracePeriodSeconds"]?.integer ?? own
            seconds = min(current, grace ?? current)
            if seconds == current, seconds > 0 { return }
        }
        let hasFinalizers = !(pod["metadata", "finalizers"]?.array ?? []).isEmpty
        if facts.node == nil || facts.isFinished { seconds = 0 }
        if seconds == 0, !hasFinalizers {
            erase(.pod, key)
            return
        }
        if !facts.isTerminating {
            pod["metadata", "generation"] = FakeAPIJSONValue((pod["metadata", "generation"]?.integer ?? 1) + 1)
        }
        pod["metadata", "deletionTimestamp"] = .string((now + .seconds(seconds)).rfc3339)
        pod["metadata", "deletionGracePeriodSeconds"] = FakeAPIJSONValue(seconds)
        write(.pod, key, pod)
        stopContainers(key, grace: seconds)
    }
}
