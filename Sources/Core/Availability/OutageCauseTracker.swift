package import ClusterModel

/// Follows the changes of a cluster, and tells what it shows about each workload that is down.
///
/// Each cause is returned once for each outage. The cost of a pod's change depends only on the pod's own workload.
package struct OutageCauseTracker: Sendable {
    private var workloads: [WorkloadID: WorkloadPodStates] = [:]
    private var owners: [PodID: WorkloadID] = [:]
    private var nodes: [String: WorkloadPodStates.NodeState] = [:]
    /// The workloads that are down, each with the causes that were already returned.
    private var outages: [WorkloadID: Set<OutageReason>] = [:]
    private var touched: Set<WorkloadID> = []

    package init(_ cluster: Cluster) {
        for node in cluster.nodes { apply(.node(node)) }
        for workload in cluster.workloads.values {
            workloads[workload.id] = WorkloadPodStates(wanted: workload.replicas ?? 0)
            touched.insert(workload.id)
        }
        for pod in cluster.pods { apply(.pod(pod)) }
    }

    package mutating func apply(_ change: ClusterChange) {
        switch change {
        case .node(let node):
            set(
                WorkloadPodStates.NodeState(
                    isReady: node.ready,
                    isCordoned: node.unschedulable,
                    isCordonedByEvenkeel: node.cordonOwner != nil
                ),
                of: node.name
            )
        case .nodeGone(let name): set(nil, of: name)
        case .pod(let pod):
            if owners[pod.id] != pod.workload { remove(pod.id, uid: nil) }
            guard let id = pod.workload else { return }
            owners[pod.id] = id
            workloads[id, default: WorkloadPodStates()].put(pod, nodes)
            touched.insert(id)
        case .podGone(let id, let uid): remove(id, uid: uid)
        case .workload(let workload):
            workloads[workload.id, default: WorkloadPodStates()].scale(to: workload.replicas ?? 0)
            touched.insert(workload.id)
        case .workloadGone(let id):
            workloads[id]?.scale(to: 0)
            touched.insert(id)
        default: break
        }
    }

    /// Returns the causes that have appeared since the last call.
    package mutating func newCauses(at now: Instant) -> [RecordedOutageCause] {
        defer { touched = [] }
        var causes: [RecordedOutageCause] = []
        for id in touched {
            guard let states = workloads[id], states.isDown else {
                outages[id] = nil
                // Jobs come and go, and a watch runs for months.
                if workloads[id]?.isEmpty == true { workloads[id] = nil }
                continue
            }
            for reason in states.reasons(nodes) where outages[id, default: []].insert(reason).inserted {
                causes.append(RecordedOutageCause(at: now, workload: id, reason: reason))
            }
            if outages[id] == nil { outages[id] = [] }
        }
        return causes
    }

    private mutating func set(_ state: WorkloadPodStates.NodeState?, of node: String) {
        if nodes[node] == state { return }
        nodes[node] = state
        touched.formUnion(outages.keys)
    }

    /// - Parameter uid: nil removes any pod of this name.
    private mutating func remove(_ pod: PodID, uid: String?) {
        guard let id = owners[pod], workloads[id]?.remove(pod, uid: uid, nodes) == true else { return }
        owners[pod] = nil
        touched.insert(id)
    }
}
