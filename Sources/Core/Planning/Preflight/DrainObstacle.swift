import ClusterModel
import KubernetesReleases

/// A problem that blocks the drain of a node. If the user has accepted the problem with a waiver, the node stays in the
/// plan and the problem becomes a warning.
struct DrainObstacle {
    var node: Int
    var rule: Finding.Rule
    var pod: PodID?
    var budget: BudgetID?
    /// The object names that the user can give in a waiver to accept this problem. Empty if the problem cannot be
    /// accepted.
    ///
    /// Nil selects default names: those of `pod` and its workload. Without a pod, the default is the name of the PDB,
    /// or else of the node.
    var subjects: [String]?
    var fact: ReleaseChangeID?
    var message: LocalizableMessage
    var fix: LocalizableMessage
    /// The index of the pod, if this blocking finding explains why that pod is unschedulable.
    var unschedulablePod: Int?
}
