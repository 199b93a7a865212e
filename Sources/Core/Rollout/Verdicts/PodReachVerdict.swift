package import ClusterModel

/// What the sources have got from one port of a Service on one pod.
package struct PortAnswer: Sendable {
    package let port: Int
    fileprivate let result: ConnectionResult
    fileprivate let source: String
    fileprivate let hasReadinessProbe: Bool

    package init(port: Int, _ result: ConnectionResult, from source: String, hasReadinessProbe: Bool) {
        (self.port, self.result, self.source, self.hasReadinessProbe) = (port, result, source, hasReadinessProbe)
    }

    package var isOpen: Bool { result == .open }
}

/// Tells whether a pod that cannot be reached blames its maintained node.
package enum PodReachVerdict {
    /// Returns a pod of the same workload on a node without maintenance. A NetworkPolicy that is newer than the baseline
    /// blocks that one too.
    package static func sibling(of pod: Pod, in run: RunView) -> Pod? {
        run.cluster?.snapshot.pods.first { other in
            other.workload == pod.workload && other.isHealthy && other.node != pod.node
                && other.node.flatMap { run.nodes[$0]?.isUntouched } != false
        }
    }

    /// - Parameter ports: nil if no connection could be tried.
    package static func result(
        of pod: Pod,
        on node: String,
        _ ports: [PortAnswer]?,
        unreachableSibling: PodID?,
        in run: RunView
    ) -> (result: PodReachability.Result, gaps: [CheckGap]) {
        func unknown(_ reason: LocalizableMessage) -> (PodReachability.Result, [CheckGap]) {
            (.unknown, [CheckGap(.connectionsToPods, on: node, because: reason)])
        }
        guard let ports else {
            let noData = PodReachability.Result.noData(reason: "no connection to it could be tried")
            guard ControlNodes.sources(for: pod, except: node, in: run).isEmpty else { return (noData, []) }
            // All its sources are in maintenance. A pod that has an answer already keeps it.
            guard let waiting = FailingPods.podsToReach(in: run).first(where: { $0.pod.uid == pod.uid }) else {
                return (.unknown, [])
            }
            return waiting.isNew ? unknown("no other node could try them for \(node)") : (noData, [])
        }
        guard let failed = ports.first(where: { !$0.isOpen }) else { return (.reached, []) }
        if let unreachableSibling {
            return unknown("\(unreachableSibling) cannot be reached either, on a node without maintenance")
        }
        let isRefused = failed.result == .refused
        let reason: LocalizableMessage =
            isRefused
            ? "port \(failed.port) refuses connections from \(failed.source)"
            : "port \(failed.port) does not answer \(failed.source)"
        return (.failed(reason: reason, mayOpenLater: isRefused && !failed.hasReadinessProbe), [])
    }
}
