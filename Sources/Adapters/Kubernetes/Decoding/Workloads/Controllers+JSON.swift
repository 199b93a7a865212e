import ClusterModel

/// A Deployment, ReplicaSet, StatefulSet, DaemonSet, ReplicationController or Job.
struct WorkloadController: Hashable {
    var workload: Workload
    var owner: OwnerReference?
    /// The pod template. Nil for kinds that create no pods directly, and for DaemonSets, whose pods never move.
    var template: PodTemplate?
    /// The revisions of a StatefulSet.
    var revisions = StatefulSetRevisions()
    /// Set if an evicted pod would get no replacement, or the replacement would return to the same node.
    private var ownEvictionRisk: EvictionRisk?
    private var indexFailureLimit: JobPerIndexFailureLimit?
    /// Set only for a Job of a JobSet.
    private var jobFailureReason: String?
    private var restartAttempt = 0

    init(kind: String, json cursor: inout JSONCursor, _ shared: JSONParseCache = JSONParseCache()) throws {
        var head = ObjectMetadata()
        var state = WorkloadSpecAndStatus(kind)
        let annotations = Self.annotations(of: kind)
        try cursor.object { cursor, key in
            switch key {
            case "metadata": try head.read(&cursor, shared, annotations: annotations)
            case "spec": try state.readSpec(&cursor, shared)
            case "status": try state.readStatus(&cursor)
            default: try cursor.skip()
            }
        }
        self.init(head, state)
    }

    private init(_ head: ObjectMetadata, _ state: WorkloadSpecAndStatus) {
        let id = WorkloadID(kind: state.kind, namespace: head.namespaceOrDefault, name: head.name)
        let wanted = id.keepsReplicas ? state.replicas ?? 1 : nil
        workload = Workload(id: id, replicas: wanted, minReadySeconds: state.minReadySeconds)
        if let lock = head.annotations[KuredLock.annotation] { workload.lockedNodes = KuredLock.nodes(in: lock) }
        let canStartFirst = state.startsNewPodFirst && wanted == 1
        let moveMode = head.annotations[Workload.moveAnnotation]
        workload.startsFirst = canStartFirst && moveMode == Workload.startFirst
        if canStartFirst, moveMode == nil { workload.startFirstOption = .flag }
        workload.usesRecreateStrategy = state.hasRecreateStrategy
        workload.failure = state.replicaFailure
        workload.isOrdered = state.isOrdered
        workload.scaledToZeroLabels = state.scaledToZeroLabels
        workload.revisions = state.revisions.mayChangePods ? state.revisions : nil
        owner = head.owner
        template = state.template
        revisions = state.revisions
        ownEvictionRisk = state.evictionRisk
        indexFailureLimit = state.indexFailureLimit
        workload.jobFailures = state.jobFailures
        if state.kind == "Job", owner?.kind == JobSet.kind {
            jobFailureReason = state.jobFailureReason
            restartAttempt = head.labels[JobSet.attemptLabel].flatMap { Int32($0) }.map(Int.init) ?? 0
            workload.restarts = .unknown
        }
        if parent == nil, wanted != nil || state.kind == "Job" {
            workload.owner = head.owner.map { OwnerReference(kind: $0.kind, name: $0.name, apiVersion: $0.apiVersion) }
        }
    }

    /// The same controller, without the failure limits of a Job that its JobSet would create again.
    func restarted(by jobSets: [PodID: JobSet]) -> WorkloadController {
        guard let jobFailureReason, let owner,
            let set = jobSets[PodID(namespace: workload.id.namespace, name: owner.name)]
        else { return self }
        let left = set.restartsLeft(afterFailureOf: workload.id.name, reason: jobFailureReason, attempt: restartAttempt)
        var job = self
        let failsAtOnce =
            workload.jobFailures?.remaining == 0 || ownEvictionRisk != nil || indexFailureLimit?.failures == 0
        job.workload.restarts = left > 0 && failsAtOnce ? .left(left) : nil
        if left == 0 { return job }
        (job.workload.jobFailures, job.indexFailureLimit) = (nil, nil)
        job.ownEvictionRisk = template?.evictionRisk
        return job
    }

    private static func annotations(of kind: String) -> ObjectMetadata.AnnotationFilter {
        switch kind {
        case "DaemonSet": .one(KuredLock.annotation)
        case "Deployment": .one(Workload.moveAnnotation)
        default: .none
        }
    }

    func workload(under policy: StartFirstPolicy) -> Workload {
        guard workload.startFirstOption == .flag, policy.mode != .off else { return workload }
        var workload = workload
        workload.startsFirst = policy.mode == .always || policy.isPermitted(in: workload.id.namespace)
        workload.startFirstOption = workload.startsFirst ? nil : .permission
        return workload
    }

    /// The reason why a pod of this controller should not be evicted, if any.
    ///
    /// - Parameter failures: for an indexed Job, how many earlier pods with the same completion index have failed.
    func evictionRisk(after failures: Int) -> EvictionRisk? {
        ownEvictionRisk ?? indexFailureLimit.flatMap { failures < $0.failures ? nil : $0.risk }
    }

    /// For an indexed Job: how many more pods with the same completion index may fail before the index fails. Nil
    /// without `backoffLimitPerIndex`.
    func failuresLeft(after failures: Int) -> Int? { indexFailureLimit.map { max(0, $0.failures - failures) } }

    /// The Deployment or Argo Rollout that owns this ReplicaSet.
    ///
    /// Nil for other owners, such as a CronJob, because Evenkeel does not know their replica count.
    var parent: WorkloadID? {
        guard let owner, OwnerReference(kind: workload.id.kind, name: "").replacesAtOnce else { return nil }
        let parentID = WorkloadID(kind: owner.kind, namespace: workload.id.namespace, name: owner.name)
        return parentID.hasInterchangeablePods ? parentID : nil
    }
}
