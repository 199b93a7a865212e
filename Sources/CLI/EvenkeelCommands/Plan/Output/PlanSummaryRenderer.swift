import ClusterModel
import Config
import Execution
import Operations
import PlanModel
import Reporting

/// Renders the first lines of a plan's output: whether the plan can be executed, and how long it takes.
struct PlanSummaryRenderer {
    private let plan: Plan
    private let terms: PlatformSpecificTerminology
    private let planned: Int
    private let blocked: Int
    /// The external hosts, and that have an obstacle.
    private let blockedMachines: Int
    /// If true, the planner's safety checks no longer apply to the plan.
    private let wereWavesEdited: Bool
    private let areMachinesChecked: Bool
    private let unchecked: [UncheckedTopic]

    init(_ plan: Plan, _ notes: PlanNotes) {
        (self.plan, terms, wereWavesEdited) = (
            plan, notes.terms ?? PlatformSpecificTerminology(), notes.wereWavesEdited(in: plan)
        )
        areMachinesChecked = notes.machinesChecked == true
        unchecked = (notes.notChecked ?? []).compactMap(UncheckedTopic.init)
        let nodes = Set(plan.nodes)
        planned = nodes.count
        let names = Set(plan.obstacles.filter { $0.rule != .missingNode }.compactMap(\.node)).subtracting(nodes)
        blockedMachines = names.intersection(plan.request.otherMachines.map(\.name)).count
        blocked = names.count
    }

    /// Renders one line that says whether the plan can be executed. The line is printed at the end of a long output, as
    /// a reminder.
    func line(_ style: TextLayoutOptions) -> String {
        let (word, textStyle) = verdict
        return textStyle.apply(to: word, color: style.usesColor)
            + TerminalText.truncated("  \(style.localize(sentences))", to: max(0, style.width - word.count))
    }

    func lines(_ style: TextLayoutOptions) -> [String] {
        let (word, textStyle) = verdict
        let indent = String(repeating: " ", count: word.count + 2)
        let head = TextWrapper.lines(
            style.localize(sentences),
            width: style.textWidth,
            first: word + "  ",
            rest: indent
        )
        let rest = TextWrapper.lines(style.localize(statistics), width: style.textWidth, first: indent, rest: indent)
        let checks = coverage(style).map { TextWrapper.lines($0, width: style.textWidth, first: indent, rest: indent) }
        let first = textStyle.apply(to: word, color: style.usesColor) + (head.first ?? "").dropFirst(word.count)
        return [first] + head.dropFirst() + (statistics.isEmpty ? [] : rest) + (checks ?? [])
    }

    /// True if the snapshot has the pods of only some namespaces. Evenkeel then cannot tell whether a drain is safe.
    private var isSnapshotPartial: Bool {
        plan.findings.contains { $0.rule == .missingKind && $0.subject == Cluster.ObjectKind.pods.rawValue }
    }

    private var isSelectorUnmatched: Bool {
        plan.findings.contains { $0.rule == .nothingToDo && $0.subject == Finding.selectorSubject }
    }

    /// True if Evenkeel had to skip a check, and the user has not accepted that.
    private var hasIncompleteChecks: Bool {
        plan.findings.contains {
            $0.rule == .notChecked && $0.severity != .note || $0.rule == .machineUnknown && !$0.isWaived
        }
    }

    /// The line that says what the verdict does not cover.
    private func coverage(_ style: TextLayoutOptions) -> String? {
        guard plan.hasWork else { return nil }
        var sentences: [LocalizableMessage] = []
        var topics = unchecked.map(\.text)
        switch (areMachinesChecked, plan.playbook != nil) {
        case (_, false) where !plan.request.returnsNodes: break
        case (true, true) where plan.hasEtcdSnapshot && plan.playbook?.parsed?.needsSSH == false:
            sentences = [
                """
                SSH access was not tested, because the playbook does not use it. Make sure that it works, because the \
                run needs it for the etcd snapshot.
                """
            ]
        case (true, true) where plan.request.machines.isEmpty && plan.playbook?.parsed?.needsSSH == false:
            sentences = ["The playbook does not use SSH, so its checks ran on this host."]
        case (true, true): sentences = ["The machines were checked over SSH."]
        case (true, false): topics.insert("the machines, apart from SSH access (add --playbook to check them)", at: 0)
        case (false, true):
            topics.insert("the machines (add --ssh, or the run will check them)", at: 0)
        case (false, false): topics.insert("the machines (add --playbook and --ssh)", at: 0)
        }
        let list: String = topics.map { style.localize($0) }.joined(separator: ", ")
        if !topics.isEmpty { sentences.append("Not checked: \(list).") }
        return sentences.isEmpty ? nil : sentences.map { style.localize($0) }.joined(separator: " ")
    }

    var verdict: (String, TextStyle) {
        if wereWavesEdited { return ("UNKNOWN", .warning) }
        if isSnapshotPartial || hasIncompleteChecks, plan.obstacles.isEmpty, plan.hasWork {
            return ("UNKNOWN", .warning)
        }
        if !plan.hasWork, plan.obstacles.isEmpty, isSelectorUnmatched { return ("EMPTY", .warning) }
        if !plan.hasWork { return plan.obstacles.isEmpty ? ("OK", .good) : ("NO", .bad) }
        return plan.obstacles.isEmpty ? ("OK", .good) : ("PARTLY", .warning)
    }

    var sentences: LocalizableMessage {
        if wereWavesEdited {
            return "The waves were edited after the plan was verified. Recheck the plan with `evenkeel verify`."
        }
        if !plan.hasWork { return emptyPlanMessage }
        if blocked > 0, blockedMachines > 0 || !plan.request.machines.isEmpty {
            return "\(plan.nodeAndMachineCount) can be \(actionText). Blocked: \(blockedCount)."
        }
        if blocked > 0 {
            return "\(planned) of \(planned + blocked) nodes can be \(actionText). \(blocked) \(verb) blocked."
        }
        if isSnapshotPartial {
            return
                "The snapshot contains only some of the cluster's pods: retake it with `kubectl get -A`. Based on the included pods, \(allNodesPhrase(isFirst: false)) can be \(actionText)."
        }
        if hasIncompleteChecks {
            return
                "Some checks could not run (see below). Based on the remaining checks, \(allNodesPhrase(isFirst: false)) can be \(actionText)."
        }
        return
            "\(allNodesPhrase(isFirst: true)) can be \(actionText).\(plan.totals.evictions > 0 && acceptedPDBFindings.isEmpty ? budgetGuarantee : LocalizableMessage())"
    }

    /// The sentence that says that the plan violates no PDB. For Swarm and ECS, it speaks of service replicas instead.
    private var budgetGuarantee: LocalizableMessage {
        // Recognize Swarm and ECS services by the prefix of their names. Parsing each name would be too slow for a big
        // plan.
        let kinds = [WorkloadID.serviceKind, WorkloadID.globalServiceKind].map { "\($0) " }
        let limited = plan.waves.lazy.flatMap(\.budgets)
        let hasServices =
            terms != PlatformSpecificTerminology()
            || limited.contains { entry in kinds.contains(where: entry.budget.hasPrefix) }
        return hasServices ? " No service exceeds its disruption limit." : " No PodDisruptionBudget is violated."
    }

    /// The blocked nodes and machines, such as `2 nodes and 1 machine`.
    private var blockedCount: LocalizableMessage { .count(nodes: blocked - blockedMachines, machines: blockedMachines) }

    private var verb: LocalizableMessage { blocked == 1 ? "is" : "are" }

    /// Returns a phrase such as `all 5 nodes and 3 machines`. With `isFirst`, the phrase is capitalized.
    private func allNodesPhrase(isFirst: Bool) -> LocalizableMessage {
        let machines = plan.request.machines
        if machines.isEmpty { return nodesPhrase(isFirst: isFirst) }
        let machineCount = LocalizableMessage.count(nodes: 0, machines: machines.count)
        if planned > 0 { return "\(nodesPhrase(isFirst: isFirst)) and \(machineCount)" }
        return machines.count == 1 ? "\(machines[0].name)" : machineCount
    }

    /// Returns a phrase such as `all 5 selected nodes`, or the name of the only node.
    private func nodesPhrase(isFirst: Bool) -> LocalizableMessage {
        if planned == 1 { return "\(plan.nodes[0])" }
        let request = plan.request
        let isPart = !request.selector.isEmpty || request.nodeNames != nil || !request.skippedNodes.isEmpty
        if isPart { return isFirst ? "All \(planned) selected nodes" : "all \(planned) selected nodes" }
        return isFirst ? "All \(planned) nodes" : "all \(planned) nodes"
    }

    private var actionText: LocalizableMessage {
        switch plan.request.purpose {
        case .upgrade(let version): "upgraded to \(version)"
        case .maintenance: "maintained"
        case .replace(_, let replacementNode?): "drained and replaced by \(replacementNode)"
        case .replace(_, nil): "permanently drained"
        }
    }

    private var emptyPlanMessage: LocalizableMessage {
        if plan.obstacles.isEmpty {
            let why = plan.findings.first { $0.rule == .nothingToDo }?.problem
            return "Nothing to do: \(why ?? "no nodes remain")."
        }
        let names = Set(plan.obstacles.compactMap(\.node)).sorted()
        if blocked > 1, blockedMachines > 0 { return "\(blockedCount) cannot be \(actionText) now." }
        return names.count == 1 && blocked == 1
            ? "\(names[0]) cannot be \(actionText) now."
            : blocked == 0 ? "Nothing can be planned." : "None of the \(blocked) nodes can be \(actionText) now."
    }

    /// The findings about blocking PDBs that the user has accepted. The run is allowed to violate these PDBs.
    private var acceptedPDBFindings: [Finding] {
        let rules: Set<Finding.Rule> = [
            .impossibleBudget, .oneNodeBudget, .exhaustedBudget, .twoBudgets, .unhealthyPods, .uncountedBudget,
        ]
        return plan.findings.filter { $0.severity == .warning && rules.contains($0.rule) }
    }

    var statistics: LocalizableMessage {
        if !plan.hasWork { return "Nothing has been changed." }
        let time: LocalizableMessage = plan.estimate.map { ", \($0.text)" } ?? ""
        if plan.waves.isEmpty { return "No drains needed\(time). Nothing has been changed yet." }
        let totals = plan.totals
        let largestWaveSize = plan.waves.map(\.nodes.count).max() ?? 1
        let size: LocalizableMessage =
            largestWaveSize > 1 && plan.waves.count > 1 ? " of up to \(largestWaveSize) nodes" : ""
        // Count the evicted pods that fit on no other node. They stay Pending until their own node is uncordoned.
        let waiting = plan.expectedWaves.lazy.flatMap(\.moves).count { $0.from == $0.to }
        let moving = totals.evictions - waiting
        let moves: LocalizableMessage = moving == 1 ? "1 \(terms.pod) moves" : "\(moving) \(terms.pod)s move"
        let waits: LocalizableMessage =
            waiting == 1
            ? "1 \(terms.pod) stays down until its node returns"
            : "\(waiting) \(terms.pod)s stay down until their nodes return"
        let pods: LocalizableMessage = waiting == 0 ? moves : moving == 0 ? waits : "\(moves), \(waits)"
        return "\(totals.waves, "wave")\(size); \(pods)\(time). Nothing has been changed yet."
    }
}
