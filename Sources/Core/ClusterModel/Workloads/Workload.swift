/// What owns pods at the top: a Deployment, StatefulSet, DaemonSet, Job, …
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

    /// A service of Docker Swarm with a number of replicas.
    package static let serviceKind = "Service"
    /// One that runs on each host that takes tasks.
    package static let globalServiceKind = "GlobalService"

    package static func < (left: WorkloadID, right: WorkloadID) -> Bool {
        (left.namespace, left.name, left.kind) < (right.namespace, right.name, right.kind)
    }
}

/// A controller of pods and how many it is to keep.
package struct Workload: Hashable, Sendable {
    package var id: WorkloadID
    /// Pods wanted; nil where the kind has no such number (a DaemonSet, a Job).
    package var replicas: Int?
    /// Seconds a pod must be ready before it counts as available.
    package var minReadySeconds: Int
    /// Nodes that its pods have locked for work of theirs, as a reboot manager does.
    package var lockedNodes: [String] = []
    /// A pod that is to leave stays until another one is healthy in its place: the workload misses none while it moves.
    package var startsFirst = false
    /// An update ends its old pods before it starts new ones (`Recreate`). Mostly, two of them must not run at once.
    package var usesRecreateStrategy = false
    /// Why its controller cannot make pods at present; nil where it can, as far as anybody says.
    package var failure: String?
    /// It makes a pod only once those with lower numbers are Ready (`podManagementPolicy: OrderedReady`).
    package var isOrdered = false
    /// What manages it, as an operator's own object does, and takes changes of it back.
    package var owner: OwnerReference?
    /// What its pods would have; known only of one that is to have none at present.
    package var scaledToZeroLabels: Labels?
    /// Of a StatefulSet whose pods may come back in another revision.
    package var revisions: StatefulSetRevisions?
    /// Of a Job that takes an evicted pod for a failed one.
    package var jobFailures: JobFailureCount?

    /// Asks for that: on a Deployment, or as a label on a service of Docker Swarm.
    package static let moveAnnotation = "evenkeel.io/move"
    package static let startFirst = "start-first"

    package init(id: WorkloadID, replicas: Int? = nil, minReadySeconds: Int = 0) {
        self.id = id
        self.replicas = replicas
        self.minReadySeconds = minReadySeconds
    }

    /// One that is not read itself, and wants what its parts want together.
    package init(id: WorkloadID, parts: some Collection<Workload>) {
        let wanted = parts.reduce(0) { $0 + ($1.replicas ?? 0) }
        self.init(id: id, replicas: wanted, minReadySeconds: parts.map(\.minReadySeconds).max() ?? 0)
        let inOrder = parts.sorted { $0.id < $1.id }
        failure = inOrder.compactMap(\.failure).first
        if wanted == 0 { scaledToZeroLabels = inOrder.compactMap(\.scaledToZeroLabels).first }
    }
}
