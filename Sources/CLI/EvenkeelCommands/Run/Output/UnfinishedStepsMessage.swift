import ClusterModel
import Execution

/// What a run ends before it comes to its halt, and how a person ends that sooner.
enum UnfinishedStepsMessage {
    /// - Parameter standing: nil where nothing is known of the run.
    /// - Returns: a line for each node whose step is at work.
    static func lines(_ status: RunStatus?, _ commands: SuggestedCommands, at now: Instant) -> [String] {
        (status?.nodes ?? []).compactMap { node in
            node.runningStep.map {
                "waits for \(node.node): \($0.text(at: now)). To end that now: \(commands.skip(node.node))"
            }
        }
    }
}
