/// Identifies a top-level owner of pods, such as a Deployment, StatefulSet, DaemonSet or Job.
package struct WorkloadID: Hashable, Sendable, Comparable, CustomStringConvertible {
    package var kind: String
    package var namespace: String
    package var name: String

    package init(kind: String, namespace: String, name: String) {
        self.kind = kind
        self.namespace = namespace
        self.name = name
    }

    /// Reads `KIND NAMESPACE/NAME`, the form of `description`.
    package init?(_ text: some StringProtocol) {
        let parts = text.split(separator: " ")
        guard parts.count == 2, let id = PodID(parts[1]) else { return nil }
        self.init(kind: String(parts[0]), namespace: id.namespace, name: id.name)
    }

    package var description: String { "\(kind) \(namespace)/\(name)" }

    /// The workload kind of a replicated Docker Swarm service.
    package static let serviceKind = "Service"
    /// The workload kind of a global Docker Swarm service, which runs one task on each host.
    package static let globalServiceKind = "GlobalService"

    package static func < (left: WorkloadID, right: WorkloadID) -> Bool {
        (left.namespace, left.name, left.kind) < (right.namespace, right.name, right.kind)
    }
}

/// A controller of pods, with its desired replica count.
package struct Workload: Hashable, Sendable {
    package var id: WorkloadID
    /// The desired number of pods. Nil for kinds without a replica count, such as a DaemonSet or a Job.
    package var replicas: Int?
    /// Seconds a pod must be ready before it counts as available.
    package var minReadySeconds: Int
    /// The nodes that this workload has locked for its own maintenance. For example, kured stores such a lock on its
    /// DaemonSet before it reboots a node.
    package var lockedNodes: [String] = []
    /// True if a pod is stopped only after its replacement is healthy, so the workload loses no capacity.
    package var startsFirst = false
    /// How the user can turn `startsFirst` on. Nil if that is not possible, or if an annotation has decided.
    package var startFirstOption: StartFirstOption?
    /// True for the update strategy `Recreate`. This usually means that two pods must not run at once.
    package var usesRecreateStrategy = false
    /// Why the controller cannot create pods now. Nil if it reports no failure.
    package var failure: String?
    /// True if a pod is created only after all lower ordinals are Ready (`podManagementPolicy: OrderedReady`).
    package var isOrdered = false
    /// The owner that manages the workload and reverts changes to it, such as an operator's custom resource.
    package var owner: OwnerReference?
    /// The labels of the pod template. Set only for a workload that is scaled to zero.
    package var scaledToZeroLabels: Labels?
    /// The revisions of a StatefulSet. Set only if an evicted pod might be recreated from a different revision than its
    /// own.
    package var revisions: StatefulSetRevisions?
    /// The Job's number of failed pods and its `backoffLimit`. Set only for a Job that counts an evicted pod as failed.
    package var jobFailures: JobFailureCount?
    /// Set if an eviction may make the owner of this Job restart it.
    package var restarts: JobRestarts?

    /// The annotation with which users ask to start a replacement pod before the old pod is stopped. In Docker Swarm it
    /// is a service label.
    package static let moveAnnotation = "evenkeel.io/move"
    package static let startFirst = "start-first"

    package init(id: WorkloadID, replicas: Int? = nil, minReadySeconds: Int = 0) {
        self.id = id
        self.replicas = replicas
        self.minReadySeconds = minReadySeconds
    }

    /// Creates a workload by summing the replicas of its parts, such as ReplicaSets. Used for kinds that Evenkeel does
    /// not read from the API, such as Argo Rollouts.
    package init(id: WorkloadID, parts: some Collection<Workload>) {
        let wanted = parts.reduce(0) { $0 + ($1.replicas ?? 0) }
        self.init(id: id, replicas: wanted, minReadySeconds: parts.map(\.minReadySeconds).max() ?? 0)
        let inOrder = parts.sorted { $0.id < $1.id }
        failure = inOrder.compactMap(\.failure).first
        if wanted == 0 { scaledToZeroLabels = inOrder.compactMap(\.scaledToZeroLabels).first }
    }
}
