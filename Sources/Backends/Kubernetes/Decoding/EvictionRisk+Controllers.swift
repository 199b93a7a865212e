import ClusterModel

/// Why pods of a controller had better stay where they are, whatever room there is elsewhere.
extension EvictionRisk {
    /// A quota, an admission policy, or a template that the API server does not take any more.
    static func failedCreation(_ kind: String, _ reason: String) -> EvictionRisk {
        .forbidden(
            why:
                "its \(kind) cannot make pods at present\(reason.isEmpty ? "" : " (\(reason))"): none that leaves would come back",
            fix:
                "see why with `kubectl describe \(kind.lowercased())`: mostly a quota, an admission policy or the pod's template"
        )
    }
}

extension PodTemplate {
    /// A pod that is made with its node's name passes by the scheduler, and so by every cordon.
    var evictionRisk: EvictionRisk? {
        guard hasNodeName else { return nil }
        return .forbidden(
            why: "its template names the node (spec.nodeName), so it comes back there at once, cordoned or not",
            fix: "use a nodeSelector in place of nodeName, or scale it to 0 for the maintenance"
        )
    }
}
