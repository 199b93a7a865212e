package import ClusterModel
import PlanModel

/// Tells what follows from the inspection of a node, and from its witness.
package enum InPlaceVerdict {
    package static func events(after obstacle: InPlaceObstacle, on node: String) -> [RunEvent] {
        [.methodChosen(node: node, method: .drain, reason: obstacle.text)]
    }

    /// - Parameter obstacle: nil if the witness has survived.
    package static func events(afterWitnessOn node: String, _ obstacle: InPlaceObstacle?, in run: RunView) -> [RunEvent]
    {
        let isUnchanged = run.nodes[node]?.changedSteps.isEmpty == true
        let reason =
            obstacle?.text
            ?? (isUnchanged ? "the playbook made no changes to test" : nil)
        if run.spec.aheadCandidates.contains(node) {
            return [.aheadAdvanced(node: node, step: reason.map { .failed(reason: $0) } ?? .witnessSurvived)]
        }
        return [.inPlaceProofAdvanced(node: node, step: reason.map { .failed(reason: $0) } ?? .witnessSurvived)]
    }

    /// The node is drained first, and the step starts again.
    package static func events(beforeRebootOf node: String) -> [RunEvent] {
        let reason: LocalizableMessage = "the playbook requires a reboot"
        return [
            .inPlaceProofAdvanced(node: node, step: .failed(reason: reason)),
            .methodChosen(node: node, method: .drain, reason: reason),
        ]
    }

    /// The API server's address, if the node's probe pod has reached it before the steps.
    package static func witnessTarget(of node: String, in run: RunView) -> TCPEndpoint? {
        let path = run.recorded.nodeBaselines[node]?.paths.first {
            $0.destination == .api && $0.sources == [.probePod] && $0.test.kind == .tcp
        }
        return path.flatMap { path in path.test.port.map { TCPEndpoint(path.test.host, port: $0) } }
    }
}
