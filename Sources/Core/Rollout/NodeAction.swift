/// How a run treats its nodes at the moment: continue, pause, stop or abort.
enum RunPauseOrStopMode: Int {
    case normal
    /// The maintenance window has closed, and the user's settings say that the run then pauses.
    case pause
    /// The run halts safely: nodes in maintenance finish their playbook first.
    case stop
    /// The run halts after the current step of each node.
    case stopSoon
    /// The run is being aborted.
    case abort
}

/// The next action for a node.
enum NodeAction {
    /// Do nothing with the node.
    case idle
    /// Cordon the node and evict its pods.
    case drain
    /// Run the next step of the playbook.
    case runStep
    /// Wait until the node is Ready and has the target version.
    case verify
    /// The node's maintenance is done. Uncordon it once the user's checks (`gates` in the settings) have passed.
    case finish
    /// Uncordon the node without maintaining it, because the run is pausing or stopping. This is safe, because no
    /// playbook step has started on the node.
    case release
    /// Clean up a failed node. Undo its playbook steps if the settings ask for that. Uncordon the node if no step has
    /// started, or all steps are undone.
    case cleanUp
    /// Undo the node's steps as far as possible, and uncordon it if that is safe.
    case rollBack

    /// Returns the next action for a node, from its phase and the mode of the run.
    static func next(_ progress: NodeProgress, on mode: RunPauseOrStopMode) -> NodeAction {
        // swift-format is disabled for the next statement, to keep the columns of the table aligned.
        // swift-format-ignore
        let actions: [NodeAction] =
            switch (progress.phase, hasBegun: !progress.isUntouched) {
            //                             normal    pause     stop      stopSoon  abort
            case (.admitted, _):          [.drain,   .release, .release, .release, .rollBack]
            case (.draining, false):      [.drain,   .release, .release, .release, .rollBack]
            case (.draining, true):       [.drain,   .idle,    .idle,    .idle,    .rollBack]
            case (.inMaintenance, false): [.runStep, .release, .release, .release, .rollBack]
            case (.inMaintenance, true):  [.runStep, .idle,    .runStep, .idle,    .rollBack]
            case (.verifying, _):         [.verify,  .verify,  .verify,  .verify,  .rollBack]
            case (.returning, _):         [.finish,  .finish,  .finish,  .finish,  .rollBack]
            case (.failed, _):            [.cleanUp, .cleanUp, .cleanUp, .cleanUp, .rollBack]
            case (.pending, _), (.returned, _), (.recovered, _), (.skipped, _):
                                          [.idle,    .idle,    .idle,    .idle,    .rollBack]
            }
        return actions[mode.rawValue]
    }
}
