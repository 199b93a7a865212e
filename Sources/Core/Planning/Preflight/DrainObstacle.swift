import ClusterModel
import KubernetesReleases

/// A problem that blocks the drain of a node. If the user has accepted the problem with a waiver, the node stays in the
/// plan and the problem becomes a warning.
struct DrainObstacle {
    var node: Int
    var rule: Finding.Rule
    var pod: PodID?
    var budget: BudgetID?
    /// To accept this problem, the user gives one of these object names in a waiver. Empty if the problem cannot be
    /// accepted.
    ///
    /// If nil, the names of `pod` and its workload are used. If there is no pod, the name of the PDB is used, or else
    /// the name of the node.
    var subjects: [String]?
    var fact: ReleaseChangeID?
    var message: LocalizableMessage
    var fix: LocalizableMessage
    /// The index of the pod, if this blocking finding explains why that pod is unschedulable.
    var unschedulablePod: Int?
}
