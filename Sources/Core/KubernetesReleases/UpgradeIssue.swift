package import ClusterModel

/// A problem that a Kubernetes release causes for a node, an object or an argument.
package struct UpgradeIssue: Hashable, Sendable {
    package var change: ReleaseChange
    package var severity: ReleaseChange.Severity
    /// Names the affected thing and the effect on it.
    package var message: String
    package var fix: LocalizableMessage
    /// The affected component. Nil if the release change names none.
    package var component: String?

    /// True if the issue is about etcd, the kubelet or kube-proxy. These components stay unchanged in a trial upgrade
    /// (a control-plane upgrade that can still be rolled back).
    package var isOutsideTrial: Bool { change.kind == .etcd || ["etcd", "kubelet", "kube-proxy"].contains(component) }

    /// - Parameter subject: The start of the message, which names what is affected. The version and the effect are
    ///   appended, for example `: from 1.35 on …`.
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
