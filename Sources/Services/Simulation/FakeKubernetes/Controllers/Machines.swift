import ClusterModel

/// Injects upgrades, reboots and failures into the machines behind the nodes.
extension FakeKubernetes {
    /// Makes the kubelet report another version, as after an upgrade (`v1.36.2`).
    package mutating func setKubeletVersion(node name: String, version: String) {
        update(.node, ObjectKey(name: name)) { $0["status", "nodeInfo", "kubeletVersion"] = .string(version) }
    }

    /// Makes the kubelet report Ready or NotReady. The node's pods keep their state.
    package mutating func setReady(node name: String, _ ready: Bool) {
        report(name, ready: ready ? "True" : "False")
    }

    /// Breaks or repairs the node's network plugin. The node stays Ready, and its running pods keep running.
    package mutating func setPodNetwork(node name: String, works: Bool) {
        hosts[name, default: FakeMachineState()].hasBrokenNetwork = !works
        guard works else { return }
        for start in hosts[name]?.blockedStarts ?? [] { scheduleAfter(.zero, start) }
        hosts[name]?.blockedStarts = []
    }

    /// Takes the machine down for `duration`. Meanwhile, the node and its pods are not ready. Afterwards, the node has
    /// a new boot ID and all containers have restarted.
    package mutating func reboot(node name: String, duration: Duration) {
        guard let outageCount = takeHostDown(name) else { return }
        report(name, ready: "False")
        markPodsNotReady(on: name)
        scheduleAfter(duration, .hostReturns(name, boot: outageCount))
    }

    /// Disconnects a machine from the network, or reconnects it. A disconnected node becomes Unknown after
    /// ``FakeKubernetesOptions/nodeMonitorGracePeriod``.
    package mutating func setReachable(node name: String, _ reachable: Bool) {
        if reachable {
            guard hosts[name]?.isDown == true else { return }
            report(name, ready: "True")
            bringHostUp(name, restarted: false)
        } else if let outageCount = takeHostDown(name) {
            scheduleAfter(options.nodeMonitorGracePeriod, .hostHeartbeatExpires(name, boot: outageCount))
        }
    }

    /// Reboots the machine so fast that the control plane does not notice.
    ///
    /// The node stays Ready with its old boot ID, until the kubelet reports again or `nodeMonitorGracePeriod` ends. If
    /// `kubeletDelay` is nil, the kubelet never starts.
    package mutating func rebootUnnoticed(
        node name: String,
        kubeletAfter kubeletDelay: Duration?,
        bootID: String? = nil
    ) {
        guard let outageCount = takeHostDown(name) else { return }
        hosts[name]?.nextBootID = bootID
        scheduleAfter(options.nodeMonitorGracePeriod, .hostHeartbeatExpires(name, boot: outageCount))
        if let kubeletDelay { scheduleAfter(kubeletDelay, .hostReturns(name, boot: outageCount)) }
    }

    /// Updates the heartbeat of every running kubelet, once per ``FakeKubernetesOptions/heartbeatInterval``. No
    /// controller reacts to this write.
    mutating func sendHeartbeats() {
        guard now >= nextHeartbeat else { return }
        nextHeartbeat = now + options.heartbeatInterval
        for (key, var node) in store.all(.node) where hosts[key.name]?.isDown != true {
            node.setHeartbeat(now)
            _ = store.put(.node, key, node)
        }
    }

    private mutating func takeHostDown(_ name: String) -> Int? {
        guard nodes[name] != nil else { return nil }
        hosts[name, default: FakeMachineState()].isDown = true
        hosts[name]?.outageCount += 1
        return hosts[name]?.outageCount
    }

    private func isStillDown(_ name: String, _ outageCount: Int) -> Bool {
        hosts[name].map { $0.isDown && $0.outageCount == outageCount } ?? false
    }

    mutating func hostHeartbeatExpires(_ name: String, boot: Int) {
        guard isStillDown(name, boot) else { return }
        update(.node, ObjectKey(name: name)) { [now] node in
            for type in ["MemoryPressure", "DiskPressure", "PIDPressure", "Ready"] {
                node.setCondition(
                    type,
                    "Unknown",
                    at: now,
                    ["reason": "NodeStatusUnknown", "message": "Kubelet stopped posting node status."]
                )
            }
        }
        markPodsNotReady(on: name)
    }

    mutating func hostReturns(_ name: String, boot: Int) {
        guard isStillDown(name, boot) else { return }
        let drawn = random.uuid()
        let bootID = hosts[name]?.nextBootID ?? drawn
        hosts[name]?.nextBootID = nil
        update(.node, ObjectKey(name: name)) { $0["status", "nodeInfo", "bootID"] = .string(bootID) }
        report(name, ready: "True")
        bringHostUp(name, restarted: true)
    }

    private mutating func bringHostUp(_ name: String, restarted: Bool) {
        let waiting = hosts[name]?.deferredEvents ?? []
        hosts[name]?.isDown = false
        hosts[name]?.deferredEvents = []
        for event in waiting { scheduleAfter(.milliseconds(500), event) }
        for key in pods.keys(on: name) {
            guard let pod = pods[key], pod.phase == .running, !pod.isMirror || restarted else { continue }
            if restarted {
                update(.pod, key) { [now] in $0.setContainers(running: now, ready: false, restarted: true) }
            }
            if pod.isActive {
                scheduleAfter(random.duration(in: options.readyDelay), .podBecomesReady(key, uid: pod.uid))
            }
        }
    }

    private mutating func markPodsNotReady(on name: String) {
        for key in pods.keys(on: name) where pods[key]?.isReady == true {
            update(.pod, key) { [now] in $0.setCondition("Ready", "False", at: now) }
        }
    }

    private mutating func report(_ name: String, ready: String) {
        update(.node, ObjectKey(name: name)) { [now] node in
            for (type, reason) in [
                ("MemoryPressure", "KubeletHasSufficientMemory"), ("DiskPressure", "KubeletHasNoDiskPressure"),
                ("PIDPressure", "KubeletHasSufficientPID"),
            ] {
                node.setCondition(type, "False", at: now, ["reason": .string(reason)])
            }
            let details: FakeAPIJSONValue =
                ready == "True"
                ? ["reason": "KubeletReady", "message": "kubelet is posting ready status"]
                : ["reason": "KubeletNotReady", "message": "container runtime network not ready"]
            node.setCondition("Ready", ready, at: now, details)
            node.setHeartbeat(now)
        }
    }
}

extension FakeAPIJSONValue {
    /// Sets the heartbeat time of the node conditions that the kubelet owns.
    mutating func setHeartbeat(_ time: Instant) {
        let own = ["MemoryPressure", "DiskPressure", "PIDPressure", "Ready"]
        let conditions = (self["status", "conditions"]?.array ?? []).map { condition in
            guard own.contains(condition["type"]?.string ?? "") else { return condition }
            var condition = condition
            condition["lastHeartbeatTime"] = .string(time.rfc3339)
            return condition
        }
        self["status", "conditions"] = .array(conditions)
    }
}
