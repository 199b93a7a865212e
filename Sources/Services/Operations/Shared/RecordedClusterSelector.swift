import Config
import Foundation
import Storage
import Support

/// Finds the records of the cluster that `--config` or `--context` names, without connecting to it.
struct RecordedClusterSelector {
    /// Nil if only the cluster or the kubeconfig knows it.
    private let name: String?
    private let path: String?
    private let context: String?

    /// Nil if neither says anything about a cluster.
    init?(_ settings: Settings, path: String?, context: String?) {
        (name, self.path, self.context) = (settings.cluster ?? context ?? settings.kubernetes.context, path, context)
        let hasAPI =
            settings.kubernetes.kubeconfig != nil || !settings.kubernetes.via.isEmpty || settings.swarm.isConfigured
            || settings.compose.isConfigured || settings.ecs.isConfigured
        if name == nil, !hasAPI { return nil }
    }

    /// - Throws: ``UserError`` unless exactly one cluster matches. Pausing another cluster would be worse.
    func journalPath(among journals: [String]) throws -> String {
        var matches = journals.filter { journal in name.map { StateFolder.isJournal(journal, of: $0) } ?? true }
        // kubeadm gives every cluster the same name, so the options of each cluster's last run decide.
        if name == nil || matches.count > 1 {
            let origins = matches.map { ($0, SavedRunOptions.read(beside: $0)) }
            let same = origins.filter { $1.map(isSameSelection) == true }
            matches = (same.isEmpty ? origins.filter { $1 == nil } : same).map(\.0)
        }
        if matches.count == 1 { return matches[0] }
        let options = [path.map { "--config \($0)" }, context.map { "--context \($0)" }].compactMap(\.self)
        let names = journals.map { URL(filePath: StateFolder.folder(of: $0)).lastPathComponent }
        let problem = matches.isEmpty ? "no history is recorded for this cluster" : "several recorded clusters match"
        let fix =
            names.isEmpty
            ? "point --state-dir to existing history, or record some with `evenkeel run`"
            : "use --cluster-name to select a recorded cluster (\(names.joined(separator: ", ")))"
        throw UserError("\(options.joined(separator: " ")): \(problem): \(fix)")
    }

    private func isSameSelection(_ origin: SavedRunOptions) -> Bool {
        let file = URL(filePath: path ?? PracticeEnvironment.defaultSettingsFile).standardizedFileURL.path
        return (origin.path(of: "--config") ?? origin.defaultSettingsFile) == file
            && origin.value(of: "--context") == context
    }
}
