package import Config

extension PlaybookStep {
    /// True if the step can be undone: it has an undo script, or makes no permanent change.
    package var isUndoable: Bool { undo != nil || (run == nil && uploads.isEmpty) }
}
