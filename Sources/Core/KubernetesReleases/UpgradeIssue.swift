package import ClusterModel

/// A problem that a Kubernetes release causes for a node, an object or an argument.
package struct UpgradeIssue: Hashable, Sendable {
    package var change: KubernetesBreakingChange
    package var severity: KubernetesBreakingChange.Severity
    /// The message for the user. It names the affected node, object or argument, and says what the Kubernetes release
    /// does to it.
    package var message: String
    package var fix: LocalizableMessage
    /// The affected component. Nil if the release change names none.
    package var component: String?

    /// True for etcd, the kubelet and kube-proxy, which an upgrade with `--trial` leaves unchanged.
    package var isOutsideTrial: Bool { change.kind == .etcd || ["etcd", "kubelet", "kube-proxy"].contains(component) }

    package var isAboutAddOn: Bool { change.when?.addOn != nil }

    /// Creates an issue with a message such as `<subject>: from 1.35 on <effect>`.
    ///
    /// - Parameter subject: The affected node, object or argument.
    init(
        _ change: KubernetesBreakingChange,
        _ subject: String,
        effect: String,
        severity: KubernetesBreakingChange.Severity? = nil,
        fix: String? = nil
    ) {
        self.change = change
        self.severity = severity ?? change.severity
        message = "\(subject): as of Kubernetes 1.\(change.minor), \(effect)"
        self.fix = LocalizableMessage(fix ?? change.advice)
        component = change.component
    }
}
