import Foundation
import Rollout
import Storage
import Support

/// Where runs are recorded on this machine, and which settings tell what was promised.
struct JournalLocation: Hashable, Sendable {
    /// The folder that was named.
    var state: String?
    /// The cluster's name, where runs on several are recorded.
    var clusterName: String?
    /// The settings' file; nil for the one in the working folder, if it is there.
    var config: String?

    init(state: String? = nil, clusterName: String? = nil, config: String? = nil) {
        (self.state, self.clusterName, self.config) = (state, clusterName, config)
    }

    /// The options that lead another command there.
    var arguments: [String] {
        [("--state-dir", state), ("--cluster-name", clusterName)].flatMap { option, value in
            value.map { [option, $0] } ?? []
        }
    }

    /// The journal's file.
    ///
    /// - Throws: ``Ports/Objection`` where nothing was ever recorded there.
    func file() throws -> String { try StateFolder.existing(state: state, cluster: clusterName) }

    /// The record of runs, to be read only.
    func journal() throws -> SQLiteJournal { try SQLiteJournal.openForReading(path: try file()) }

    /// That of the runs, and that of drains by hand beside it, as far as they are there.
    func journals() throws -> [SQLiteJournal] {
        let runs = try file()
        let files = [runs, StateFolder.drains(beside: runs)].filter { FileManager.default.fileExists(atPath: $0) }
        return try (files.isEmpty ? [runs] : files).map { try SQLiteJournal.openForReading(path: $0) }
    }

    /// The run of this id, or the last one.
    ///
    /// - Parameter file: where they were read from, for the message.
    static func pick(_ id: String?, of runs: [RunRecord], in file: String) throws -> RunRecord {
        if let run = runs.first(where: { id == nil || $0.id == id }) { return run }
        let known = runs.map(\.id).joined(separator: ", ")
        throw UserError("\(file): no such run is recorded: there are \(known.isEmpty ? "none" : known)")
    }
}
