import ClusterModel

/// A Deployment, ReplicaSet, StatefulSet, DaemonSet, ReplicationController or Job.
struct WorkloadController: Hashable {
    var workload: Workload
    var owner: OwnerReference?
    /// What it makes pods from; nil for kinds that make none themselves, and for DaemonSets, whose pods never move.
    var template: PodTemplate?
    /// Of a StatefulSet.
    var revisions = StatefulSetRevisions()
    /// Its rollout starts the new pod before the old one ends, and nobody has said how it is to move.
    private var mayStartFirst = false
    /// Why a pod of it that leaves now would not come back, or would come back to where it was.
    private var ownEvictionRisk: EvictionRisk?
    private var indexFailureLimit: JobIndexFailureLimit?

    init(kind: String, json cursor: inout JSONCursor, _ shared: ParseCache = ParseCache()) throws {
        var head = ObjectMetadata()
        var state = WorkloadControllerState(kind)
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

    private init(_ head: ObjectMetadata, _ state: WorkloadControllerState) {
        let id = WorkloadID(kind: state.kind, namespace: head.namespaceOrDefault, name: head.name)
        let wanted = id.keepsReplicas ? state.replicas ?? 1 : nil
        workload = Workload(id: id, replicas: wanted, minReadySeconds: state.minReadySeconds)
        if let lock = head.annotations[KuredLock.annotation] { workload.lockedNodes = KuredLock.nodes(in: lock) }
        let canStartFirst = state.surges && wanted == 1
        let moveMode = head.annotations[Workload.moveAnnotation]
        workload.startsFirst = canStartFirst && moveMode == Workload.startFirst
        mayStartFirst = canStartFirst && moveMode == nil && !Self.isManagedByGitOps(head)
        workload.usesRecreateStrategy = state.isRecreated
        workload.failure = state.failure
        workload.isOrdered = state.isOrdered
        workload.scaledToZeroLabels = state.scaledToZeroLabels
        workload.revisions = state.revisions.mayChangePods ? state.revisions : nil
        owner = head.owner
        template = state.template
        revisions = state.revisions
        ownEvictionRisk = state.evictionRisk
        indexFailureLimit = state.indexFailureLimit
        workload.jobFailures = state.jobFailures
        if parent == nil, wanted != nil || state.kind == "Job" {
            workload.owner = head.owner.map { OwnerReference(kind: $0.kind, name: $0.name) }
        }
    }

    private static func annotations(of kind: String) -> ObjectMetadata.AnnotationFilter {
        switch kind {
        case "DaemonSet": .one(KuredLock.annotation)
        case "Deployment": .only([Workload.moveAnnotation] + syncAnnotations)
        default: .none
        }
    }

    /// Argo CD takes changes back that are not in Git, and the rollout with them (argo-cd#28769, argo-helm#3654). Flux may be set up
    /// to do so, too.
    private static func isManagedByGitOps(_ head: ObjectMetadata) -> Bool {
        syncAnnotations.contains { head.annotations[$0] != nil } || syncLabels.contains { head.labels[$0] != nil }
    }

    static let syncAnnotations = ["argocd.argoproj.io/tracking-id"]
    static let syncLabels = [
        "argocd.argoproj.io/instance", "kustomize.toolkit.fluxcd.io/name", "helm.toolkit.fluxcd.io/name",
    ]

    /// The workload as it moves in this cluster.
    ///
    /// - Parameter byDefault: whether those that can start their new pod first do so unless somebody says otherwise.
    func workload(startingFirst byDefault: Bool) -> Workload {
        var workload = workload
        if byDefault, mayStartFirst { workload.startsFirst = true }
        return workload
    }

    /// Why a pod of it had better stay where it is.
    ///
    /// - Parameter failures: how many pods of the same index of a Job have failed.
    func evictionRisk(after failures: Int) -> EvictionRisk? {
        ownEvictionRisk ?? indexFailureLimit.flatMap { failures < $0.failures ? nil : $0.risk }
    }

    /// How often pods of the same index of a Job may still fail; nil where the index has no limit of its own.
    func failuresLeft(after failures: Int) -> Int? { indexFailureLimit.map { max(0, $0.failures - failures) } }

    /// The workload it is a part of: a ReplicaSet's Deployment or Argo Rollout.
    ///
    /// Other controllers are workloads of their own: a CronJob's Jobs, an operator's StatefulSets. Only of those it is known how
    /// many pods they keep.
    var parent: WorkloadID? {
        guard let owner, OwnerReference(kind: workload.id.kind, name: "").replacesAtOnce else { return nil }
        let parentID = WorkloadID(kind: owner.kind, namespace: workload.id.namespace, name: owner.name)
        return parentID.hasInterchangeablePods ? parentID : nil
    }
}
