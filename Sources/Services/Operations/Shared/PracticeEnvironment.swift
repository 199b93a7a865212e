import Execution
import Foundation
import PlanModel
import Support

/// The setup of a terminal in which all commands act on the practice cluster.
package enum PracticeEnvironment {
    package static let variable = "EVENKEEL_PRACTICE"

    /// The folder of the practice cluster. Nil unless this terminal is set up for one.
    package static var folder: String? {
        ProcessInfo.processInfo.environment[variable].flatMap { $0.isEmpty ? nil : $0 }
    }

    /// The settings file of commands without `--config`. A practice terminal never reads that of the working folder,
    /// which might belong to a real cluster.
    package static var defaultSettingsFile: String { (folder.map { $0 + "/" } ?? "") + "evenkeel.yaml" }

    /// Nil unless this terminal is set up for a practice cluster.
    package static var settingsNote: String? {
        folder.map { _ in
            "In this practice terminal, Evenkeel reads only $\(variable)/evenkeel.yaml: edit that file."
        }
    }

    /// The shell text that sets a terminal up.
    package static func script(for folder: String) -> String {
        [(variable, ""), ("KUBECONFIG", "/kubeconfig"), ("XDG_STATE_HOME", "/state")]
            .map { "export \($0)=\(ShellCommandFormatter.quoted(folder + $1))\n" }.joined()
    }

    /// Throws if this terminal is set up for a practice cluster that has ended.
    package static func requireClusterIfSetUp() throws {
        guard folder != nil, !FileManager.default.fileExists(atPath: defaultSettingsFile) else { return }
        throw CommandError(
            "this terminal's practice cluster has stopped: start another with `evenkeel demo --stay`, or use a new "
                + "terminal for a real cluster"
        )
    }

    /// Throws if options would lead from a practice terminal to a real cluster. The record of such a run would be
    /// deleted with the practice cluster.
    package static func refuseOtherCluster(files: [String], isSwarm: Bool) throws {
        guard let folder else { return }
        let own = URL(fileURLWithPath: folder).standardized.path + "/"
        if !isSwarm, files.allSatisfy({ URL(fileURLWithPath: $0).standardized.path.hasPrefix(own) }) { return }
        throw CommandError(
            "this terminal is set up for the practice cluster, so --config, --kubeconfig and --swarm-via cannot point "
                + "elsewhere: edit $\(variable)/evenkeel.yaml instead, or open a new terminal for a real cluster"
        )
    }

    /// Throws if a playbook for the practice cluster would run code on this computer, where nothing isolates it.
    static func refuseOperatorSteps(of playbook: PlaybookStoredInPlan?) throws {
        guard folder != nil, let steps = try LocallyExecutedPlaybookSteps(of: playbook) else { return }
        throw CommandError(
            "the practice cluster does not allow steps that run on this host (\(steps.text)): use a playbook without "
                + "`on: operator`"
        )
    }
}
