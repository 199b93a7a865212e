import ClusterModel

/// Builds small test clusters. Workers are named `w-1`, `w-2` and so on. Pods are named `NAME-1`, `NAME-2` and so on,
/// in the namespace `shop`.
struct ClusterBuilder {
    var nodes: [Node] = []
    var pods: [Pod] = []
    var workloads: [Workload] = []
    var budgets: [DisruptionBudget] = []
    var volumes: [Volume] = []
    var volumeLimits: [String: [String: Int]] = [:]
    var devices = DRADeviceInventory()
    var namespaces: [String: Labels] = [:]
    var leaders: Set<String> = []
    var missingKinds: Set<Cluster.ObjectKind> = []
    var serverVersion: Version?
    var emulatedVersion: Version?

    var cluster: Cluster {
        var cluster = Cluster(
            nodes: nodes,
            pods: pods,
            workloads: workloads,
            budgets: budgets,
            volumes: volumes,
            volumeLimits: volumeLimits,
            devices: devices,
            namespaces: namespaces,
            leaders: leaders,
            missingKinds: missingKinds,
            serverVersion: serverVersion
        )
        cluster.emulatedVersion = emulatedVersion
        return cluster
    }

    mutating func addNode(
        _ name: String,
        zone: String? = nil,
        isControlPlane: Bool = false,
        version: Version? = nil,
        allocatable: ResourceAmounts = ResourceAmounts(cpu: 4000, memory: 1 << 33, ephemeralStorage: 1 << 33, pods: 10)
    ) {
        var labels = ["kubernetes.io/hostname": name]
        if let zone { labels["topology.kubernetes.io/zone"] = zone }
        if isControlPlane { labels["node-role.kubernetes.io/control-plane"] = "" }
        let taints = isControlPlane ? [Taint(key: "node-role.kubernetes.io/control-plane", effect: .noSchedule)] : []
        nodes.append(
            Node(name: name, labels: labels, taints: taints, allocatable: allocatable, kubeletVersion: version)
        )
    }

    /// Adds the control-plane nodes `cp-1` to `cp-3`.
    mutating func addControlPlane(version: Version? = nil) {
        for number in 1...3 { addNode("cp-\(number)", isControlPlane: true, version: version) }
    }

    /// Adds a workload with one pod on each of the given nodes, in order. `replicas` defaults to the number of pods.
    ///
    /// - Parameter change: Applied to every pod.
    mutating func addWorkload(
        _ name: String,
        kind: String = "Deployment",
        on nodeNames: [String],
        replicas: Int? = nil,
        cpu: Int64 = 1000,
        _ change: (inout Pod) -> Void = { _ in }
    ) {
        let workload = WorkloadID(kind: kind, namespace: "shop", name: name)
        let counts = kind != "DaemonSet" && kind != "Job"
        workloads.append(Workload(id: workload, replicas: counts ? replicas ?? nodeNames.count : nil))
        let owner = OwnerReference(kind: kind == "Deployment" ? "ReplicaSet" : kind, name: name)
        for (number, nodeName) in zip(1..., nodeNames) {
            let id = shop("\(name)-\(number)")
            let requests = ResourceAmounts(cpu: cpu, pods: 1)
            var pod = Pod(id: id, labels: ["app": name], node: nodeName, requests: requests, owner: owner)
            pod.workload = workload
            change(&pod)
            pods.append(pod)
        }
    }

    /// Adds a pod without a controller.
    mutating func addPod(_ name: String, on node: String) {
        pods.append(
            Pod(id: shop(name), labels: ["app": name], node: node, requests: ResourceAmounts(cpu: 100, pods: 1))
        )
    }

    /// Adds a static pod, such as `etcd`.
    mutating func addStaticPod(_ name: String, on node: String, ready: Bool = true) {
        let id = PodID(namespace: "kube-system", name: "\(name)-\(node)")
        let owner = OwnerReference(kind: "Node", name: node)
        pods.append(Pod(id: id, node: node, ready: ready, owner: owner, isMirror: true))
    }

    /// Adds a PDB for the pods of the workload `app`.
    mutating func addBudget(
        _ name: String,
        app: String,
        _ rule: DisruptionBudget.Rule,
        unhealthy: DisruptionBudget.UnhealthyPodEvictionPolicy = .ifHealthyBudget,
        status: DisruptionBudget.Status? = nil
    ) {
        let (id, pods) = (shop(name), selector(app: app))
        budgets.append(
            DisruptionBudget(id: id, selector: pods, rule: rule, unhealthyPodEviction: unhealthy, status: status)
        )
    }

    subscript(node name: String) -> Node {
        get { nodes.first { $0.name == name } ?? Node(name: name, allocatable: .zero) }
        set { for index in nodes.indices where nodes[index].name == name { nodes[index] = newValue } }
    }

    subscript(pod: String) -> Pod {
        get { pods.first { $0.id.name == pod } ?? Pod(id: shop(pod)) }
        set { for index in pods.indices where pods[index].id.name == pod { pods[index] = newValue } }
    }
}

extension Cluster {
    /// A cluster with the workers `w-1` to `w-COUNT` and the objects that `build` adds.
    static func with(nodes count: Int, _ build: (inout ClusterBuilder) -> Void = { _ in }) -> Cluster {
        var builder = ClusterBuilder()
        for number in 0..<count { builder.addNode("w-\(number + 1)") }
        build(&builder)
        return builder.cluster
    }
}

/// The ID of a pod, a PDB or a claim in the namespace `shop`.
func shop(_ name: String) -> PodID { PodID(namespace: "shop", name: name) }

/// The Kubernetes version 1.`minor`.`patch`.
func v(_ minor: Int, _ patch: Int? = nil) -> Version { Version(major: 1, minor: minor, patch: patch) }

extension Pod {
    /// Restricts the pod to its current node.
    mutating func pin() { nodeSelector = [hostKey: node ?? ""] }

    /// Makes the replacement pod differ from this pod by `change`.
    mutating func changeReplacement(_ change: (inout Pod) -> Void) {
        var next = self
        change(&next)
        replacementSpec = .other(next)
    }
}

extension DisruptionBudget.Status {
    /// The status of a PDB with three healthy pods, of which two must stay available.
    static func ofThree(allowed: Int, isCurrent: Bool = true) -> Self {
        .init(disruptionsAllowed: allowed, currentHealthy: 3, desiredHealthy: 2, expectedPods: 3, isCurrent: isCurrent)
    }
}
