package import ClusterModel
import PlanModel

package enum WaveValidationResult: Hashable, Sendable {
    /// The wave is safe to start. `waiting` lists the pods that fit on no other node. These pods stay Pending until
    /// their own node is back.
    case safe(waiting: Set<PodID> = [])
    /// The planned wave is no longer safe, so the remaining nodes were planned again. The associated value `by` has the
    /// new waves.
    case replaced(reason: LocalizableMessage, by: [PlannedWave])
    /// No wave is safe to start on the live cluster now. `fix` is advice for the user on how to remove the cause.
    case blocked(reason: LocalizableMessage, fix: LocalizableMessage? = nil)
}
