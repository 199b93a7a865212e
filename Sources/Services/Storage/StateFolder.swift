package import Foundation
import Support

/// A cluster as its records are filed: by its name, and by what tells it from others of that name.
package struct ClusterName: Sendable {
    package var name: String
    /// Nil where nobody may say it, or nobody asked.
    package var identity: String?

    package init(_ name: String, identity: String? = nil) {
        self.name = name
        self.identity = identity
    }
}

/// Where runs are written down: one folder for each cluster.
package enum StateFolder {
    private static let journal = "journal.sqlite"
    private static let drains = "drains.sqlite"
    private static let observations = "observations.sqlite"
    /// Holds the cluster's identity.
    private static let identityFile = "cluster"

    /// The file for drains by hand; they are no runs that another one could take up.
    package static func drains(state: String?, cluster: ClusterName) throws -> String {
        drains(beside: try file(state: state, cluster: cluster))
    }

    package static func drains(beside file: String) -> String { folder(of: file) + "/" + drains }

    /// The file for a run on the cluster of this name.
    ///
    /// - Throws: ``Ports/Objection`` where the folder that was named has the runs of another cluster.
    package static func file(state: String?, cluster: ClusterName) throws -> String {
        if let state {
            try requireIdentity(cluster.identity, of: state)
            return "\(state)/\(journal)"
        }
        let name = String(cluster.name.map { $0.isLetter || $0.isNumber || "-_.".contains($0) ? $0 : "_" })
        let folder = "\(root)/\(name)"
        guard let own = cluster.identity, let present = identity(of: folder), present != own else {
            return "\(folder)/\(journal)"
        }
        return "\(folder)-\(own.prefix(8))/\(journal)"
    }

    /// The journal of the folder that was named, or else those of all clusters. The files need not exist.
    package static func journals(state: String?) -> [String] {
        if let state { return ["\(state)/\(journal)"] }
        return (tryOrLog { try FileManager.default.contentsOfDirectory(atPath: root) } ?? []).sorted().map {
            "\(root)/\($0)/\(journal)"
        }
    }

    /// Writes down whose runs the folder has, where nobody has yet.
    package static func claim(_ file: String, for identity: String?) throws {
        // Earlier releases let others read it.
        chmod("\(folder(of: file))/\(identityFile)", 0o600)
        guard let identity, self.identity(of: folder(of: file)) == nil else { return }
        try write(Data((identity + "\n").utf8), as: identityFile, beside: file)
    }

    /// Writes a file that only its owner may read, whole or not at all.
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
            throw HistoryError.cannotOpen(file: path, reason: "it cannot be written")
        }
    }

    /// - Throws: ``Ports/Objection`` where the folder has the runs of another cluster.
    package static func requireIdentity(_ identity: String?, of folder: String) throws {
        guard let identity, let present = self.identity(of: folder), present != identity else { return }
        throw UserError(
            "\(folder): holds the runs of another cluster (\(present), not \(identity)): name another folder with --state-dir"
        )
    }

    package static func identity(of folder: String) -> String? {
        let text = tryOrLog { try String(contentsOfFile: "\(folder)/\(identityFile)", encoding: .utf8) }
        return text?.split(separator: "\n").first.map(String.init)
    }

    package static func folder(of file: String) -> String {
        URL(fileURLWithPath: file).deletingLastPathComponent().path
    }

    /// The file to report from: the folder that was named, or the only cluster there is.
    ///
    /// - Throws: ``Ports/Objection`` where nothing was ever recorded there.
    package static func existing(state: String?, cluster: String?) throws -> String {
        if let state { return try recorded(in: state, "correct --state-dir") }
        let all = (tryOrLog { try FileManager.default.contentsOfDirectory(atPath: root) } ?? []).sorted()
        let used = all.count > 1 ? all.filter { isUsed("\(root)/\($0)") } : all
        let names = used.isEmpty ? all : used
        let known = names.joined(separator: ", ")
        if let cluster {
            let path = try file(state: nil, cluster: ClusterName(cluster))
            return try recorded(
                in: folder(of: path),
                "correct --cluster-name (\(known.isEmpty ? "there is none" : known))"
            )
        }
        guard let only = names.first else {
            throw UserError(
                "no run is recorded in \(root): run one first, or name another folder with --state-dir\(otherHomeHint)"
            )
        }
        if names.count > 1 {
            throw UserError(
                "several clusters are recorded in \(root): choose one with --cluster-name (\(known))"
            )
        }
        return "\(root)/\(only)/\(journal)"
    }

    /// A run that was refused leaves a record without any.
    private static func isUsed(_ folder: String) -> Bool {
        if [drains, observations].contains(where: { FileManager.default.fileExists(atPath: "\(folder)/\($0)") }) {
            return true
        }
        do {
            let record = try SQLiteJournal.openForReading(path: "\(folder)/\(journal)")
            defer { tryOrLog { try record.close() } }
            return try record.hasRuns
        } catch HistoryError.noRuns {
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

    /// - Throws: where no run was ever recorded in the file.
    package static func require(_ file: String) throws {
        guard FileManager.default.fileExists(atPath: file) else {
            throw UserError(
                "no run is recorded in \(file): begin one with `evenkeel run PLAN`, or name the --state-dir and --config "
                    + "that it was begun with\(otherHomeHint)"
            )
        }
    }

    /// Where the account's own home has records, and `$HOME` names another one, as with sudo and in containers.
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
        return " (there is a record in \(other)/\(name))"
    }

    private static var root: String { base + "/evenkeel" }

    private static var base: String {
        ProcessInfo.processInfo.environment["XDG_STATE_HOME"] ?? HomeFolder.path + "/.local/state"
    }

    /// The folder for programs that came with orders. It must be found before the settings are read, and the cluster asked.
    ///
    /// - Parameter settings: the settings' file, which tells the agents of one machine apart.
    package static func programs(state: String?, settings: String) -> String {
        if let state { return "\(state)/agent/programs" }
        let name = URL(fileURLWithPath: settings).standardizedFileURL.path.map { $0 == "/" ? "-" : $0 }
        return "\(base)/evenkeel-programs/\(String(name))"
    }
}
