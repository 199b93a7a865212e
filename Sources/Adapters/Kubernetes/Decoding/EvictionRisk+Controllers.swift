import ClusterModel

/// The eviction risks that a pod's controller causes, for example because it cannot create a replacement pod. Free
/// capacity on other nodes does not help in these cases.
extension EvictionRisk {
    /// The controller cannot create pods, because of a quota, an admission policy, or a template that is no longer
    /// valid.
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
    /// The eviction risk of a template with `spec.nodeName`. The replacement pod bypasses the scheduler, and returns to
    /// the same node even if that node is cordoned.
    var evictionRisk: EvictionRisk? {
        guard hasNodeName else { return nil }
        return .forbidden(
            why: "its template names the node (spec.nodeName), so it comes back there at once, cordoned or not",
            fix: "use a nodeSelector in place of nodeName, or scale it to 0 for the maintenance"
        )
    }
}
