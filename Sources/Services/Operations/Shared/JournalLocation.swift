import Config
import Foundation
package import Rollout
package import Storage
import Support

/// Where the recorded runs and the settings file are on this computer.
package struct JournalLocation: Hashable, Sendable {
    /// The folder from `--state-dir`, if given.
    package var stateFolder: String?
    /// The name of the cluster whose runs are read. If nil, and several clusters have runs, the settings name it.
    package var clusterName: String?
    /// If nil, `evenkeel.yaml` in the working folder is used, if it exists.
    package var settingsPath: String?
    /// The kubeconfig context from `--context`.
    package var context: String?

    package init(
        stateFolder: String? = nil,
        clusterName: String? = nil,
        settingsPath: String? = nil,
        context: String? = nil
    ) {
        (self.stateFolder, self.clusterName) = (stateFolder, clusterName)
        (self.settingsPath, self.context) = (settingsPath, context)
    }

    /// The command-line options that select the same location in another command.
    package var arguments: [String] {
        let options =
            stateFolder == nil && clusterName == nil
            ? [("--config", settingsPath), ("--context", context)]
            : [("--state-dir", stateFolder), ("--cluster-name", clusterName)]
        return options.flatMap { option, value in value.map { [option, $0] } ?? [] }
    }

    /// Returns the path of the journal.
    ///
    /// - Throws: ``UserError`` if nothing was ever recorded in the state folder.
    package func file() throws -> String {
        if stateFolder == nil, clusterName == nil, let selector = try selector() {
            return try selector.journalPath(among: StateFolder.recordedJournalPaths)
        }
        return try StateFolder.existingJournalPath(state: stateFolder, cluster: clusterName) {
            tryOrLog { try settingsFile().cluster }
        }
    }

    /// Nil unless `--config` or `--context` names a cluster. A config file might have only objectives for a report.
    func selector() throws -> RecordedClusterSelector? {
        if settingsPath == nil, context == nil { return nil }
        return RecordedClusterSelector(try settingsFile(), path: settingsPath, context: context)
    }

    /// Reads the settings file. Without the default file, the settings have their defaults.
    func settingsFile() throws -> Settings {
        let path = settingsPath ?? PracticeEnvironment.defaultSettingsFile
        let data = try UserSpecifiedFileReader.contents(of: path)
        if data == nil, settingsPath != nil { throw UserError("config file \(path) does not exist") }
        return try data.map { try Settings.load(file: path, text: try TextFileDecoder.decode($0, of: path)) }
            ?? .default
    }

    /// Opens the journal of runs read-only.
    package func journal() throws -> SQLiteJournal { try SQLiteJournal.openForReading(path: try file()) }

    /// False if this computer is known not to have the run, or no run at all if `id` is nil.
    package func hasRun(_ id: String?) async -> Bool {
        guard let file = tryOrLog({ try file() }) else {
            // With several clusters, the user has to choose one first.
            let isSelected = clusterName != nil || tryOrLog { try selector() != nil } == true
            return !isSelected && StateFolder.journalPaths(state: stateFolder).count > 1
        }
        do {
            let journal = try SQLiteJournal.openForReading(path: file)
            defer { tryOrLog { try journal.close() } }
            return try await journal.runOutlines().contains { id == nil || $0.id == id }
        } catch HistoryDatabaseError.noRuns {
            return false
        } catch {
            DebugLog.dropped(error)
            return true
        }
    }

    /// Opens the journal of runs and the journal of manual drains, if they exist.
    package func journals() throws -> [SQLiteJournal] {
        let runs = try file()
        let files = [runs, StateFolder.manualDrainJournalPath(beside: runs)].filter {
            FileManager.default.fileExists(atPath: $0)
        }
        return try (files.isEmpty ? [runs] : files).map { try SQLiteJournal.openForReading(path: $0) }
    }

    /// Returns the run with this ID, or the last run if `id` is nil.
    ///
    /// - Parameter file: the journal that the runs were read from, for the error message.
    package static func pick(_ id: String?, of runs: [RunMetadata], in file: String) throws -> RunMetadata {
        if let run = runs.first(where: { id == nil || $0.id == id }) { return run }
        throw noSuchRun(among: runs.map(\.id), in: file)
    }

    static func noSuchRun(among ids: [String], in file: String) -> UserError {
        UserError("\(file): no such run is recorded (available: \(ids.isEmpty ? "none" : ids.joined(separator: ", ")))")
    }
}
