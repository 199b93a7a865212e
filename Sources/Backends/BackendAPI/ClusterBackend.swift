package import ClusterModel

/// An orchestrator's cluster, as runs and commands use it. Only the edge makes one.
///
/// A part that the orchestrator does not have is nil: what needs it is refused with a word on it, or left out.
package protocol ClusterBackend: ClusterMaintenanceAPI {
    /// The orchestrator's name, for example `Kubernetes`.
    var system: String { get }
    /// What people call this cluster, where their settings do not say.
    var clusterName: String { get }
    /// How long a node can still be shown as Ready after its agent or its container runtime has stopped.
    var notReadyDelay: Duration { get }

    /// What tells this cluster from all others for as long as it lives; nil where it does not tell.
    func identity() async throws -> String?
    /// Asks the API once whether it is ready.
    ///
    /// - Throws: `ControlError` where it does not answer.
    func isReady() async throws -> Bool
    /// Returns if the API can see the present state of the cluster, so that a quiet watch means that nothing has changed.
    ///
    /// - Throws: `ControlError.unreachable` if the API does not answer, or cannot read its storage.
    func confirmLiveState() async throws
    /// The node as it is; nil where the cluster has none of this name.
    func readNode(_ name: String) async throws -> Node?
    /// Why a node that keeps its pods cannot be closed to new ones; nil where it can.
    var cordonUnsupportedReason: String? { get }
    /// Makes the node schedulable again.
    ///
    /// - Parameter owner: whose cordon it must be; nil for one that names nobody.
    func uncordon(node: String, cordonedBy owner: String?) async throws -> UncordonOutcome
    /// Why pods that were told to leave a node are still there, a sentence each.
    func evictionDelays(on node: String) async throws -> [String]

    /// Who has the cluster; nil where nobody has.
    func lock() async throws -> ClusterLock?
    /// Takes the cluster from `holder`.
    ///
    /// - Returns: who has it in truth, where that is another one; nothing was done then.
    func breakLock(of holder: String) async throws -> String?

    /// Starts a pod on a cordoned node, to check the node after its maintenance.
    var probePods: (any ProbePodAPI)? { get }
    /// Where a campaign is kept, so that another machine can take it over.
    var store: (any RunStateStore)? { get }
    /// Where the records of unattended maintenance are kept.
    var maintenanceRecords: (any MaintenanceRecordStore)? { get }
    /// What replacing a node needs.
    var nodeReplacement: (any NodeReplacementAPI)? { get }
    /// What emptying a node without its machine needs.
    var poweredOffNodes: (any PoweredOffNodeAPI)? { get }
    /// Where people who look at a node learn what is done to it.
    var eventRecorder: (any EventRecorder)? { get }
    /// What has to be on a machine before a pod can start there.
    var images: (any WorkloadImageSource)? { get }
    /// What the orchestrator tells of its own health.
    var health: (any HealthSource)? { get }
    /// What a snapshot in a file needs.
    var snapshots: (any SnapshotSource)? { get }

    /// Closes all connections; the backend is of no use afterwards.
    func shutdown() async throws
}

/// An orchestrator has these parts only where it says so.
extension ClusterBackend {
    package var cordonUnsupportedReason: String? { nil }
    package var probePods: (any ProbePodAPI)? { nil }
    package var store: (any RunStateStore)? { nil }
    package var maintenanceRecords: (any MaintenanceRecordStore)? { nil }
    package var nodeReplacement: (any NodeReplacementAPI)? { nil }
    package var poweredOffNodes: (any PoweredOffNodeAPI)? { nil }
    package var eventRecorder: (any EventRecorder)? { nil }
    package var images: (any WorkloadImageSource)? { nil }
    package var health: (any HealthSource)? { nil }
    package var snapshots: (any SnapshotSource)? { nil }
}

extension ClusterBackend {
    package func confirmLiveState() async throws { _ = try await isReady() }
    package func readNode(_ name: String) async throws -> Node? { try await snapshot().node(name) }
    package func leaseAcquireTime() async throws -> Instant? { try await lock()?.acquired }

    package func uncordon(node: String, owner: String) async throws -> UncordonOutcome {
        try await uncordon(node: node, cordonedBy: owner)
    }

    /// Takes the cluster from the one that is called so; of a longer name, the first word is enough: the run's own.
    ///
    /// - Returns: as ``breakLock(of:)`` does.
    package func breakLock(ofHolderNamed name: String) async throws -> String? {
        let holder = try await lock()?.holder ?? ""
        return try await breakLock(of: holder.hasPrefix("\(name) ") ? holder : name)
    }
}

/// Who has the cluster.
package struct ClusterLock: Hashable, Sendable {
    package var holder: String
    package var acquired: Instant?
    package var renewed: Instant?
    /// When it runs out unless it is renewed.
    package var expires: Instant?
    /// It ran out: the next run takes it.
    package var isExpired: Bool

    package init(holder: String, acquired: Instant?, renewed: Instant?, expires: Instant?, isExpired: Bool) {
        self.holder = holder
        self.acquired = acquired
        self.renewed = renewed
        self.expires = expires
        self.isExpired = isExpired
    }

    /// A lock that runs out when it has not been renewed for `duration`.
    package init(holder: String, acquired: Instant?, renewed: Instant?, duration: Duration, at now: Instant) {
        let expires = renewed.map { $0 + duration }
        let isExpired = expires.map { $0 < now } ?? true
        self.init(holder: holder, acquired: acquired, renewed: renewed, expires: expires, isExpired: isExpired)
    }
}
