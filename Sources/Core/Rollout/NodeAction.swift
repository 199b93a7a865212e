/// What people and the clock want of a run, as far as it concerns its nodes.
enum RunMode: Int {
    case normal
    /// The maintenance window has closed, and the policy is to pause then.
    case pause
    /// It comes to a safe halt: nodes at work get through their playbook.
    case stop
    /// It halts after the present step of each node.
    case stopSoon
    /// The campaign is given up.
    case abort
}

/// What becomes of a node next.
enum NodeAction {
    /// It stays as it is.
    case idle
    /// It is cordoned, and its pods leave.
    case drain
    /// The next step of the playbook runs.
    case runStep
    /// It is looked at until it is Ready, at its version.
    case verify
    /// It goes back to service once its gates are open.
    case finish
    /// It goes back to service at once, as nothing of the playbook has begun there.
    case release
    /// It goes back if nothing has begun there, or if the policy has its steps undone.
    case cleanUp
    /// Its steps are undone as far as they can be, and it goes back where that is safe.
    case rollBack

    /// The whole way of a node, whatever people want meanwhile.
    static func next(_ progress: NodeProgress, on mode: RunMode) -> NodeAction {
        // A table is read by its columns.
        // swift-format-ignore
        let actions: [NodeAction] =
            switch (progress.phase, hasBegun: !progress.isUntouched) {
            //                         goOn       pause      stop       stopSoon   abort
            case (.admitted, _):      [.drain,    .release,  .release,  .release,  .rollBack]
            case (.draining, false):  [.drain,    .release,  .release,  .release,  .rollBack]
            case (.draining, true):   [.drain,    .idle,     .idle,     .idle,     .rollBack]
            case (.inMaintenance, false): [.runStep,  .release,  .release,  .release,  .rollBack]
            case (.inMaintenance, true):  [.runStep,  .idle,     .runStep,  .idle,     .rollBack]
            case (.verifying, _):     [.verify,   .verify,   .verify,   .verify,   .rollBack]
            case (.returning, _):     [.finish, .finish, .finish, .finish, .rollBack]
            case (.failed, _):        [.cleanUp,   .cleanUp,   .cleanUp,   .cleanUp,   .rollBack]
            case (.pending, _), (.returned, _), (.recovered, _), (.skipped, _):
                                      [.idle,     .idle,     .idle,     .idle,     .rollBack]
            }
        return actions[mode.rawValue]
    }
}
