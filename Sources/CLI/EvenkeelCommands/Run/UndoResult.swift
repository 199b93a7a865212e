import ClusterModel
import Operations
import Rollout

/// The result of undoing the steps of one node.
struct UndoResult: Encodable {
    let run: String
    let node: String
    let inService: Bool
    /// Why the node is not back in service. Nil if it is.
    let reason: LocalizableMessage?

    /// - Parameter haltReason: explains an undo that has ended early, and so has left no remark about the node.
    init(of node: String, in run: String, _ recorded: RecordedRun, haltReason: LocalizableMessage) {
        (self.run, self.node) = (run, node)
        let isUnfinished = recorded.cordonedNodes.contains(node) || recorded.nodes[node]?.isUntouched == false
        reason = recorded.nodes[node]?.remark ?? (isUnfinished ? haltReason : nil)
        inService = reason == nil
    }

    /// - Throws: ``CommandError`` if the node is not back in service.
    func show(as format: OutputFormat, suspects: SuspectSteps?, commands: SuggestedCommands) throws {
        if format == .json { Console.printResult(try PrintableJSON.text(of: self)) }
        if let reason {
            throw CommandError(
                "\(node) is still out of service after the undo: \(reason). Resolve the cause and rerun `\(commands.undo(node))`, "
                    + "or abort the run with `\(commands.abort)`",
                code: .halted
            )
        }
        if format == .text { Console.printResult("\(node) was rolled back and is in service again") }
        let halted = "\(run) is still halted"
        Console.printWrappedNote(
            "evenkeel: \(suspects.map { HaltAdvice($0, commands).appended(to: halted) } ?? halted)"
        )
    }
}
