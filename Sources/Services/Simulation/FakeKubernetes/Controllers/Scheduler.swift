import ClusterModel
import HeapModule

extension FakeKubernetes {
    mutating func enqueue(_ key: ObjectKey) {
        queue.add(key, priority: pods[key]?.rules.pod.priority ?? 0)
        scheduleAfter(random.duration(in: options.schedulerDelay), .schedulePod)
    }

    /// Queues the unschedulable pods again, after a change that might allow them to fit.
    mutating func retryUnschedulable() {
        guard queue.hasUnschedulable else { return }
        queue.requeueUnschedulable()
        scheduleAfter(random.duration(in: options.schedulerDelay), .schedulePod)
    }

    /// Binds the next queued pod to its best node, or marks it Unschedulable with the reasons.
    mutating func schedulePod() {
        guard let key = queue.next() else { return }
        defer {
            if !queue.isEmpty { scheduleAfter(random.duration(in: options.schedulerDelay), .schedulePod) }
        }
        guard let pod = pods[key], pod.node == nil, pod.isActive else { return }
        claimDevices(for: pod)
        let devices = FakeDeviceAllocator(of: key, in: store)
        let volumes = FakeSchedulerVolumeFilter(of: pod, in: store)
        let placement = FakeSchedulerPlugins(of: pod, pods: pods, nodes: nodes, volumes: volumes, devices: devices)
        var obstacles: [String: Int] = [:]
        var best: (name: String, score: Int64)?
        for name in nodes.keys.sorted() {
            guard let facts = nodes[name] else { continue }
            if let obstacle = placement.failureMessage(on: facts.node) {
                obstacles[obstacle, default: 0] += 1
                continue
            }
            let score = placement.score(facts.node)
            if score > best?.score ?? .min { best = (name, score) }
        }
        if let best {
            allocate(devices, on: best.name, to: pod)
            bind(key, to: best.name)
        } else {
            markUnschedulable(key, obstacles)
        }
    }

    private mutating func bind(_ key: ObjectKey, to node: String) {
        update(.pod, key) { [now] pod in
            pod["spec", "nodeName"] = .string(node)
            pod.setCondition("PodScheduled", "True", at: now)
        }
    }

    private mutating func markUnschedulable(_ key: ObjectKey, _ obstacles: [String: Int]) {
        queue.markUnschedulable(key, priority: pods[key]?.rules.pod.priority ?? 0)
        let reasons = obstacles.map { "\($0.value) \($0.key)" }.sorted().joined(separator: ", ")
        let message = "0/\(nodes.count) nodes are available: \(reasons)."
        update(.pod, key) { [now] pod in
            pod.setCondition(
                "PodScheduled",
                "False",
                at: now,
                ["reason": "Unschedulable", "message": .string(message)]
            )
        }
    }
}
