/// What people and the clock want of a run, as far as it concerns its nodes.
enum RunMode: Int {
    case goOn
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
    case rest
    /// It is cordoned, and its pods leave.
    case drain
    /// The next step of the playbook runs.
    case service
    /// It is looked at until it is Ready, at its version.
    case verify
    /// It goes back to service once its gates are open.
    case giveBack
    /// It goes back to service at once, as nothing of the playbook has begun there.
    case putBack
    /// It goes back if nothing has begun there, or if the policy has its steps undone.
    case settle
    /// Its steps are undone as far as they can be, and it goes back where that is safe.
    case takeBack

    /// The whole way of a node, whatever people want meanwhile.
    static func next(_ progress: NodeProgress, on course: RunMode) -> NodeAction {
        // A table is read by its columns.
        // swift-format-ignore
        let turns: [NodeAction] =
            switch (progress.phase, hasBegun: !progress.isUntouched) {
            //                         goOn       pause      stop       stopSoon   abort
            case (.admitted, _):      [.drain,    .putBack,  .putBack,  .putBack,  .takeBack]
            case (.draining, false):  [.drain,    .putBack,  .putBack,  .putBack,  .takeBack]
            case (.draining, true):   [.drain,    .rest,     .rest,     .rest,     .takeBack]
            case (.servicing, false): [.service,  .putBack,  .putBack,  .putBack,  .takeBack]
            case (.servicing, true):  [.service,  .rest,     .service,  .rest,     .takeBack]
            case (.verifying, _):     [.verify,   .verify,   .verify,   .verify,   .takeBack]
            case (.returning, _):     [.giveBack, .giveBack, .giveBack, .giveBack, .takeBack]
            case (.failed, _):        [.settle,   .settle,   .settle,   .settle,   .takeBack]
            case (.waiting, _), (.returned, _), (.recovered, _), (.skipped, _):
                                      [.rest,     .rest,     .rest,     .rest,     .takeBack]
            }
        return turns[course.rawValue]
    }
}
