import ClusterModel
import KubernetesReleases

/// A reason to skip a node. If a waiver matches, the node stays in the plan and the obstacle becomes a warning.
struct DrainObstacle {
    var node: Int
    var rule: Finding.Rule
    var pod: PodID?
    var budget: BudgetID?
    /// The names that a waiver may use. Empty if no waiver helps.
    ///
    /// Nil means the pod and its workload, otherwise the PDB, otherwise the node.
    var subjects: [String]?
    var fact: ReleaseChangeID?
    var message: LocalizableMessage
    var fix: LocalizableMessage
    /// The index of the pod, if this obstacle explains why the pod is unschedulable.
    var unschedulablePod: Int?
}
