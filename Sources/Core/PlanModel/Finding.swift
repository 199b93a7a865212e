package import ClusterModel
package import KubernetesReleases

/// A result of the preflight checks, which the user should see before the first cordon.
package struct Finding: Hashable, Sendable {
    package enum Severity: String, Hashable, Sendable, Codable, CaseIterable {
        /// A blocking finding: the node cannot be drained.
        case obstacle
        /// The plan can run, but users might notice an effect.
        case warning
        /// For information only.
        case note
    }

    package var rule: Rule
    package var severity: Severity
    package var node: String?
    package var pod: PodID?
    /// The number of affected pods. `pod` is the first of them.
    package var pods: Int
    package var budget: BudgetID?
    /// The user types this pod, PDB, workload or node name to accept the finding. Nil if the finding cannot be
    /// accepted.
    ///
    /// A finding about an unused `Waiver` has that waiver's whole text here.
    package var subject: String?
    /// The affected workload.
    package var workload: WorkloadID?
    /// How long the workload is completely down, such as `for 2 min to 13 min`. Nil if other replicas keep serving.
    package var outage: LocalizableMessage?
    /// The change in a Kubernetes release that this finding is about, if any.
    package var fact: KubernetesBreakingChangeID?
    /// The control-plane nodes that must be upgraded before this finding's node, but cannot be.
    package var blockingControlPlaneNodes: [String] = []
    /// For a finding about an add-on: the upgrades that the add-on needs. Set if the cluster passes through several
    /// Kubernetes minor versions.
    package var addOnUpgrades: [AddOnUpgrade] = []
    /// The application of a workload that will be down, as `NAMESPACE/NAME`. Its workloads are shown as one outage.
    package var application: String?
    /// True if `--start-first` would avoid the outage.
    package var startFirstHelps = false
    /// True if a waiver for this obstacle would leave too few members for a majority. The plan then proposes none.
    package var waiverLosesMajority = false
    /// The description of the problem.
    package var problem: LocalizableMessage
    /// The suggested fix.
    package var advice: LocalizableMessage

    package init(
        rule: Rule,
        severity: Severity,
        node: String? = nil,
        pod: PodID? = nil,
        pods: Int = 1,
        budget: BudgetID? = nil,
        subject: String? = nil,
        workload: WorkloadID? = nil,
        outage: LocalizableMessage? = nil,
        fact: KubernetesBreakingChangeID? = nil,
        message: LocalizableMessage,
        fix: LocalizableMessage
    ) {
        self.subject = subject
        self.workload = workload
        self.outage = outage
        self.fact = fact
        self.rule = rule
        self.severity = severity
        self.node = node
        self.pod = pod
        self.pods = pods
        self.budget = budget
        (problem, advice) = (message, fix)
    }
}

extension Finding {
    /// The `subject` of `nothing-to-do` if the selector matches no node.
    package static let selectorSubject = "--selector"

    /// The English text of `problem`.
    package var message: String { "\(problem)" }
    /// The English text of `advice`.
    package var fix: String { "\(advice)" }

    /// True if the finding says that a workload has no pod that serves for some time.
    package var isOutage: Bool {
        guard severity != .obstacle else { return false }
        return outage != nil || rule == .singleReplica || rule == .wideBudget
            || rule.row.has(.sharedOutage)
            || rule == .singleWebhookPod && workload != nil
    }
}
