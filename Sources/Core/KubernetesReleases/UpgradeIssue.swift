package import ClusterModel

/// What a release holds against a node, an object or an argument.
package struct UpgradeIssue: Hashable, Sendable {
    package var change: ReleaseChange
    package var severity: ReleaseChange.Severity
    /// What is concerned, and what happens to it.
    package var message: String
    /// What to do about it.
    package var fix: LocalizableMessage
    /// The program that is concerned; nil if the fact names none.
    package var component: String?

    /// Whether it is about etcd, a kubelet or kube-proxy. A trial upgrade leaves these at their versions.
    package var isOutsideTrial: Bool { change.kind == .etcd || ["etcd", "kubelet", "kube-proxy"].contains(component) }

    /// - Parameter subject: who has or does what, to be followed by `: from 1.35 on`.
    init(
        _ change: ReleaseChange,
        _ subject: String,
        effect: String,
        severity: ReleaseChange.Severity? = nil,
        fix: String? = nil
    ) {
        self.change = change
        self.severity = severity ?? change.severity
        message = "\(subject): from 1.\(change.minor) on \(effect)"
        self.fix = LocalizableMessage(fix ?? change.advice)
        component = change.component
    }
}
