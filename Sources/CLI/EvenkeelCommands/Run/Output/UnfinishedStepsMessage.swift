import ClusterModel
import Execution
import Planning

/// Lists the playbook steps that a stopping run still waits for, each with a command that ends the step at once.
enum UnfinishedStepsMessage {
    /// Returns one line for each node or task for which a playbook step is executing.
    ///
    /// - Parameter status: the run's status. Nil if it is unknown.
    static func lines(_ status: RunStatus?, _ commands: SuggestedCommands, at now: Instant) -> [String] {
        var steps = (status?.nodes ?? []).map { (name: $0.node, step: $0.runningStep) }
        if let running = status?.task { steps.append((running.task.name, running.runningStep)) }
        return steps.compactMap { name, step in
            step.map { "waits for \(name): \($0.text(at: now)). To end that now: \(commands.skip(name))" }
        }
    }
}
