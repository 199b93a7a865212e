package import ClusterModel
package import KubernetesReleases

/// Something the operator should know of before the first cordon.
package struct Finding: Hashable, Sendable {
    package enum Severity: String, Hashable, Sendable, Codable, CaseIterable {
        /// Its node cannot be taken out of service.
        case obstacle
        /// The campaign goes on, but somebody may feel it.
        case warning
        /// Worth knowing.
        case note
    }

    package var rule: Rule
    package var severity: Severity
    package var node: String?
    package var pod: PodID?
    /// How many pods it is about: `pod` is the first of them.
    package var pods: Int
    package var budget: BudgetID?
    /// What a waiver would name: a pod, a budget, a workload or a node; nil where none is possible. Of a waiver without effect, its
    /// whole text.
    package var subject: String?
    /// The workload whose users may notice.
    package var workload: WorkloadID?
    /// How long that workload is down, as none of its pods serves meanwhile: `for 2 min to 13 min`. Nil if others stand in.
    package var outage: LocalizableMessage?
    /// What a release takes away or demands, if it is about that.
    package var fact: ReleaseChangeID?
    /// Of a node that waits for the control plane: the control-plane nodes that cannot be upgraded.
    package var waitsFor: [String] = []
    /// What is wrong, with its numbers.
    package var problem: LocalizableMessage
    /// What to do about it.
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
    /// What is wrong, in English.
    package var message: String { "\(problem)" }
    /// What to do about it, in English.
    package var fix: String { "\(advice)" }

    /// The data stays on its node when the pod leaves; that of an emptyDir volume is gone, wherever the pod was.
    package var leavesData: Bool { rule == .emptyDirectory && node != nil }
}
