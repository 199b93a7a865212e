package import ClusterModel
package import DequeModule

/// A simulated Kubernetes cluster as a value: its objects, and the pending actions of its controllers and kubelets.
///
/// Nothing runs by itself: time passes only through ``advance(to:)``. The same seed and the same calls give the same
/// history.
package struct FakeKubernetes: Sendable {
    package var options: FakeKubernetesOptions
    package var faults = FakeAPIFaults()
    package internal(set) var now: Instant

    /// The latest requests that could change something, oldest first.
    package internal(set) var auditLog: Deque<AuditEntry> = []

    var store: FakeObjectStore
    var random: FakeClusterRandomGenerator
    /// A separate random number generator for audit IDs. With a shared generator, read requests would change the later
    /// random values of the simulation.
    var auditRandom: FakeClusterRandomGenerator
    var eventQueue = FakeClusterActionQueue()
    var pods = FakePodIndex()
    var nodes: [String: FakeNodeState] = [:]
    /// The selector of each PDB, by namespace.
    var budgetSelectors: [String: [ObjectKey: LabelSelector]] = [:]
    var queue = SchedulingQueue()
    var hosts: [String: FakeMachineState] = [:]
    /// The time at which each terminating pod stops, by pod UID.
    var stopTimes: [String: Instant] = [:]
    /// The events that are deferred while the controllers are stopped. Nil while they run.
    var deferredControllerEvents: [FakeClusterTimedAction]?
    var addressCounter = 0
    /// The time of the next periodic heartbeat of the kubelets.
    var nextHeartbeat: Instant
    /// The time of the last change of each node's Ready condition.
    var readinessSince: [String: Instant] = [:]
    /// The time since which each node has had a NoExecute taint.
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

    /// The time of the next event. Nil if no event is scheduled.
    package var nextEventTime: Instant? { eventQueue.nextTime }

    /// Performs all events that are due until `instant`, in order. Time never goes backwards.
    package mutating func advance(to instant: Instant) {
        while let (time, event) = eventQueue.next(until: instant) {
            now = max(now, time)
            perform(event)
        }
        now = max(now, instant)
        sendHeartbeats()
    }

    /// Advances time until no event is left, but by `limit` at most.
    ///
    /// - Returns: true if no event is left.
    @discardableResult
    package mutating func advanceUntilIdle(within limit: Duration = .seconds(600)) -> Bool {
        let end = now + limit
        while let next = nextEventTime {
            guard next <= end else { return false }
            advance(to: next)
        }
        return true
    }

    /// Simulates an etcd compaction. Afterwards, watches cannot resume from an earlier revision, and earlier continue
    /// tokens are expired.
    package mutating func compactHistory() { store.compact() }

    /// Stops or starts the controllers (Deployments, PDBs, taints and so on). The scheduler and the kubelets keep
    /// running.
    package mutating func setControllersRunning(_ running: Bool) {
        guard running, let held = deferredControllerEvents else {
            if !running { deferredControllerEvents = deferredControllerEvents ?? [] }
            return
        }
        deferredControllerEvents = nil
        for event in held { eventQueue.add(event, at: now + random.duration(in: options.controllerDelay)) }
    }

    /// Returns the object with this key, without `kind` and `apiVersion`.
    package func object(_ kind: ResourceKind, _ key: ObjectKey) -> FakeAPIJSONValue? { store[kind, key] }

    /// Returns all objects of a kind, sorted by namespace and name.
    package func objects(_ kind: ResourceKind) -> [(key: ObjectKey, object: FakeAPIJSONValue)] { store.all(kind) }

    mutating func scheduleAfter(_ delay: Duration, _ event: FakeClusterTimedAction) {
        eventQueue.add(event, at: now + delay)
    }

    mutating func reconcile(_ kind: ResourceKind, _ key: ObjectKey) {
        let delay = kind == .budget ? options.budgetDelay : options.controllerDelay
        scheduleAfter(random.duration(in: delay), .reconcile(kind, key))
    }
}

extension FakeKubernetes {
    private mutating func perform(_ event: FakeClusterTimedAction) {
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

    private mutating func performController(_ event: FakeClusterTimedAction) {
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
