import ClusterModel
import PlanModel

/// Warns about DaemonSets that keep copies of data, or that take requests from outside. A drain does not evict their
/// pods, so they serve until their node goes down.
struct ServingDaemonSetCheck: PreflightCheck {
    let context: PreflightContext
    let nodes: [Int]

    func run() -> PreflightCheckResult {
        var result = PreflightCheckResult()
        let services = cluster.sharedServices
        for daemons in services.dataKeepers {
            let (all, drained) = nodeNames(of: daemons.workloads)
            if !context.request.letsPodsWait, let node = drained.first {
                // `DataLossCheck` blocks the node for the other systems.
                guard daemons.knownDriver.flatMap({ DataOwner.byVolumeDriver[$0] }) != nil else { continue }
                result.add(lostCopiesWarning(of: "\(daemons.name)", on: node))
            } else if drained.count > 1, !showsHealth(daemons) {
                // After the only node of a maintenance, no other node leaves too early.
                result.add(copiesWarning(daemons, nodeCount: all.count))
            }
        }
        if !context.request.letsPodsWait, result.findings.isEmpty {
            for node in nodes.map(nodeName) {
                for driver in DataOwner.byVolumeDriver.keys.sorted() where cluster.volumeLimits[node]?[driver] != nil {
                    result.add(lostCopiesWarning(of: driver, on: node))
                }
            }
        }
        for entryPoint in services.entryPoints where !services.hasLoadBalancer {
            let (all, drained) = nodeNames(of: [entryPoint.workload])
            // `SingleNodeIngressCheck` reports an entry point that has only one node.
            if all.count > 1, !drained.isEmpty { result.add(entryPointWarning(entryPoint, on: drained)) }
        }
        return result
    }

    private func nodeNames(of workloads: Set<WorkloadID>) -> (all: Set<String>, drained: [String]) {
        let all = Set(cluster.runningPods(of: workloads).compactMap(\.node))
        return (all, nodes.map(nodeName).filter(all.contains).sorted())
    }

    /// True if the run can read by itself when the copies are in sync.
    private func showsHealth(_ daemons: DataKeepingDaemons) -> Bool {
        daemons.knownDriver.flatMap { DataOwner.byVolumeDriver[$0] }.map(cluster.ownersWithReadableHealth.contains)
            == true
    }

    private func copiesWarning(_ daemons: DataKeepingDaemons, nodeCount: Int) -> Finding {
        let gate = RecoveryGateText.text(name: "copies in sync", command: Self.syncCommand(for: daemons.knownDriver))
        return Finding(
            rule: .dataCopies,
            severity: cluster.hasGateBeforeWaves ? .note : .warning,
            workload: daemons.workloads.min(),
            message:
                "\(daemons.name) stores data replicas on \(nodeCount, "node"), so those nodes are drained one at a "
                + "time; Evenkeel cannot tell when the replicas are back in sync",
            fix: "add a gate to the config that passes once the replicas are in sync: \(gate)"
        )
    }

    private func lostCopiesWarning(of system: String, on node: String) -> Finding {
        Finding(
            rule: .dataCopies,
            severity: .warning,
            node: node,
            message: "\(node) is being removed, along with the data replicas that \(system) stores there",
            fix: "move these replicas first, or wait for them to rebuild before removing the next node"
        )
    }

    /// A command that succeeds when all copies are in sync, or a placeholder for it.
    private static func syncCommand(for driver: String?) -> String {
        driver.flatMap { syncCommands[$0] } ?? "COMMAND-THAT-SUCCEEDS-WHEN-IN-SYNC"
    }

    private static let syncCommands = [
        "linstor.csi.linbit.com": "kubectl linstor -m resource list --faulty | jq -c flatten | grep -qxF '[]'",
        Volume.longhorn: "v=$(kubectl get volumes.longhorn.io -A) && ! echo $v | grep -qwE 'degraded|faulted'",
    ]

    private func entryPointWarning(_ entryPoint: EntryPointDaemonSet, on drained: [String]) -> Finding {
        let named = drained.prefix(3).joined(separator: ", ")
        let places: LocalizableMessage = drained.count <= 3 ? "\(named)" : "\(named) and \(drained.count - 3, "other")"
        let label: LocalizableMessage =
            entryPoint.isBehindLoadBalancerService
            ? "; those commands can add and remove the node label \(Self.exclusionLabel)" : ""
        return Finding(
            rule: .entryPoint,
            severity: .warning,
            workload: entryPoint.workload,
            message:
                "\(entryPoint.workload) receives external traffic on \(places), so requests to a node that goes down "
                + "will fail until the load balancer detects the failure",
            fix: "deregister each node from the load balancer first: set the `out` and `in` commands under `balancer` "
                + "in the config\(label)"
        )
    }

    private static let exclusionLabel = "node.kubernetes.io/exclude-from-external-load-balancers"
}
