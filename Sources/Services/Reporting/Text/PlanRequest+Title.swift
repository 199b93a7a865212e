import ClusterModel
package import Planning

extension PlanRequest {
    /// The kind of run, if the run is related to a rollback. The value is "trial" for a control-plane upgrade that can
    /// still be rolled back. It is "rollback" for the run that reverts such an upgrade. Nil for every other run.
    package var trialOrRollback: String? {
        switch trialPhase?.kind {
        case .trial?: "trial"
        case .back?: "rollback"
        case .confirm?, nil: nil
        }
    }

    /// The title of the run, such as `Upgrade to v1.36.2`.
    package var title: String {
        switch trialPhase?.kind {
        case .trial?: return "Trial of \(trialPhase?.to.description ?? "") on the control plane"
        case .back?: return "Way back to \(trialPhase?.to.description ?? "")"
        case .confirm?, nil: break
        }
        return switch purpose {
        case .upgrade(let version): "Upgrade to \(version)"
        case .maintenance: "Maintenance"
        case .replace(let node, let replacementNode?): "Replacement of \(node) by \(replacementNode)"
        case .replace(let node, nil): awaitsUncordon ? "Drain of \(node)" : "Removal of \(node)"
        }
    }
}
