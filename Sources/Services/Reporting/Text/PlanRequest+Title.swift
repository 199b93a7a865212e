package import ClusterModel
package import PlanModel

extension PlanRequest {
    /// "trial" for a control-plane upgrade that can be rolled back, "rollback" for the run that reverts it, and
    /// otherwise nil.
    package var trialOrRollback: String? {
        switch trialPhase?.kind {
        case .trial?: "trial"
        case .back?: "rollback"
        case .confirm?, nil: nil
        }
    }

    /// The title of the run, such as `Upgrade to v1.36.2`.
    package var title: LocalizableMessage {
        switch trialPhase?.kind {
        case .trial?: return "Trial of \(trialPhase?.to.description ?? "") on the control plane"
        case .back?: return "Rollback to \(trialPhase?.to.description ?? "")"
        case .confirm?, nil: break
        }
        return switch purpose {
        case .upgrade(let version): "Upgrade to \(version)"
        case .maintenance: "Maintenance"
        case .replace(let node, let replacementNode?): "Replacement of \(node) with \(replacementNode)"
        case .replace(let node, nil): awaitsUncordon ? "Drain of \(node)" : "Removal of \(node)"
        }
    }
}
