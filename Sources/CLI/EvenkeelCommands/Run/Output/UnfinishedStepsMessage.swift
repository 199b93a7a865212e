import ClusterModel
import Execution

/// What a run ends before it comes to its halt, and how a person ends that sooner.
enum UnfinishedStepsMessage {
    /// - Parameter standing: nil where nothing is known of the run.
    /// - Returns: a line for each node whose step is at work.
    static func lines(_ standing: RunStatus?, _ commands: SuggestedCommands, at now: Instant) -> [String] {
        (standing?.nodes ?? []).compactMap { node in
            node.work.map {
                "waits for \(node.node): \($0.text(at: now)). To end that now: \(commands.skip(node.node))"
            }
        }
    }
}
