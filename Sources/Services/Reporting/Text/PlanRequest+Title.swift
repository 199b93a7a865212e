import ClusterModel
package import Planning

extension PlanRequest {
    /// `trial` or `rollback`; nil for every other run.
    package var trialOrRollback: String? {
        switch step?.kind {
        case .trial?: "trial"
        case .back?: "rollback"
        case .confirm?, nil: nil
        }
    }

    /// What a run does: `Upgrade to v1.36.2`.
    package var title: String {
        switch step?.kind {
        case .trial?: return "Trial of \(step?.to.description ?? "") on the control plane"
        case .back?: return "Way back to \(step?.to.description ?? "")"
        case .confirm?, nil: break
        }
        return switch purpose {
        case .upgrade(let version): "Upgrade to \(version)"
        case .service: "Maintenance"
        case .replace(let node, let heir?): "Replacement of \(node) by \(heir)"
        case .replace(let node, nil): awaitsUncordon ? "Drain of \(node)" : "Removal of \(node)"
        }
    }
}
