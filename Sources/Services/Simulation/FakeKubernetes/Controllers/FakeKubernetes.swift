package import ClusterModel
package import DequeModule

/// A Kubernetes cluster as a value: objects, the controllers' and kubelets' next deeds, and nothing that runs by itself.
///
/// Time comes in by ``advance(to:)``; the same seed and the same calls give the same history.
package struct FakeKubernetes: Sendable {
    package var options: FakeKubernetesOptions
    package var faults = FakeAPIFaults()
    package internal(set) var now: Instant

    /// The latest requests that could change something, oldest first.
    package internal(set) var auditLog: Deque<AuditEntry> = []
    /// How many requests there have been, those that only read included.
    package internal(set) var requestCount = 0

    var store: FakeObjectStore
    var random: FakeClusterRandomGenerator
    /// Apart from ``random``, so that reading changes nothing in what happens.
    var auditRandom: FakeClusterRandomGenerator
    var eventQueue = FakeClusterEventQueue()
    var pods = FakePodIndex()
    var nodes: [String: FakeNodeState] = [:]
    /// What each budget selects, by namespace.
    var budgets: [String: [ObjectKey: LabelSelector]] = [:]
    var queue = SchedulingQueue()
    var hosts: [String: FakeMachineState] = [:]
    /// When a terminating pod is gone, by its UID.
    var stopTimes: [String: Instant] = [:]
    /// Events of the controllers while they are stopped.
    var deferredControllerEvents: [FakeClusterEvent]?
    var addressCounter = 0
    /// When the kubelets report next, if nothing changes until then.
    var nextHeartbeat: Instant
    /// Since when a node's Ready condition says what it says.
    var readinessSince: [String: Instant] = [:]
    /// Since when a node has had a NoExecute taint.
    var taintedSince: [String: Instant] = [:]

    package init(seed: UInt64, startingAt instant: Instant, options: FakeKubernetesOptions = FakeKubernetesOptions()) {
        self.options = options
        now = instant
        nextHeartbeat = instant + options.heartbeatInterval
        store = FakeObjectStore(historyLimit: options.historyLimit)
        random = FakeClusterRandomGenerator(seed: seed)
        auditRandom = FakeClusterRandomGenerator(seed: ~seed)
        for name in ["default", "kube-system", "kube-public", "kube-node-lease"] { ensureNamespace(name) }
    }

    /// The resourceVersion of the latest write.
    package var resourceVersion: Int { store.revision }

    /// When something happens next, or nil where the cluster is at rest.
    package var nextEventTime: Instant? { eventQueue.nextTime }

    /// Lets everything happen that is due until `instant`, in order. Never goes back in time.
    package mutating func advance(to instant: Instant) {
        while let (time, event) = eventQueue.next(until: instant) {
            now = max(now, time)
            perform(event)
        }
        now = max(now, instant)
        sendHeartbeats()
    }

    /// Advances until nothing is left to happen, at most for `limit`.
    ///
    /// - Returns: whether the cluster came to rest.
    @discardableResult
    package mutating func advanceUntilIdle(within limit: Duration = .seconds(600)) -> Bool {
        let end = now + limit
        while let next = nextEventTime {
            guard next <= end else { return false }
            advance(to: next)
        }
        return true
    }

    /// Makes every watch from before now, and every continue token, expire: what an etcd compaction does.
    package mutating func compactHistory() { store.compact() }

    /// Stops or starts the controllers (deployments, budgets, taints and so on); scheduler and kubelets go on.
    package mutating func setControllersRunning(_ running: Bool) {
        guard running, let held = deferredControllerEvents else {
            if !running { deferredControllerEvents = deferredControllerEvents ?? [] }
            return
        }
        deferredControllerEvents = nil
        for event in held { eventQueue.add(event, at: now + random.duration(in: options.controllerDelay)) }
    }

    /// The object at a place, without `kind` and `apiVersion`.
    package func object(_ kind: ResourceKind, _ key: ObjectKey) -> FakeAPIJSONValue? { store[kind, key] }

    /// All objects of a kind by namespace and name.
    package func objects(_ kind: ResourceKind) -> [(key: ObjectKey, object: FakeAPIJSONValue)] { store.all(kind) }

    mutating func scheduleAfter(_ delay: Duration, _ event: FakeClusterEvent) { eventQueue.add(event, at: now + delay) }

    mutating func reconcile(_ kind: ResourceKind, _ key: ObjectKey) {
        let delay = kind == .budget ? options.budgetDelay : options.controllerDelay
        scheduleAfter(random.duration(in: delay), .reconcile(kind, key))
    }
}

extension FakeKubernetes {
    private mutating func perform(_ event: FakeClusterEvent) {
        switch event {
        case .reconcile, .taintNode, .evictUntoleratingPods:
            guard deferredControllerEvents == nil else {
                deferredControllerEvents?.append(event)
                return
            }
            performController(event)
        case .schedulePod: schedulePod()
        case .podStarts(let key, let uid): podStarts(key, uid: uid)
        case .podBecomesReady(let key, let uid): podBecomesReady(key, uid: uid)
        case .podCompletes(let key, let uid): podCompletes(key, uid: uid)
        case .podStops(let key, let uid): podStops(key, uid: uid)
        case .hostReturns(let name, let boot): hostReturns(name, boot: boot)
        case .hostHeartbeatExpires(let name, let boot): hostHeartbeatExpires(name, boot: boot)
        }
    }

    private mutating func performController(_ event: FakeClusterEvent) {
        switch event {
        case .reconcile(let kind, let key): reconcileNow(kind, key)
        case .taintNode(let name): updateTaints(node: name)
        case .evictUntoleratingPods(let name): evictUntoleratingPods(node: name)
        default: break
        }
    }

    private mutating func reconcileNow(_ kind: ResourceKind, _ key: ObjectKey) {
        switch kind {
        case .deployment: reconcileDeployment(key)
        case .replicaSet, .replicationController: reconcileReplicas(kind, key)
        case .statefulSet: reconcileStatefulSet(key)
        case .daemonSet: reconcileDaemonSet(key)
        case .job: reconcileJob(key)
        case .budget: reconcileBudget(key)
        case .namespace: finishNamespace(key)
        default: break
        }
    }
}
