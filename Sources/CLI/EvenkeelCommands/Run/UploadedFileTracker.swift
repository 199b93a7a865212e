import Rollout

/// The files that a run has brought to nodes. They lie beside the playbook and not in the plan, so somebody may change
/// one between two nodes.
struct UploadedFileTracker: Sendable {
    /// The record of a run is also kept in the cluster, where there is little room.
    private static let maxFiles = 100

    /// By path: the digest that was brought last.
    private var digests: [String: String] = [:]

    /// Steps with files that are done on nodes that are still out. A run does not repeat them.
    private var done: [String: Set<Int>] = [:]

    /// - Parameters:
    ///   - events: of the run until now.
    ///   - steps: those that bring files, by node.
    init(_ events: [RunEvent], steps: [String: Set<Int>] = [:]) {
        for event in events {
            switch event {
            case .takenUp(let session): digests.merge(session.files ?? [:]) { $1 }
            case .stepFinished(let node, let step, let report) where report.outcome != .failed:
                if steps[node]?.contains(step) == true { done[node, default: []].insert(step) }
            case .undone(let node, let step, let report) where report.outcome != .failed: done[node]?.remove(step)
            case .uncordoned(let node), .retired(let node): done[node] = nil
            default: break
            }
        }
    }

    /// A line for each file that is not what other nodes have got.
    ///
    /// - Parameter abort: the command that ends the run.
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

    /// What the run's record says of the files from now on.
    func record(of files: [String: String]) -> [String: String]? {
        let all = digests.merging(files) { $1 }
        return all.isEmpty || all.count > Self.maxFiles ? nil : all
    }
}
