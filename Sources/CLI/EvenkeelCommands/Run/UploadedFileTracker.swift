import Rollout

/// Tracks the files that a run has uploaded to nodes, to detect if a file changes during the run. The plan does not
/// contain the files. So if a user edits a file during the run, nodes get different versions of it.
struct UploadedFileTracker: Sendable {
    /// The maximum number of uploaded files whose digests are stored in the run's record. A copy of that record is
    /// stored in the cluster, where space is limited.
    private static let maxFiles = 100

    /// The digest of the last uploaded version of each file, by path.
    private var digests: [String: String] = [:]

    /// The indices of the completed upload steps, for each node that is still cordoned. A resumed run does not repeat
    /// these steps. So the node keeps its version of a file, even if the user has edited the file since.
    private var done: [String: Set<Int>] = [:]

    /// Finds out from the run's events which files have been uploaded so far.
    ///
    /// - Parameters:
    ///   - events: the events of the run so far.
    ///   - steps: the indices of the playbook steps that upload files, by node.
    init(_ events: [RunEvent], steps: [String: Set<Int>] = [:]) {
        for event in events {
            switch event {
            case .sessionStarted(let session): digests.merge(session.files ?? [:]) { $1 }
            case .stepFinished(let node, let step, let report) where report.outcome != .failed:
                if steps[node]?.contains(step) == true { done[node, default: []].insert(step) }
            case .undone(let node, let step, let report) where report.outcome != .failed: done[node]?.remove(step)
            case .uncordoned(let node), .retired(let node): done[node] = nil
            default: break
            }
        }
    }

    /// Returns a warning for each file that has changed since it was uploaded to other nodes.
    ///
    /// - Parameter abort: the command that aborts the run.
    func changes(in files: [String: String], abort: String) -> [String] {
        let late = done.filter { !$0.value.isEmpty }.keys.sorted().joined(separator: ", ")
        let rest =
            late.isEmpty
            ? "the nodes that are left get the new one"
            : "nodes get the new one unless their upload is done, as on \(late): copy it there yourself, then resume, "
                + "or end this run with `\(abort)` and plan again"
        return files.keys.sorted().filter { digests[$0] != nil && digests[$0] != files[$0] }.map {
            "\($0) has changed since this run brought it to other nodes: \(rest)"
        }
    }

    /// Returns the digests of the uploaded files, to store in the run's record. Nil if there are no files, or more than
    /// `maxFiles`.
    func record(of files: [String: String]) -> [String: String]? {
        let all = digests.merging(files) { $1 }
        return all.isEmpty || all.count > Self.maxFiles ? nil : all
    }
}
