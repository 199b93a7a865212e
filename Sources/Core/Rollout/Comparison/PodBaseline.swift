package import ClusterModel

/// What the pods did on nodes without maintenance.
package struct PodBaseline: Hashable, Sendable, Codable {
    /// What the run has learned later.
    package struct Extension: Hashable, Sendable, Codable {
        package var healthyOwners: [UInt32]
        /// The workloads of `brokenPods` whose pods have all been healthy since.
        package var recoveredWorkloads: [WorkloadID]

        package init(healthyOwners: [UInt32], recoveredWorkloads: [WorkloadID]) {
            (self.healthyOwners, self.recoveredWorkloads) = (healthyOwners, recoveredWorkloads)
        }
    }

    /// The fingerprints of the controllers that have had a healthy pod. The ReplicaSet of a bad rollout is not among them.
    var healthyOwners: Set<UInt32> = []
    /// For each workload: how many of its pods were not Ready. Nothing is required of their successors.
    var brokenPods: [WorkloadID: Int] = [:]
    /// The workloads with a pod that restarted again and again.
    var restartingWorkloads: Set<WorkloadID> = []

    package init() {}

    package mutating func extend(by later: Extension) {
        healthyOwners.formUnion(later.healthyOwners)
        for workload in later.recoveredWorkloads { brokenPods[workload] = nil }
    }

    /// Returns the FNV-1a hash of the pod's controller. Thousands of names would not fit into the cluster's copy.
    static func fingerprint(ofOwnerOf pod: Pod) -> UInt32? {
        pod.owner.map { owner in
            "\(pod.id.namespace)/\(owner.kind)/\(owner.name)".utf8.reduce(2_166_136_261 as UInt32) {
                ($0 ^ UInt32($1)) &* 16_777_619
            }
        }
    }
}

extension RunStateMachine {
    /// A pod whose last restart is older than this has stopped restarting.
    private static let restartingPeriod: Duration = .seconds(3600)

    /// Adds what the pods do now to the recorded baseline. Pods on maintained nodes can only add what works.
    package func podBaseline(in cluster: WatchedClusterCache) -> PodBaseline {
        var baseline = recorded.baseline?.pods ?? PodBaseline()
        baseline.healthyOwners.formUnion(session.maintainedPods.healthyOwners)
        var broken: [WorkloadID: Int] = [:]
        for pod in cluster.snapshot.pods where !pod.isBatch && !pod.terminating && !pod.isFinished {
            guard let workload = pod.workload, pod.node.map(hasHadSteps) != true else { continue }
            // After a resume, a pod that only starts might be the successor of one that this run has evicted.
            let isBroken = recorded.baseline == nil || pod.node != nil && pod.hasKubeletError
            if pod.isEvictable, !pod.ready, isBroken { broken[workload, default: 0] += 1 }
            if pod.restarts >= PodRestarts.limit, !pod.ready || hasBecomeReady(pod, within: Self.restartingPeriod) {
                baseline.restartingWorkloads.insert(workload)
            }
        }
        baseline.brokenPods.merge(broken, uniquingKeysWith: max)
        return baseline
    }
}
