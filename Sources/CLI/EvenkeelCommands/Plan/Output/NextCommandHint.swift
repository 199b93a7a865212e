import ClusterModel
import Operations
import PlanModel

/// The command that the user should run after planning, ready to copy.
enum NextCommandHint {
    /// Suggests running the plan, which was saved to this file.
    case run(file: String, options: [String])
    /// Suggests repeating the command, and saving the plan this time. `arguments` is nil if the command read standard
    /// input, and so cannot be repeated.
    case save(arguments: [String]?)

    func lines(_ plan: Plan, _ notes: PlanNotes, _ style: TextLayoutOptions, obstacleCodes: [String]) -> [String] {
        let playbook = notes.suggestedPlaybook ?? "FILE"
        let lines: [String]
        switch self {
        case .run(let file, let options): lines = run(file, options, plan, playbook)
        case .save(let arguments): lines = save(arguments, plan, playbook)
        }
        let help = FindingHelp.command(for: obstacleCodes)
        let hints = help.map { [$0] } ?? waveHints(plan, notes.terms ?? PlatformSpecificTerminology())
        if hints.isEmpty { return lines }
        let verbose = style.isVerbose ? [] : ["--verbose (everything)"]
        return lines + ["More:  " + (verbose + hints).joined(separator: "   ")]
    }

    private func run(_ file: String, _ options: [String], _ plan: Plan, _ playbook: String) -> [String] {
        if !plan.hasWork { return ["Saved to \(file)."] }
        if plan.lacksPlaybook {
            return [
                "Saved to \(file). The plan has no playbook, so it cannot run: plan again with --playbook \(playbook)."
            ]
        }
        if let server = plan.missingControlPlaneNode {
            return [
                "Saved to \(file). The plan cannot run yet, because it must include the whole control plane and \(server) is skipped."
            ]
        }
        if plan.anonymizedAt != nil {
            let arguments = ["verify", file, "--names", "names.tsv", "--save", "site-plan.json"]
            let order = ["order", "make", file, "--reports", "DIRECTORY", "--file", "plan.order"]
            return command(
                """
                Saved to \(file). The plan uses anonymized names. If the snapshot came from an agent, create an order \
                for that agent, which will restore the real names:
                """,
                order
            )
                + command(
                    "Otherwise, restore them at the site, using the file written by `snapshot --names`:",
                    arguments
                )
        }
        if let node = plan.notReadyNode {
            let arguments = ["run", file] + options + ["--powered-off", node]
            return command(
                "Saved to \(file). \(node) is NotReady. If that machine is powered off, start the run with:",
                arguments
            )
        }
        return command("Saved to \(file). Start the run with:", ["run", file] + options)
    }

    private func save(_ arguments: [String]?, _ plan: Plan, _ playbook: String) -> [String] {
        if !plan.hasWork { return [] }
        let options = (plan.lacksPlaybook ? ["--playbook", playbook] : []) + ["--save", "plan.json"]
        let why =
            plan.lacksPlaybook
            ? "To run this plan, plan again with a playbook" : "To run this plan, save it first"
        guard let arguments else { return ["\(why): add \(options.joined(separator: " "))"] }
        return command("\(why):", arguments + options)
    }

    private func command(_ intro: String, _ arguments: [String]) -> [String] {
        [intro, "    " + ShellCommandFormatter.command(arguments)]
    }

    private func waveHints(_ plan: Plan, _ terms: PlatformSpecificTerminology) -> [String] {
        if plan.waves.isEmpty { return [] }
        var hints = ["--moves (where each \(terms.pod) goes)"]
        if case .save = self, let node = plan.waves.last?.nodes.first, plan.waves.count > 1 {
            hints.append("--explain \(node) (why it is not in an earlier wave)")
        }
        return hints
    }
}

extension Plan {
    /// True if the plan cannot run because it has no playbook. Only a plan that returns its nodes to service needs one.
    var lacksPlaybook: Bool { playbook == nil && request.returnsNodes }

    /// The first NotReady node that the plan replaces or removes. To drain it, the user must confirm that it is powered
    /// off.
    var notReadyNode: String? {
        request.returnsNodes ? nil : findings.first { $0.rule == .nodeNotReady }?.node
    }
}
