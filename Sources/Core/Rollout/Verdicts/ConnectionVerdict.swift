package import ClusterModel

/// What has become of the paths that worked before a node's steps.
package struct PathComparison: Sendable {
    package var losses: [LostPath] = []
    /// Paths whose tests have ended with an error.
    package var unanswered: [NetworkPath] = []
    /// Paths that say nothing about the node, each with the reason.
    package var notCompared: [(path: NetworkPath, reason: LocalizableMessage)] = []

    package init() {}
}

/// Tells which connections a node must have after its steps, and judges their tests.
package enum ConnectionVerdict {
    package static let untried = FailedAttempt(.noData, "the node's connectivity could not be tested")
    package static func withoutWaived(_ paths: [NetworkPath], _ waivers: MachineWaivers) -> [NetworkPath] {
        paths.filter { waivers.waiver(of: $0.code, on: nil) == nil }
    }

    /// Throws unless all required paths work.
    ///
    /// - Returns: the paths that say nothing about the node.
    package static func gaps(
        in comparison: PathComparison,
        on node: String,
        _ run: RunView
    ) throws(FailedAttempt) -> [CheckGap] {
        if let first = comparison.losses.first {
            let texts = LostPath.texts(of: comparison.losses, on: node)
            let shown = Array(texts.prefix(3)).joined(separator: "; ")
            let list: LocalizableMessage = texts.count > 3 ? "\(shown); and \(texts.count - 3) more" : shown
            let reason: LocalizableMessage =
                first.path.test.kind == .podEnvironment
                ? """
                \(list); Evenkeel's test pod did not have this problem before maintenance (check ID: \
                \(first.path.code))
                """
                : "\(list); the check `\(first.path.code)` passed before maintenance"
            throw FailedAttempt(.loss, reason)
        }
        guard comparison.unanswered.isEmpty else { throw untried }
        // A node in service has had its comparison. Since then, the next drain has moved the pods that it was tried with.
        if run.isBackInService(node) { return [] }
        return comparison.notCompared.map { CheckGap($0.path.check, on: node, because: $0.reason) }
    }

    /// Judges tests before the node's steps that have ended with an error. It throws until the last attempt, and then
    /// stops the run: without these tests, nothing would show what the steps break.
    package static func event(afterErrorsOn node: String, in run: RunView) throws(FailedAttempt) -> RunEvent {
        guard run.attempts(of: .tryConnections(node: node))?.isLast == true else { throw untried }
        return .drifted(reason: "the connectivity checks on \(node) did not complete; use `--debug` to see why")
    }

    /// Returns the kinds of connections that the probe pod does not have before the node's steps.
    package static func gaps(
        inPodPaths paths: [NetworkPath],
        on node: String,
        hasPeers: Bool,
        _ waivers: MachineWaivers
    ) -> [CheckGap] {
        let reason: LocalizableMessage =
            "connectivity could not be measured for \(node) before maintenance, so there is nothing to compare with"
        var gaps: [CheckGap] = []
        if !paths.contains(where: { $0.check == .kubeletRequests }),
            waivers.waiver(of: "connection/kubelet", on: nil) == nil
        {
            let reason: LocalizableMessage =
                """
                they did not work before maintenance either; make sure that Evenkeel has the permissions in \
                docs/rbac.yaml
                """
            gaps.append(CheckGap(.kubeletRequests, on: node, because: reason))
        }
        if hasPeers, !paths.contains(where: { $0.check == .connectionsToPods }) {
            gaps.append(CheckGap(.connectionsToPods, on: node, because: reason))
        }
        if !paths.contains(where: { $0.test.kind == .dns }) || !paths.contains(where: { $0.destination == .api }) {
            gaps.append(CheckGap(.connectionsFromPods, on: node, because: reason))
        }
        return gaps
    }
}
