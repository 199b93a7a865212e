import ClusterModel
import Execution

/// Lists the playbook steps that a stopping run still waits for, each with a command that ends the step at once.
enum UnfinishedStepsMessage {
    /// Returns one line for each node on which a playbook step is executing.
    ///
    /// - Parameter status: the run's status. Nil if it is unknown.
    static func lines(_ status: RunStatus?, _ commands: SuggestedCommands, at now: Instant) -> [String] {
        (status?.nodes ?? []).compactMap { node in
            node.runningStep.map {
                "waits for \(node.node): \($0.text(at: now)). To end that now: \(commands.skip(node.node))"
            }
        }
    }
}
