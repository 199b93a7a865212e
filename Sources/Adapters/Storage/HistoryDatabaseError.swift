import GRDB

/// The reason why a journal, or the database of health observations, cannot be read or written.
package enum HistoryDatabaseError: Error, Hashable, Sendable {
    /// The database file does not exist or is empty, so no run has been recorded.
    case noRuns(file: String)
    /// A newer release of Evenkeel has written the file.
    case newerSchema(file: String)
    /// The SQLite file belongs to another program.
    case foreignFile(file: String)
    /// The file is not an SQLite file, or has damaged pages.
    case damaged(file: String)
    /// The folder or the file cannot be created or opened.
    case cannotOpen(file: String, reason: String)
    /// An SQL statement failed, for example because of a full disk, a missing permission, or a lock timeout.
    case failed(file: String, reason: String)
    /// The journal has an entry that this release cannot read.
    case unreadable(file: String, run: String, sequence: Int64)
    /// The checksum of an entry is wrong: the entry was changed, or the one before it is missing.
    case checksumMismatch(file: String, run: String, sequence: Int64)
    /// Another run has the same ID.
    case runExists(file: String, run: String)
    case noSuchRun(file: String, run: String)
}

extension HistoryDatabaseError: CustomStringConvertible {
    package var description: String {
        switch self {
        case .noRuns(let file):
            "no runs are recorded in \(file); start a run, or use a different --state-dir"
        case .newerSchema(let file):
            "\(file) was written by a newer version of Evenkeel; upgrade Evenkeel, or use a different --state-dir"
        case .foreignFile(let file):
            "\(file) belongs to another application: use a different --state-dir"
        case .damaged(let file):
            "\(file) is corrupt or not an SQLite file: restore it from a backup, or move it aside and start over"
        case .cannotOpen(let file, let reason):
            "cannot open \(file): \(reason); use a different --state-dir"
        case .failed(let file, let reason):
            "cannot use \(file): \(reason); check the free disk space and the file's permissions"
        case .unreadable(let file, let run, let sequence):
            """
            \(file) has an unreadable entry (run \(run), entry \(sequence)); use the Evenkeel version that wrote the \
            file
            """
        case .checksumMismatch(let file, let run, let sequence):
            "\(file) is corrupt: entry \(sequence) of run \(run) was modified, or the previous entry is missing. "
                + "Restore the file from a backup. If you have no backup, check the state of the nodes, move the file "
                + "aside and plan again"
        case .runExists(let file, let run):
            "\(file) already contains run \(run); resume that run, or use a different --state-dir"
        case .noSuchRun(let file, let run):
            "run \(run) not found in \(file): list the runs with `evenkeel history`, or use a different --state-dir"
        }
    }
}

extension HistoryDatabaseError {
    /// Converts an SQLite error to a `HistoryDatabaseError`.
    init(_ error: DatabaseError, file: String) {
        switch error.resultCode {
        case .SQLITE_NOTADB, .SQLITE_CORRUPT: self = .damaged(file: file)
        case .SQLITE_CANTOPEN: self = .cannotOpen(file: file, reason: error.message ?? "no reason given")
        default: self = .failed(file: file, reason: error.message ?? "no reason given")
        }
    }
}
