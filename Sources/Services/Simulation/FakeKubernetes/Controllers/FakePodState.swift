import ClusterModel

/// The scheduling constraints of a pod. They never change, so they are parsed only once.
struct FakePodSchedulingConstraints: Sendable {
    /// The pod's spec, converted to Evenkeel's own `Pod` type. See ``FakePodState/model`` for the pod's current state.
    let pod: Pod
    /// The `tolerationSeconds` of each toleration. Nil means forever.
    private let tolerationSeconds: [Int?]

    init(_ json: FakeAPIJSONValue) {
        let spec = json["spec"] ?? [:]
        let namespace = json["metadata", "namespace"]?.string ?? "default"
        let required = "requiredDuringSchedulingIgnoredDuringExecution"
        let tolerations = spec["tolerations"]?.array ?? []
        tolerationSeconds = tolerations.map { $0["tolerationSeconds"]?.integer }
        pod = Pod(
            id: PodID(namespace: namespace, name: json["metadata", "name"]?.string ?? ""),
            requests: ResourceAmounts(podSpec: spec),
            nodeSelector: Dictionary(spec["nodeSelector"]?.stringMembers.map { ($0.key, $0.value) } ?? []) { $1 },
            nodeAffinity: (spec["affinity", "nodeAffinity", required, "nodeSelectorTerms"]?.array ?? [])
                .map(NodeSelectorTerm.init(json:)),
            tolerations: tolerations.map(Toleration.init(json:)),
            priority: spec["priority"]?.integer ?? 0,
            podAffinity: Self.terms(spec["affinity", "podAffinity", required], namespace),
            podAntiAffinity: Self.terms(spec["affinity", "podAntiAffinity", required], namespace),
            topologySpread: Self.hardSpreadConstraints(spec),
            hostPorts: Self.hostPorts(spec),
            claims: (spec["volumes"]?.array ?? []).compactMap { $0["persistentVolumeClaim", "claimName"]?.string }
        )
    }

    private static func hardSpreadConstraints(_ spec: FakeAPIJSONValue) -> [TopologySpread] {
        (spec["topologySpreadConstraints"]?.array ?? []).compactMap { rule in
            guard rule["whenUnsatisfiable"]?.string != "ScheduleAnyway", let key = rule["topologyKey"]?.string else {
                return nil
            }
            let selector = LabelSelector(json: rule["labelSelector"])
            return TopologySpread(maxSkew: rule["maxSkew"]?.integer ?? 1, topologyKey: key, selector: selector)
        }
    }

    private static func hostPorts(_ spec: FakeAPIJSONValue) -> [HostPort] {
        let containers = spec["containers"]?.array ?? []
        return containers.flatMap { $0["ports"]?.array ?? [] }.compactMap { port in
            guard let number = port["hostPort"]?.integer, number > 0 else { return nil }
            return HostPort(
                port: number,
                protocol: port["protocol"]?.string ?? "TCP",
                address: port["hostIP"]?.string ?? ""
            )
        }
    }

    private static func terms(_ terms: FakeAPIJSONValue?, _ namespace: String) -> [PodAffinityTerm] {
        (terms?.array ?? []).compactMap { term in
            guard let key = term["topologyKey"]?.string else { return nil }
            let named = (term["namespaces"]?.array ?? []).compactMap(\.string)
            return PodAffinityTerm(
                selector: LabelSelector(json: term["labelSelector"]),
                namespaces: named.isEmpty ? [namespace] : named,
                topologyKey: key
            )
        }
    }

    /// Returns how long the pod tolerates a NoExecute taint. Nil means forever, and zero means not at all.
    func tolerationTime(for taint: Taint) -> Duration? {
        let held = zip(pod.tolerations, tolerationSeconds).filter { $0.0.tolerates(taint) }.map(\.1)
        if held.isEmpty { return .zero }
        let limits = held.compactMap { $0 }
        return limits.min().map { .seconds(max(0, $0)) }
    }
}

/// The parsed state of a pod, for the fake scheduler and controllers.
struct FakePodState: Sendable {
    let key: ObjectKey
    let uid: String
    let rules: FakePodSchedulingConstraints
    var labels: Labels
    var owner: OwnerReference?
    var node: String?
    var phase: Pod.Phase
    var isReady: Bool
    var isTerminating: Bool
    var isMirror: Bool

    var isFinished: Bool { phase == .succeeded || phase == .failed }
    var isActive: Bool { !isFinished && !isTerminating }

    /// The pod with its current labels and termination state, for matching against the affinity and spread rules of
    /// other pods.
    var model: Pod {
        var pod = rules.pod
        (pod.labels, pod.terminating) = (labels, isTerminating)
        return pod
    }

    init(_ key: ObjectKey, _ pod: FakeAPIJSONValue, rules: FakePodSchedulingConstraints?) {
        self.key = key
        self.rules = rules ?? FakePodSchedulingConstraints(pod)
        uid = pod["metadata", "uid"]?.string ?? ""
        labels = pod.labels
        owner = pod.controller
        node = pod["spec", "nodeName"]?.string.flatMap { $0.isEmpty ? nil : $0 }
        phase = pod["status", "phase"]?.string.flatMap(Pod.Phase.init) ?? .pending
        isReady = pod.condition("Ready") == "True"
        isTerminating = pod["metadata", "deletionTimestamp"] != nil
        isMirror = pod["metadata", "annotations", "kubernetes.io/config.mirror"] != nil
    }
}

/// The state of all pods, indexed by key, node, namespace and owner.
struct FakePodIndex: Sendable {
    private(set) var facts: [ObjectKey: FakePodState] = [:]
    private var byNode: [String: Set<ObjectKey>] = [:]
    private var byOwner: [String: Set<ObjectKey>] = [:]
    private var byNamespace: [String: Set<ObjectKey>] = [:]
    private var used: [String: ResourceAmounts] = [:]
    /// The pods with required anti-affinity, which restrict where other pods can run.
    private var withAntiAffinity: Set<ObjectKey> = []

    subscript(_ key: ObjectKey) -> FakePodState? { facts[key] }

    mutating func set(_ pod: FakePodState) {
        remove(pod.key)
        facts[pod.key] = pod
        if !pod.rules.pod.podAntiAffinity.isEmpty { withAntiAffinity.insert(pod.key) }
        byNamespace[pod.key.namespace, default: []].insert(pod.key)
        if let owner = pod.owner { byOwner[owner.uid, default: []].insert(pod.key) }
        guard let node = pod.node else { return }
        byNode[node, default: []].insert(pod.key)
        if !pod.isFinished { used[node, default: .zero] += pod.rules.pod.requests }
    }

    mutating func remove(_ key: ObjectKey) {
        guard let pod = facts.removeValue(forKey: key) else { return }
        withAntiAffinity.remove(key)
        byNamespace[key.namespace]?.remove(key)
        if let owner = pod.owner { byOwner[owner.uid]?.remove(key) }
        guard let node = pod.node else { return }
        byNode[node]?.remove(key)
        if !pod.isFinished { used[node, default: .zero] -= pod.rules.pod.requests }
    }

    /// Returns the summed requests of the node's pods, without finished pods.
    func used(on node: String) -> ResourceAmounts { used[node] ?? .zero }
    func keys(on node: String) -> [ObjectKey] { (byNode[node] ?? []).sorted() }
    func keys(ownedBy uid: String) -> [ObjectKey] { (byOwner[uid] ?? []).sorted() }
    func keys(in namespace: String) -> [ObjectKey] { (byNamespace[namespace] ?? []).sorted() }
    func selected(by selector: LabelSelector, in namespace: String) -> [FakePodState] {
        (byNamespace[namespace] ?? []).compactMap { facts[$0] }.filter { selector.matches($0.labels) }
            .sorted { $0.key < $1.key }
    }
    /// Returns how many pods of one owner are on the node.
    func count(on node: String, ownedBy uid: String) -> Int {
        (byNode[node] ?? []).count { facts[$0]?.owner?.uid == uid }
    }

    /// Returns all other pods if `pod` has inter-pod rules, such as pod affinity. Otherwise returns only the pods with
    /// required anti-affinity.
    func podsAffectingScheduling(of pod: FakePodState) -> [FakePodState] {
        let candidates =
            pod.rules.pod.hasInterPodRules ? Array(facts.values) : withAntiAffinity.compactMap { facts[$0] }
        return candidates.filter { $0.node != nil && !$0.isFinished && $0.uid != pod.uid }
    }
    func owned(by uid: String) -> [FakePodState] { keys(ownedBy: uid).compactMap { facts[$0] } }
}

/// The parsed state of a node, for the fake scheduler and controllers.
struct FakeNodeState: Sendable {
    let node: Node

    init(_ key: ObjectKey, _ object: FakeAPIJSONValue) {
        node = Node(
            name: key.name,
            labels: object.labels,
            taints: (object["spec", "taints"]?.array ?? []).compactMap(Taint.init(json:)),
            unschedulable: object["spec", "unschedulable"]?.bool ?? false,
            ready: object.condition("Ready") == "True",
            allocatable: ResourceAmounts(json: object["status", "allocatable"])
        )
    }
}
