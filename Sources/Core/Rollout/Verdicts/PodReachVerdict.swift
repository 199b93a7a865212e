package import ClusterModel

/// What the sources have got from one port of a Service on one pod.
package struct PortAnswer: Sendable {
    package let port: Int
    /// The answer to `GET /`. Nil unless the port speaks HTTP, and has answered in time.
    package let status: Int?
    fileprivate let result: ConnectionResult
    fileprivate let source: String
    fileprivate let hasReadinessProbe: Bool

    package init(
        port: Int,
        _ result: ConnectionResult,
        status: Int? = nil,
        from source: String,
        hasReadinessProbe: Bool
    ) {
        self.status = status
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

    /// Returns a port that answers `GET /` with an error which the workload did not give before the maintenance.
    package static func portWithNewError(among ports: [PortAnswer], of pod: Pod, in run: RunView) -> PortAnswer? {
        let usual = pod.workload.flatMap { run.recorded.baseline?.httpStatuses?[$0] } ?? [:]
        // 429 is about the client's rate, and says nothing about the pod.
        return ports.first { answer in
            guard let status = answer.status, let usual = usual[answer.port] else { return false }
            return status >= 400 && status != 429 && status != usual
        }
    }

    /// Returns the control for an HTTP error: a replica of the same release on another node, if possible an untouched one.
    package static func replica(of pod: Pod, in run: RunView) -> Pod? {
        let replicas =
            run.cluster?.snapshot.pods.filter { $0.isHealthy && $0.node != pod.node && $0.revision == pod.revision }
            ?? []
        return replicas.first { $0.node.map(run.hasHadSteps) == false } ?? replicas.first
    }

    /// Judges a port with a new error. It counts only if the replica gives the usual answer now.
    package static func result(
        ofError port: PortAnswer,
        of pod: Pod,
        control: [PortAnswer],
        in run: RunView
    ) -> PodReachability.Result {
        let usual = pod.workload.flatMap { run.recorded.baseline?.httpStatuses?[$0]?[port.port] }
        guard let usual, let status = port.status,
            control.contains(where: { $0.port == port.port && $0.status == usual })
        else { return .reached }
        return .failed(
            reason: """
                GET / on port \(port.port) returns HTTP \(status), but a replica on another node returns HTTP \(usual)
                """,
            // An application that warms up can say so with 503, although it is Ready.
            mayOpenLater: status == 503 || !port.hasReadinessProbe
        )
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
            let noData = PodReachability.Result.noData(reason: "connectivity to the pod could not be tested")
            guard ControlNodes.sources(for: pod, except: node, in: run).isEmpty else { return (noData, []) }
            // All its sources are in maintenance. A pod that has an answer already keeps it.
            guard let waiting = FailingPods.podsToReach(in: run).first(where: { $0.pod.uid == pod.uid }) else {
                return (.unknown, [])
            }
            return waiting.isNew ? unknown("no other node was available to test connectivity to \(node)") : (noData, [])
        }
        guard let failed = ports.first(where: { !$0.isOpen }) else { return (.reached, []) }
        if let unreachableSibling {
            return unknown(
                """
                the result would be inconclusive, because \(unreachableSibling) is unreachable even on a node that \
                this run has not touched
                """
            )
        }
        let isRefused = failed.result == .refused
        let reason: LocalizableMessage =
            isRefused
            ? "port \(failed.port) refuses connections from \(failed.source)"
            : "port \(failed.port) does not respond to connections from \(failed.source)"
        return (.failed(reason: reason, mayOpenLater: isRefused && !failed.hasReadinessProbe), [])
    }
}
