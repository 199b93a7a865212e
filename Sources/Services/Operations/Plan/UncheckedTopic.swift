package import ClusterModel
import PlanModel

/// Something that matters for a plan, and that the planner could not look at. Plan files store the raw values.
package enum UncheckedTopic: String, CaseIterable {
    case admission, data, settings, balancers, manualChanges

    package var text: LocalizableMessage {
        switch self {
        case .admission: "admission rules"
        case .data: "data recovery in stateful workloads"
        case .settings: "node addresses hard-coded in ConfigMaps"
        case .balancers: "external load balancers (set `balancer`)"
        case .manualChanges: "manual changes to the control plane and CoreDNS, which kubeadm would revert"
        }
    }

    func applies(to plan: Plan, in cluster: Cluster, checksMachines: Bool) -> Bool {
        guard cluster.wording == PlatformSpecificTerminology() else { return false }
        let planned = Set(plan.nodes)
        switch self {
        case .admission: return !cluster.movingWorkloads(on: planned).keys.allSatisfy(cluster.podAdmission.hasAnswer)
        case .data:
            if cluster.hasGateBeforeWaves { return false }
            return plan.findings.contains { $0.rule == .readyNotRecovered }
                || cluster.nodesByDataOwner.contains { owner, nodes in
                    !cluster.ownersWithReadableHealth.contains(owner) && !nodes.isDisjoint(with: planned)
                }
        case .settings: return !plan.request.returnsNodes && !cluster.upgradeCheckData.hasConfigMaps
        case .balancers:
            return cluster.sharedServices.hasNodePorts && !cluster.sharedServices.hasLoadBalancer
                && !plan.findings.contains { $0.rule == .entryPoint }
        case .manualChanges:
            guard case .upgrade = plan.request.purpose else { return false }
            return cluster.upgradeCheckData.isKubeadm && !(checksMachines && plan.playbook != nil)
        }
    }
}
