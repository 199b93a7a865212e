package import Foundation
import Support

/// A cluster's name, and a unique ID that distinguishes clusters with the same name.
package struct ClusterIdentity: Sendable {
    package var name: String
    /// The cluster's unique ID. Nil if it was not requested, or if reading it is forbidden.
    package var identity: String?

    package init(_ name: String, identity: String? = nil) {
        self.name = name
        self.identity = identity
    }
}

/// Locates the folders in which runs are recorded, one for each cluster.
package enum StateFolder {
    private static let journal = "journal.sqlite"
    private static let drains = "drains.sqlite"
    private static let observations = "observations.sqlite"
    /// The name of the file that contains the cluster's identity.
    private static let identityFile = "cluster"

    /// Manual drains have their own journal, because they cannot be resumed like runs.
    package static func manualDrainJournalPath(state: String?, cluster: ClusterIdentity) throws -> String {
        manualDrainJournalPath(beside: try journalPath(state: state, cluster: cluster))
    }

    package static func manualDrainJournalPath(beside file: String) -> String { folder(of: file) + "/" + drains }

    /// Returns the path of the journal file for this cluster.
    ///
    /// - Throws: ``UserError`` if the state folder `state` has the runs of another cluster.
    package static func journalPath(state: String?, cluster: ClusterIdentity) throws -> String {
        if let state {
            try requireIdentity(cluster.identity, of: state)
            return "\(state)/\(journal)"
        }
        let folder = "\(root)/\(folderName(of: cluster.name))"
        guard let own = cluster.identity, let present = identity(of: folder), present != own else {
            return "\(folder)/\(journal)"
        }
        return "\(folder)-\(own.prefix(8))/\(journal)"
    }

    private static func folderName(of cluster: String) -> String {
        String(cluster.map { $0.isLetter || $0.isNumber || "-_.".contains($0) ? $0 : "_" })
    }

    /// True if the journal's folder has the cluster's name, by itself or with the identity that tells equal names apart.
    package static func isJournal(_ journal: String, of cluster: String) -> Bool {
        let (directory, plain) = (folder(of: journal), folderName(of: cluster))
        let name = URL(filePath: directory).lastPathComponent
        return name == plain || identity(of: directory).map { name == "\(plain)-\($0.prefix(8))" } == true
    }

    /// The journals of all clusters. Those without any record count only if there is no other.
    package static var recordedJournalPaths: [String] {
        let all = journalPaths(state: nil)
        let used = all.count > 1 ? all.filter { isUsed(folder(of: $0)) } : all
        return used.isEmpty ? all : used
    }

    /// Returns the path of the journal in the folder `state`. Without `state`, returns the journal paths of all
    /// clusters. The files might not exist.
    package static func journalPaths(state: String?) -> [String] {
        if let state { return ["\(state)/\(journal)"] }
        return (tryOrLog { try FileManager.default.contentsOfDirectory(atPath: root) } ?? []).sorted().map {
            "\(root)/\($0)/\(journal)"
        }
    }

    /// Writes the cluster's identity into the journal's folder, unless the folder already has one.
    package static func claim(_ file: String, for identity: String?) throws {
        // Restrict the file with the cluster's identity to its owner. Older Evenkeel releases made it readable for
        // other users.
        chmod("\(folder(of: file))/\(identityFile)", 0o600)
        guard let identity, self.identity(of: folder(of: file)) == nil else { return }
        try write(Data((identity + "\n").utf8), as: identityFile, beside: file)
    }

    /// Writes a file atomically, with access for its owner only.
    package static func write(_ data: Data, as name: String, beside file: String) throws {
        let path = "\(folder(of: file))/\(name)"
        let next = "\(path).\(ProcessInfo.processInfo.processIdentifier)"
        let isMade = FileManager.default.createFile(
            atPath: next,
            contents: data,
            attributes: [.posixPermissions: 0o600]
        )
        guard isMade, rename(next, path) == 0 else {
            unlink(next)
            throw HistoryDatabaseError.cannotOpen(file: path, reason: "the file is not writable")
        }
    }

    /// Checks that the state folder belongs to the cluster with this identity.
    ///
    /// - Throws: ``UserError`` if the folder has the runs of another cluster.
    package static func requireIdentity(_ identity: String?, of folder: String) throws {
        guard let identity, let present = self.identity(of: folder), present != identity else { return }
        throw UserError(
            """
            \(folder) contains runs from another cluster (recorded cluster ID \(present), current cluster ID \
            \(identity)); use a different --state-dir
            """
        )
    }

    package static func identity(of folder: String) -> String? {
        let text = tryOrLog { try String(contentsOfFile: "\(folder)/\(identityFile)", encoding: .utf8) }
        return text?.split(separator: "\n").first.map(String.init)
    }

    package static func folder(of file: String) -> String {
        URL(fileURLWithPath: file).deletingLastPathComponent().path
    }

    /// Finds the journal for a report. The first choice is the folder `state`, and the second is the folder of
    /// `cluster`. If both are nil, and several clusters have records, `configuredCluster` chooses.
    ///
    /// - Throws: ``UserError`` if the folder has no records.
    package static func existingJournalPath(
        state: String?,
        cluster: String?,
        configuredCluster: () -> String?
    ) throws -> String {
        if let state { return try recorded(in: state, "check --state-dir") }
        let journals = recordedJournalPaths
        let known = journals.map { URL(filePath: folder(of: $0)).lastPathComponent }.joined(separator: ", ")
        if let cluster {
            let path = try journalPath(state: nil, cluster: ClusterIdentity(cluster))
            return try recorded(
                in: folder(of: path),
                "check --cluster-name (\(known.isEmpty ? "no clusters are recorded" : known))"
            )
        }
        guard let only = journals.first else {
            throw UserError(
                "no runs are recorded in \(root); start a run, or use a different --state-dir\(otherHomeHint)"
            )
        }
        if journals.count > 1 {
            let named = configuredCluster().map { cluster in journals.filter { isJournal($0, of: cluster) } } ?? []
            if named.count == 1 { return named[0] }
            throw UserError(
                """
                \(root) contains runs from several clusters: choose one with --config or --cluster-name (available: \
                \(known))
                """
            )
        }
        return only
    }

    /// True if anything is recorded in the folder. An empty journal does not count, because a refused run leaves one
    /// behind.
    private static func isUsed(_ folder: String) -> Bool {
        if [drains, observations].contains(where: { FileManager.default.fileExists(atPath: "\(folder)/\($0)") }) {
            return true
        }
        do {
            let record = try SQLiteJournal.openForReading(path: "\(folder)/\(journal)")
            defer { tryOrLog { try record.close() } }
            return try record.hasRuns
        } catch HistoryDatabaseError.noRuns {
            return false
        } catch {
            DebugLog.dropped(error)
            return true
        }
    }

    private static func recorded(in folder: String, _ fix: String) throws -> String {
        let files = [journal, drains, observations].map { "\(folder)/\($0)" }
        if files.contains(where: FileManager.default.fileExists) { return files[0] }
        throw UserError("nothing is recorded in \(folder): \(fix)\(otherHomeHint)")
    }

    /// Checks that the journal file exists.
    ///
    /// - Throws: ``UserError`` if the file does not exist.
    package static func require(_ file: String) throws {
        guard FileManager.default.fileExists(atPath: file) else {
            throw UserError(
                "no runs are recorded in \(file); start one with `evenkeel run PLAN`, or pass the --state-dir and "
                    + "--config of an existing run\(otherHomeHint)"
            )
        }
    }

    /// A hint for the user if runs are stored in the real home folder, otherwise empty. With sudo or in a container,
    /// `$HOME` might not be the real home folder.
    private static var otherHomeHint: String {
        let other = "\(NSHomeDirectory())/.local/state/evenkeel"
        let files = FileManager.default
        guard other != root, ProcessInfo.processInfo.environment["XDG_STATE_HOME"] == nil,
            let name = tryOrLog({
                try files.contentsOfDirectory(atPath: other).sorted().first(where: {
                    files.fileExists(atPath: "\(other)/\($0)/\(journal)")
                })
            })
        else { return "" }
        return " (records were found in \(other)/\(name))"
    }

    /// Returns the lock folders for scripts on this computer. All journals share the usual folder. So a run finds its
    /// locks even if its state folder changes in a takeover.
    ///
    /// - Parameter earlier: the folders of the run's earlier processes, whose `HOME` or `XDG_STATE_HOME` might differ.
    ///   They come first, if they belong to this user.
    package static func scriptLockFolders(beside journal: String, earlier: [String]) -> [String] {
        let usual = [base + "/evenkeel-locks", folder(of: journal) + "/locks"].map { URL(fileURLWithPath: $0).path }
        let used = earlier.first { path in
            var status = stat()
            return path.hasSuffix("locks") && stat(path, &status) == 0 && status.st_uid == geteuid()
        }
        return (used.map { [$0] } ?? []) + usual.filter { $0 != used }
    }

    /// The usual folder for the key and the records of `evenkeel order`.
    package static var desk: String { base + "/evenkeel-desk" }

    private static var root: String { base + "/evenkeel" }

    private static var base: String {
        ProcessInfo.processInfo.environment["XDG_STATE_HOME"] ?? HomeFolder.path + "/.local/state"
    }

    /// Returns the folder for the Evenkeel executables that the agent receives. It must be known before the settings or
    /// the cluster are read.
    ///
    /// - Parameter settings: the path of the settings file, which distinguishes several agents on one computer.
    package static func receivedExecutablesFolder(state: String?, settings: String) -> String {
        if let state { return "\(state)/agent/programs" }
        let name = URL(fileURLWithPath: settings).standardizedFileURL.path.map { $0 == "/" ? "-" : $0 }
        return "\(base)/evenkeel-programs/\(String(name))"
    }
}
