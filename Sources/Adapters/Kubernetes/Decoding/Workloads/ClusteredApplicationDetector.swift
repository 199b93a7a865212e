import ClusterModel

/// Groups the single-pod workloads behind one Service, such as a quorum with one StatefulSet per member. Evenkeel
/// limits their disruption together.
struct ClusteredApplicationDetector {
    private let cluster: Cluster
    private let services: ServiceIndex
    private let singlePodWorkloads: Set<WorkloadID>
    /// The pods to examine in `cluster.pods`. Of consecutive pods with the same template, only the first is included.
    private let podIndices: [Int]

    /// Groups the single-pod workloads that share a Service. Maps each workload to its whole group, sorted.
    static func find(behind selectors: [PodID: Labels], in cluster: Cluster) -> [WorkloadID: [WorkloadID]] {
        let singles = Set(cluster.workloads.values.filter(\.hasSinglePod).map(\.id)).union(
            customSinglePodWorkloads(in: cluster)
        )
        if singles.count < 2 || selectors.isEmpty { return [:] }
        return ClusteredApplicationDetector(cluster, ServiceIndex(selectors), singles).groups
    }

    /// The custom resources that own exactly one pod. For example, TiDB's operator creates one for each database
    /// member.
    private static func customSinglePodWorkloads(in cluster: Cluster) -> Set<WorkloadID> {
        var pods: [WorkloadID: Int] = [:]
        for row in cluster.templateRanges {
            let pod = cluster.pods[row.lowerBound]
            guard let id = pod.workload, !id.keepsReplicas, pod.mayBeReplica else { continue }
            pods[id, default: 0] += row.count { !cluster.pods[$0].isFinished }
        }
        return Set(pods.filter { $0.value == 1 }.keys)
    }

    private init(_ cluster: Cluster, _ services: ServiceIndex, _ singlePodWorkloads: Set<WorkloadID>) {
        self.cluster = cluster
        self.services = services
        self.singlePodWorkloads = singlePodWorkloads
        podIndices = cluster.templateRanges.map(\.lowerBound)
    }

    /// For each single-pod workload, all workloads that are behind the same Service. If two Services share a workload,
    /// their groups are merged.
    private var groups: [WorkloadID: [WorkloadID]] {
        let members = podsByService
        let counted = countedPods(among: Set(members.values.joined()))
        var partners: [WorkloadID: [WorkloadID]] = [:]
        for pods in members.values {
            let workloads = Set(pods.filter(counted.contains).compactMap { cluster.pods[$0].workload })
            if workloads.count < 2 { continue }
            let joined = workloads.union(workloads.flatMap { partners[$0] ?? [] }).sorted()
            for workload in joined { partners[workload] = joined }
        }
        return partners
    }

    /// The pod indices by Service. A Service is listed only if it has several workloads, each with a single pod.
    private var podsByService: [PodID: [Int]] {
        var members: [PodID: [Int]] = [:]
        for pod in podIndices {
            guard let workload = cluster.pods[pod].workload, singlePodWorkloads.contains(workload) else { continue }
            for service in services.selecting(cluster.pods[pod]) { members[service, default: []].append(pod) }
        }
        members = members.filter { $0.value.count > 1 && formOneApplication($0.value) }
        if members.isEmpty { return [:] }
        for pod in podIndices {
            guard let workload = cluster.pods[pod].workload, !singlePodWorkloads.contains(workload) else { continue }
            // Ignore Job pods: they finish by themselves.
            if cluster.pods[pod].owner?.kind == "Job" { continue }
            for service in services.selecting(cluster.pods[pod]) { members[service] = nil }
        }
        return members
    }

    /// True if the pods behind one Service look like one application. Unrelated Deployments often share a Service. So
    /// Deployment pods count as one application only if their resource requests are equal.
    private func formOneApplication(_ behind: [Int]) -> Bool {
        let first = cluster.pods[behind[0]]
        return behind.allSatisfy { cluster.pods[$0].workload?.kind != "Deployment" }
            || behind.allSatisfy { cluster.pods[$0].requests == first.requests }
    }

    /// Returns the pods that count against Evenkeel's disruption limit for workloads without a PDB.
    ///
    /// Several pods can share a single-node volume. They move together, so they count as one pod.
    private func countedPods(among pods: Set<Int>) -> Set<Int> {
        var held: Set<ClaimID> = []
        var counted: Set<Int> = []
        for index in pods.sorted() {
            let pod = cluster.pods[index]
            if pod.isExemptFromBudgets || !cluster.budgets(of: pod).isEmpty { continue }
            let claims = cluster.volumes(of: pod).filter(\.attachesToOneNode).map(\.claim)
            if held.isDisjoint(with: claims) { counted.insert(index) }
            held.formUnion(claims)
        }
        return counted
    }
}

extension Workload {
    fileprivate var hasSinglePod: Bool {
        ["StatefulSet", "Deployment"].contains(id.kind) && replicas.map { $0 < 2 } ?? false
    }
}
