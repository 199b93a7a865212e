/// Something about a pod that decides where or whether its successor runs, and that no rule here can judge.
package enum EvictionRisk: Hashable, Sendable {
    /// Uses a field of the pod's spec that nobody here knows (`containers.novel`).
    case unknownField(String)
    /// Its successor stays Pending until somebody takes this scheduling gate away.
    case gate(String)
    /// Claims devices that cannot be counted, and why.
    case devices(String)
    /// Another scheduler than the cluster's own places it, by rules of its own.
    case scheduler(String)
    /// When one pod of this group stops, all of them do.
    case group(PodID)
    /// Its controller makes it again by another revision of its template.
    case revision(WorkloadID)
    /// Its orchestrator would do harm if it were moved now.
    case forbidden(why: LocalizableMessage, fix: LocalizableMessage)
    /// No run can move it now, and no waiver changes that.
    case immovable(why: LocalizableMessage, fix: LocalizableMessage)

    /// GKE gives it to the pods of a cluster whose nodes are to be well used.
    package static let gkeScheduler = "gke.io/optimize-utilization-scheduler"

    /// No place for such a pod can be called proven.
    package var preventsProof: Bool {
        switch self {
        case .unknownField, .gate, .devices, .forbidden, .immovable: true
        case .scheduler, .group, .revision: false
        }
    }
}
