import ClusterModel

/// Converts the API's JSON to values of the cluster model.
extension LabelSelector {
    /// Returns nil if the JSON has no selector. A missing selector selects nothing.
    init?(json: FakeAPIJSONValue?) {
        guard let json, json.object != nil else { return nil }
        self.init(
            matchLabels: Dictionary(json["matchLabels"]?.stringMembers.map { ($0.key, $0.value) } ?? []) { $1 },
            matchExpressions: (json["matchExpressions"]?.array ?? []).compactMap(Requirement.init(json:))
        )
    }
}

extension LabelSelector.Requirement {
    init?(json: FakeAPIJSONValue) {
        guard let key = json["key"]?.string, let kind = json["operator"]?.string.flatMap(Operator.init) else {
            return nil
        }
        self.init(key: key, operator: kind, values: (json["values"]?.array ?? []).compactMap(\.string))
    }
}

extension NodeSelectorTerm {
    init(json: FakeAPIJSONValue) {
        self.init(
            matchExpressions: (json["matchExpressions"]?.array ?? []).compactMap(LabelSelector.Requirement.init(json:)),
            matchFields: (json["matchFields"]?.array ?? []).compactMap(LabelSelector.Requirement.init(json:))
        )
    }
}

extension Taint {
    init?(json: FakeAPIJSONValue) {
        guard let key = json["key"]?.string, let effect = json["effect"]?.string.flatMap(Effect.init) else {
            return nil
        }
        self.init(key: key, value: json["value"]?.string ?? "", effect: effect)
    }
}

extension Toleration {
    init(json: FakeAPIJSONValue) {
        let key = json["key"]?.string
        self.init(
            key: key == "" ? nil : key,
            exists: json["operator"]?.string == "Exists",
            value: json["value"]?.string ?? "",
            effect: json["effect"]?.string.flatMap(Taint.Effect.init)
        )
    }
}

extension ResourceAmounts {
    /// Parses a resource list (`requests`, `allocatable`). Invalid quantities count as zero.
    init(json: FakeAPIJSONValue?) {
        self.init()
        for (name, value) in json?.object?.members ?? [] {
            _ = set(name, quantity: value.string ?? value.integer.map(String.init) ?? "0")
        }
    }

    /// Computes a pod's requests as the scheduler does: the sum of its containers and sidecars, unless an init
    /// container needs more.
    init(podSpec spec: FakeAPIJSONValue) {
        var total = ResourceAmounts()
        for container in spec["containers"]?.array ?? [] {
            total += ResourceAmounts(json: container["resources", "requests"])
        }
        var sidecars = ResourceAmounts()
        var starting = ResourceAmounts()
        for container in spec["initContainers"]?.array ?? [] {
            let request = ResourceAmounts(json: container["resources", "requests"])
            if container["restartPolicy"]?.string == "Always" {
                sidecars += request
            } else {
                starting = starting.maximum(sidecars + request)
            }
        }
        self = (total + sidecars).maximum(starting) + ResourceAmounts(json: spec["overhead"])
        pods = 1
    }
}

extension FakeAPIJSONValue {
    /// Returns the status of the condition with this type, such as "True". Nil if there is no such condition.
    func condition(_ type: String) -> String? {
        self["status", "conditions"]?.array?.first { $0["type"]?.string == type }?["status"]?.string
    }

    /// Sets a status condition. `lastTransitionTime` changes only if the status changes. `lastHeartbeatTime` changes
    /// only if `details` contains it.
    mutating func setCondition(_ type: String, _ status: String, at time: Instant, _ details: FakeAPIJSONValue = [:]) {
        var conditions = self["status", "conditions"]?.array ?? []
        let index = conditions.firstIndex { $0["type"]?.string == type }
        let old = index.map { conditions[$0] }
        var condition: FakeAPIJSONValue = ["type": .string(type), "status": .string(status)]
        for member in details.object?.members ?? [] { condition[member.key] = member.value }
        let kept = old?["status"]?.string == status ? old?["lastTransitionTime"] : nil
        condition["lastTransitionTime"] = kept ?? .string(time.rfc3339)
        condition["lastHeartbeatTime"] = condition["lastHeartbeatTime"] ?? old?["lastHeartbeatTime"]
        if let index { conditions[index] = condition } else { conditions.append(condition) }
        self["status", "conditions"] = .array(conditions)
    }
}
