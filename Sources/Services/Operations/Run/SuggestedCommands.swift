import Foundation

/// Builds the exact commands that a user might need next, such as `resume` or `abort`.
package struct SuggestedCommands: Hashable, Sendable {
    private let locationOptions: [String]
    private let origin: SavedRunOptions?
    private let folder: String
    /// Who has the run's journal, as `USER@HOST`, if this computer knows the run only from the cluster.
    package var journalOwner: String?

    /// - Parameters:
    ///   - locationOptions: options such as `--state-dir`.
    ///   - origin: the options with which the run was started.
    ///   - folder: the working folder.
    package init(locationOptions: [String] = [], origin: SavedRunOptions? = nil, folder: String = "") {
        (self.locationOptions, self.origin, self.folder) = (locationOptions, origin, folder)
    }

    /// Creates the commands to suggest to a user who reads this journal. The commands are valid in the current working
    /// folder.
    package init(location locationOptions: JournalLocation, journal: String) {
        self.init(
            locationOptions: locationOptions.arguments,
            origin: SavedRunOptions.read(beside: journal),
            folder: FileManager.default.currentDirectoryPath
        )
    }

    package var pause: String { atJournal(["pause"]) }
    /// Returns the command that makes the active run skip a node.
    package func skip(_ node: String) -> String { atJournal(["skip", node]) }
    package var status: String { ShellCommandFormatter.command(["status"] + locationOptions) }
    package var report: String { ShellCommandFormatter.command(["report"] + locationOptions) }
    package var resume: String { launch("resume", (origin?.options ?? locationOptions) + (origin?.rules ?? [])) }

    /// Returns the command that ends an upgrade with `--trial`. `flag` is `--finish-upgrade` or `--rollback`.
    package func endTrialUpgrade(_ flag: String) -> String {
        launch("run", [flag] + (origin?.options ?? locationOptions) + (origin?.rules ?? []))
    }

    package var abort: String { launch("abort", origin?.options ?? locationOptions) }

    /// Returns the command that runs the `undo` scripts of a failed node.
    package func undo(_ node: String) -> String {
        journalOwner == nil ? launch("undo", [node] + (origin?.options ?? locationOptions)) : atJournal(["undo", node])
    }

    /// A run might leave a node cordoned. Returns the command that uncordons the node and removes the run's
    /// annotations.
    package func uncordon(_ node: String, of run: String) -> String {
        launch("uncordon", [node, "--owner", run] + (origin?.clusterOptions ?? []))
    }

    /// Returns the command that uncordons a node after a manual drain.
    package func uncordon(_ node: String) -> String { launch("uncordon", [node] + (origin?.clusterOptions ?? [])) }

    package func logs(of node: String) -> String { ShellCommandFormatter.command(["logs", node] + locationOptions) }

    package func history(of node: String) -> String {
        journalOwner == nil ? atJournal(["history", "show", node]) : logs(of: node)
    }

    private func atJournal(_ words: [String]) -> String {
        guard let journalOwner else { return ShellCommandFormatter.command(words + locationOptions) }
        return "\(ShellCommandFormatter.command(words))  # as \(ShellCommandFormatter.quoted(journalOwner))"
    }

    private func launch(_ command: String, _ options: [String]) -> String {
        let text = ShellCommandFormatter.command([command] + options)
        guard let origin, origin.folder != folder else { return text }
        return "cd \(ShellCommandFormatter.quoted(origin.folder)) && \(text)"
    }
}
