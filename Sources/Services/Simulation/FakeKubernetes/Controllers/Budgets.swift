import ClusterModel

/// The disruption controller: counts the pods of a PDB and writes its status.
extension FakeKubernetes {
    mutating func reconcileBudget(_ key: ObjectKey) {
        guard var budget = store[.budget, key] else { return }
        let selected = budgetSelectors[key.namespace]?[key].map { pods.selected(by: $0, in: key.namespace) } ?? []
        switch expectedPodCounts(budget, selected) {
        case .failed(let message):
            budget["status", "disruptionsAllowed"] = 0
            budget.setCondition(
                "DisruptionAllowed",
                "False",
                at: now,
                ["reason": "SyncFailed", "message": .string(message)]
            )
        case .counted(let expected, let desired):
            let disrupted = stillDisrupted(budget, selected)
            let healthy = selected.count { $0.isReady && !$0.isTerminating && disrupted[$0.key.name] == nil }
            budget.setBudgetStatus(healthy: healthy, desired: desired, expected: expected, disrupted, at: now)
        }
        write(.budget, key, budget)
    }

    private enum PDBExpectedPodCounts {
        case counted(expected: Int, desired: Int)
        case failed(String)
    }

    /// Computes `expectedPods` and `desiredHealthy` for the PDB's status, from the replica counts of the pods'
    /// controllers.
    private func expectedPodCounts(_ budget: FakeAPIJSONValue, _ selected: [FakePodState]) -> PDBExpectedPodCounts {
        if let value = budget["spec", "maxUnavailable"].flatMap(CountOrPercent.init(json:)) {
            return scale(of: selected).map { expected in
                .counted(expected: expected, desired: max(0, expected - value.roundedUp(of: expected)))
            }
        }
        guard let value = budget["spec", "minAvailable"].flatMap(CountOrPercent.init(json:)) else {
            return .counted(expected: 0, desired: 0)
        }
        if case .count(let count) = value { return .counted(expected: selected.count, desired: count) }
        return scale(of: selected).map { .counted(expected: $0, desired: value.roundedUp(of: $0)) }
    }

    private enum DesiredReplicasLookupResult {
        case known(Int)
        case unknown(String)

        func map(_ body: (Int) -> PDBExpectedPodCounts) -> PDBExpectedPodCounts {
            switch self {
            case .known(let count): body(count)
            case .unknown(let message): .failed(message)
            }
        }
    }

    /// Sums the desired replicas of the pods' controllers. A pod without a controller adds nothing to the sum.
    private func scale(of selected: [FakePodState]) -> DesiredReplicasLookupResult {
        var replicas: [String: Int] = [:]
        for pod in selected {
            guard var owner = pod.owner, var kind = ResourceKind(rawValue: owner.kind) else { continue }
            var ownerKey = ObjectKey(namespace: pod.key.namespace, name: owner.name)
            if kind == .replicaSet, let above = store[.replicaSet, ownerKey]?.controller, above.kind == "Deployment" {
                (owner, kind) = (above, .deployment)
                ownerKey.name = above.name
            }
            guard kind.hasScale else {
                return .unknown("\(kind.qualifiedPlural) does not implement the scale subresource")
            }
            replicas[owner.uid] = store[kind, ownerKey]?["spec", "replicas"]?.integer ?? 1
        }
        return .known(replicas.values.reduce(0, +))
    }

    /// Returns the entries of `disruptedPods` whose pod is not terminating yet. Entries expire after two minutes.
    private func stillDisrupted(_ budget: FakeAPIJSONValue, _ selected: [FakePodState]) -> [String: String] {
        var kept: [String: String] = [:]
        let limit = Instant(milliseconds: now.milliseconds - 120_000).rfc3339
        for (name, time) in budget["status", "disruptedPods"]?.stringMembers ?? [] {
            let pod = selected.first { $0.key.name == name }
            if let pod, !pod.isTerminating, time > limit { kept[name] = time }
        }
        return kept
    }
}

extension CountOrPercent {
    init?(json: FakeAPIJSONValue) {
        if let count = json.integer { self.init(String(count)) } else { self.init(json.string ?? "") }
    }
}

extension FakeAPIJSONValue {
    fileprivate mutating func setBudgetStatus(
        healthy: Int,
        desired: Int,
        expected: Int,
        _ disrupted: [String: String],
        at time: Instant
    ) {
        let allowed = expected <= 0 ? 0 : max(0, healthy - desired)
        let generation = self["metadata", "generation"] ?? 1
        let conditions = self["status", "conditions"]
        self["status"] = ["observedGeneration": generation]
        if !disrupted.isEmpty { self["status", "disruptedPods"] = FakeAPIJSONValue(disrupted) }
        self["status", "disruptionsAllowed"] = FakeAPIJSONValue(allowed)
        self["status", "currentHealthy"] = FakeAPIJSONValue(healthy)
        self["status", "desiredHealthy"] = FakeAPIJSONValue(desired)
        self["status", "expectedPods"] = FakeAPIJSONValue(expected)
        self["status", "conditions"] = conditions
        setCondition(
            "DisruptionAllowed",
            allowed > 0 ? "True" : "False",
            at: time,
            [
                "observedGeneration": generation, "reason": allowed > 0 ? "SufficientPods" : "InsufficientPods",
                "message": "",
            ]
        )
    }
}
