package import ClusterModel

/// What the pods did on nodes without maintenance.
package struct PodBaseline: Hashable, Sendable, Codable {
    /// What the run has learned later.
    package struct Extension: Hashable, Sendable, Codable {
        package var healthyOwners: [UInt32]
        /// The entries of `brokenPods` that have become healthy, or whose workloads have.
        package var recoveredPods: [UInt32]

        package init(healthyOwners: [UInt32], recoveredPods: [UInt32]) {
            (self.healthyOwners, self.recoveredPods) = (healthyOwners, recoveredPods)
        }
    }

    /// The fingerprints of the controllers that have had a healthy pod. The ReplicaSet of a bad rollout is not among them.
    var healthyOwners: Set<UInt32> = []
    /// For each workload: the fingerprints of the UIDs of its pods that were not Ready. Nothing is required of their
    /// successors.
    var brokenPods: [WorkloadID: Set<UInt32>] = [:]
    /// The workloads with a pod that restarted again and again.
    var restartingWorkloads: Set<WorkloadID> = []

    package init() {}

    package mutating func extend(by later: Extension) {
        healthyOwners.formUnion(later.healthyOwners)
        brokenPods = brokenPods.mapValues { $0.subtracting(later.recoveredPods) }.filter { !$0.value.isEmpty }
    }

    /// Returns the FNV-1a hash of the text. Thousands of names would not fit into the cluster's copy.
    static func fingerprint(of text: String) -> UInt32 {
        text.utf8.reduce(2_166_136_261) { ($0 ^ UInt32($1)) &* 16_777_619 }
    }

    static func fingerprint(ofOwnerOf pod: Pod) -> UInt32? {
        pod.owner.map { fingerprint(of: "\(pod.id.namespace)/\($0.kind)/\($0.name)") }
    }
}

extension PodBaseline {
    /// A pod whose last restart is older than this has stopped restarting.
    private static let restartingPeriod: Duration = .seconds(3600)

    /// Adds what the pods do now to the recorded baseline. Pods on maintained nodes can only add what works.
    package static func podBaseline(in cluster: WatchedClusterCache, _ run: RunView) -> PodBaseline {
        var baseline = run.recorded.baseline?.pods ?? PodBaseline()
        baseline.healthyOwners.formUnion(run.comparison.maintainedPods.healthyOwners)
        for pod in cluster.snapshot.pods where !pod.isBatch && !pod.terminating && !pod.isFinished {
            guard let workload = pod.workload, pod.node.map(run.hasHadSteps) != true else { continue }
            // After a resume, a pod that only starts might be the successor of one that this run has evicted.
            let isBroken = run.recorded.baseline == nil || pod.node != nil && pod.hasKubeletError
            if pod.isEvictable, !pod.ready, isBroken {
                baseline.brokenPods[workload, default: []].insert(PodBaseline.fingerprint(of: pod.uid))
            }
            if pod.restarts >= PodRestarts.limit, !pod.ready || run.hasBecomeReady(pod, within: Self.restartingPeriod) {
                baseline.restartingWorkloads.insert(workload)
            }
        }
        return baseline
    }
}
