package import ClusterModel
package import KubernetesReleases

/// A result of the preflight checks, which the user should see before the first cordon.
package struct Finding: Hashable, Sendable {
    package enum Severity: String, Hashable, Sendable, Codable, CaseIterable {
        /// A blocking finding: the node cannot be drained.
        case obstacle
        /// The plan can run, but users may notice an effect.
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
    /// The name of the pod, PDB, workload or node that the user types to accept this finding. Nil if it cannot be
    /// accepted.
    ///
    /// In a finding about an unused waiver (an accepted finding), this is the waiver's whole text.
    package var subject: String?
    /// The affected workload.
    package var workload: WorkloadID?
    /// How long the workload is completely down, such as `for 2 min to 13 min`. Nil if other replicas keep serving.
    package var outage: LocalizableMessage?
    /// The change in a Kubernetes release that this finding is about, if any.
    package var fact: ReleaseChangeID?
    /// The control-plane nodes that must be upgraded before this finding's node, but cannot be.
    package var blockingControlPlaneNodes: [String] = []
    /// When the finding's add-on is due, in an upgrade through several minor versions.
    package var addOnUpgrades: [AddOnUpgrade] = []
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
        fact: ReleaseChangeID? = nil,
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
    /// The English text of `problem`.
    package var message: String { "\(problem)" }
    /// The English text of `advice`.
    package var fix: String { "\(advice)" }

    /// True if hostPath data stays behind when the pod moves. Such findings share the rule `emptyDirectory` with lost
    /// emptyDir data.
    package var isAboutHostPathData: Bool { rule == .emptyDirectory && node != nil }
}
