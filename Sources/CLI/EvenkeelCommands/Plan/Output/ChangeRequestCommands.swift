import ClusterModel
import Operations
import PlanModel
import Reporting

/// The commands of a change request. Each gets exactly the options of the plan that it accepts and needs.
struct ChangeRequestCommands {
    typealias Step = (name: LocalizableMessage, command: String)

    let plan: Plan
    let notes: PlanNotes
    /// Nil if the plan is not saved.
    let file: String?
    /// The arguments that made the plan. Nil if they cannot be repeated.
    let planArguments: [String]?
    let language: ReportLanguage

    private static let defaultFile = "plan.json"

    private var options: [String] { notes.runOptions ?? [] }

    /// Why the plan cannot run as it is. Nil if the `steps` work.
    var obstacle: LocalizableMessage? {
        if plan.lacksPlaybook {
            return "This plan cannot run yet: plan again with --playbook \(notes.suggestedPlaybook ?? "FILE")."
        }
        if let server = plan.missingControlPlaneNode {
            return "This plan cannot run yet: it must include the whole control plane, but \(server) is skipped."
        }
        if plan.anonymizedAt != nil {
            return """
                The names in this plan are anonymized. Before running it, restore the real names at the cluster's \
                site with evenkeel verify --names.
                """
        }
        return file == nil && planArguments == nil
            ? "This plan has not been saved, so it cannot run yet. Create it again with --save plan.json." : nil
    }

    var steps: [Step] {
        let path = file ?? Self.defaultFile
        let poweredOff = plan.notReadyNode.map { ["--powered-off", $0] } ?? []
        let page = ["--output", "html"] + (language == .en ? [] : ["--language", language.rawValue])
        var steps: [Step] = []
        func add(_ name: LocalizableMessage, _ arguments: [String], then suffix: String = "") {
            steps.append((name, ShellCommandFormatter.command(arguments) + suffix))
        }
        if file == nil, let planArguments { add("Save the plan", planArguments + ["--save", path]) }
        add("Verify that the plan is still valid", ["verify", path] + clusterOptions)
        add(
            poweredOff.isEmpty ? "Start" : "Start the run (only if the machine is powered off)",
            ["run", path] + options + poweredOff
        )
        add("Show the status", ["status"] + location)
        add("Stop safely; nodes in maintenance finish first", ["pause"] + location)
        add("Continue", ["resume"] + options)
        add("Abort the run, and return nodes to service if it is safe to do so", ["abort"] + options)
        add("Report the downtime", ["report"] + location + option("--config") + page, then: " > report.html")
        return steps
    }

    /// The options that find the run's records. They also work if runs of other clusters are recorded.
    private var location: [String] {
        let folder = option("--state-dir")
        return folder.isEmpty ? JournalLocation(clusterName: notes.clusterFolder).arguments : folder
    }

    private var clusterOptions: [String] {
        var rest = options.filter { $0 != "--ask-sudo-password" }
        for name in ["--state-dir", "--sudo-password-file"] {
            if let index = rest.firstIndex(of: name) { rest.removeSubrange(index..<min(index + 2, rest.count)) }
        }
        return rest
    }

    /// Returns the option with its value. Empty if the plan was made without it.
    private func option(_ name: String) -> [String] { Array(options.drop { $0 != name }.prefix(2)) }
}
