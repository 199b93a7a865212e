/// A reason why the replacement of an evicted pod might not start, or might run elsewhere than the planner predicts.
package enum EvictionRisk: Hashable, Sendable {
    /// The pod spec uses a field that Evenkeel does not know, such as `containers.novel`.
    case unknownField(String)
    /// The replacement pod stays Pending until this scheduling gate is removed.
    case gate(String)
    /// The pod claims devices, such as GPUs, that Evenkeel cannot count. The value says why they cannot be counted.
    case devices(String)
    /// The pod uses a custom scheduler, whose rules are unknown.
    case scheduler(String)
    /// The pod belongs to this pod group. When one pod of the group stops, all of them stop.
    case group(PodID)
    /// The controller recreates the pod from another revision of its template.
    case revision(WorkloadID)
    /// A container was resized in place, and the template still has less memory. Both amounts are in bytes.
    case lessMemory(container: String, now: Int64, next: Int64)
    /// The template names another version of an image than the pod has.
    case otherImage(now: String, next: String)
    /// Evicting the pod now would do harm, so the user must first accept the risk. `fix` is the advice for the user.
    case forbidden(why: LocalizableMessage, fix: LocalizableMessage)
    /// The pod cannot be moved now, even if the user accepts the risk.
    case immovable(why: LocalizableMessage, fix: LocalizableMessage)

    /// The scheduler name that GKE sets with the autoscaling profile `optimize-utilization`.
    package static let gkeScheduler = "gke.io/optimize-utilization-scheduler"

    /// True if the planner cannot guarantee that a pod with this risk will run again after its eviction.
    package var preventsProof: Bool {
        switch self {
        case .unknownField, .gate, .devices, .forbidden, .immovable: true
        case .scheduler, .group, .revision, .lessMemory, .otherImage: false
        }
    }
}
