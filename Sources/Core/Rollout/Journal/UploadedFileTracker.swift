/// Detects if a user edits an uploaded file during a run. The plan does not contain the files, so nodes would get
/// different versions.
package struct UploadedFileTracker: Sendable {
    /// The maximum number of file digests in the run's record. The record is copied to the cluster, where space is
    /// limited.
    private static let maxFiles = 100

    /// The digest of the last uploaded version of each file, by path.
    private var digests: [String: String] = [:]

    /// For each cordoned node: the indices of its finished upload steps. A resumed run skips them, so a file edited
    /// since then does not reach the node.
    private var completedUploadSteps: [String: Set<Int>] = [:]

    /// Reads from the run's events which files were uploaded so far. `steps` has the indices of each node's upload
    /// steps.
    package init(_ events: [RunEvent], steps: [String: Set<Int>] = [:]) {
        for event in events {
            switch event {
            case .sessionStarted(let session): digests.merge(session.files ?? [:]) { $1 }
            case .stepFinished(let node, let step, let report) where report.outcome != .failed:
                if steps[node]?.contains(step) == true { completedUploadSteps[node, default: []].insert(step) }
            case .undone(let node, let step, let report) where report.outcome != .failed:
                completedUploadSteps[node]?.remove(step)
            case .uncordoned(let node), .retired(let node): completedUploadSteps[node] = nil
            default: break
            }
        }
    }

    /// Returns a warning for each file that has changed since it was uploaded to other nodes.
    ///
    /// - Parameter abort: the command that aborts the run.
    package func changes(in files: [String: String], abort: String) -> [String] {
        let late = completedUploadSteps.filter { !$0.value.isEmpty }.keys.sorted().joined(separator: ", ")
        let rest =
            late.isEmpty
            ? "the remaining nodes will get the new version"
            : "the remaining nodes will get the new version, but \(late) received the old one. Copy the new version "
                + "there and resume, or run `\(abort)` and plan again"
        return files.keys.sorted().filter { digests[$0] != nil && digests[$0] != files[$0] }.map {
            "\($0) changed during the run; \(rest)"
        }
    }

    /// Returns the digests for the run's record. Nil if there are no files, or more than `maxFiles`.
    package func digestsToStore(of files: [String: String]) -> [String: String]? {
        let all = digests.merging(files) { $1 }
        return all.isEmpty || all.count > Self.maxFiles ? nil : all
    }
}
