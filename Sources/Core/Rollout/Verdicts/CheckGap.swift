package import ClusterModel

/// A check that the run could not make, for a node or for the whole run.
package struct CheckGap: Hashable, Sendable {
    private let check: SkippedCheck
    private let node: String?
    private let reason: LocalizableMessage

    package init(_ check: SkippedCheck, on node: String? = nil, because reason: LocalizableMessage) {
        (self.check, self.node, self.reason) = (check, node, reason)
    }

    /// Nil if the journal has this gap already.
    package func event(in run: RunView) -> RunEvent? {
        if run.recorded.skippedChecks[check]?.contains(node) == true { return nil }
        return .checkSkipped(check: check, reason: reason, node: node)
    }
}
