import ClusterModel
import Execution

/// Lists the playbook steps that a stopping run still waits for. Each step is shown with the command that ends it
/// immediately.
enum UnfinishedStepsMessage {
    /// - Parameter status: the run's status. Nil if it is unknown.
    /// - Returns: a line for each node with a running step.
    static func lines(_ status: RunStatus?, _ commands: SuggestedCommands, at now: Instant) -> [String] {
        (status?.nodes ?? []).compactMap { node in
            node.runningStep.map {
                "waits for \(node.node): \($0.text(at: now)). To end that now: \(commands.skip(node.node))"
            }
        }
    }
}
