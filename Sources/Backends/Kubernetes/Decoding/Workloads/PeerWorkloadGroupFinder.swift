import ClusterModel

/// Finds workloads of one pod each that are all there is behind a Service, as the members of a quorum are.
struct PeerWorkloadGroupFinder {
    private let cluster: Cluster
    private let services: ServiceIndex
    private let singlePodWorkloads: Set<WorkloadID>
    /// The first pod of each row of twins.
    private let pods: [Int]

    /// By workload: all that stand behind its Services, itself among them, in order.
    ///
    /// - Parameter selectors: what each Service selects.
    static func find(behind selectors: [PodID: Labels], in cluster: Cluster) -> [WorkloadID: [WorkloadID]] {
        let singles = Set(cluster.workloads.values.filter(\.hasSinglePod).map(\.id)).union(
            customSinglePodWorkloads(in: cluster)
        )
        if singles.count < 2 || selectors.isEmpty { return [:] }
        return PeerWorkloadGroupFinder(cluster, ServiceIndex(selectors), singles).groups
    }

    /// Some operators have an object for each member, as TiDB's has. Nobody reads how many pods that wants.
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
        pods = cluster.templateRanges.map(\.lowerBound)
    }

    /// Services may overlap: whoever shares one with a workload is also a partner of its partners.
    private var groups: [WorkloadID: [WorkloadID]] {
        let members = members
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

    /// The pods of each Service that has several, and none of a workload that can lose one.
    private var members: [PodID: [Int]] {
        var members: [PodID: [Int]] = [:]
        for pod in pods {
            guard let workload = cluster.pods[pod].workload, singlePodWorkloads.contains(workload) else { continue }
            for service in services.selecting(cluster.pods[pod]) { members[service, default: []].append(pod) }
        }
        members = members.filter { $0.value.count > 1 && areMembers($0.value) }
        if members.isEmpty { return [:] }
        for pod in pods {
            guard let workload = cluster.pods[pod].workload, !singlePodWorkloads.contains(workload) else { continue }
            // What a Job does ends by itself.
            if cluster.pods[pod].owner?.kind == "Job" { continue }
            for service in services.selecting(cluster.pods[pod]) { members[service] = nil }
        }
        return members
    }

    /// Members of a quorum keep data, as StatefulSets do. Deployments behind one Service are often parts of different kinds, unless
    /// their pods ask for the same.
    private func areMembers(_ behind: [Int]) -> Bool {
        let first = cluster.pods[behind[0]]
        return behind.allSatisfy { cluster.pods[$0].workload?.kind != "Deployment" }
            || behind.allSatisfy { cluster.pods[$0].requests == first.requests }
    }

    /// Those that the policy's default budget counts. Of pods that share a volume for one node, and so can only leave it
    /// together, the first stands for all.
    private func countedPods(among pods: Set<Int>) -> Set<Int> {
        var held: Set<ClaimID> = []
        var counted: Set<Int> = []
        for index in pods.sorted() {
            let pod = cluster.pods[index]
            if pod.startsFirst || !cluster.budgets(of: pod).isEmpty { continue }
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
