import ClusterModel
import KubernetesReleases
import PlanModel

/// A problem that blocks the drain of a node. If the user has accepted the problem with a waiver, the node stays in the
/// plan and the problem becomes a warning.
struct DrainObstacle {
    var node: Int
    var rule: Finding.Rule
    var pod: PodID?
    var budget: BudgetID?
    /// The names that the user can pass to `--waive` to accept this problem. Empty if it cannot be accepted.
    ///
    /// Nil selects the default names: the pod and its workload, or else the PDB or node.
    var subjects: [String]?
    var fact: KubernetesBreakingChangeID?
    var message: LocalizableMessage
    var fix: LocalizableMessage
    /// See `Finding.waiverLosesMajority`.
    var waiverLosesMajority = false
    /// The index of the pod, if this blocking finding explains why that pod is unschedulable.
    var unschedulablePod: Int?
}
