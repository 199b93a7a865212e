import ClusterModel

/// The eviction risks that a pod's controller causes, for example because it cannot create a replacement pod. Free
/// capacity on other nodes does not help in these cases.
extension EvictionRisk {
    /// The controller cannot create pods, because of a quota, an admission policy, or a template that is no longer
    /// valid.
    static func failedCreation(_ kind: String, _ reason: String) -> EvictionRisk {
        .forbidden(
            why:
                "the pod would not be replaced if evicted, because its \(kind) cannot create pods right now\(reason.isEmpty ? "" : " (\(reason))")",
            fix:
                "see the details with `kubectl describe \(kind.lowercased())`, and correct the quota, admission policy or pod template that is at fault"
        )
    }
}

extension PodTemplate {
    /// The eviction risk of a template with `spec.nodeName`. The replacement pod bypasses the scheduler, and returns to
    /// the same node even if that node is cordoned.
    var evictionRisk: EvictionRisk? {
        guard hasNodeName else { return nil }
        return .forbidden(
            why:
                "its template sets spec.nodeName and it would be recreated on the same node despite the cordon",
            fix: "use a nodeSelector instead of nodeName, or scale the workload to 0 during maintenance"
        )
    }
}
