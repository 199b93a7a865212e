package import ClusterModel
package import Config
package import PlanModel

extension Plan {
    /// True if this work could be done in place. Only Kubernetes has the probe pod that proves that method.
    package func hasChoiceOfMethod(with playbook: Playbook, on platform: PlatformSpecificTerminology) -> Bool {
        playbook.inPlace != nil && playbook.mainLocation == .node && request.purpose == .maintenance
            && request.trialPhase == nil && platform == PlatformSpecificTerminology()
    }
}
