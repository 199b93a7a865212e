package import ClusterModel
package import PlanModel

/// Predicts what a drain would do with each pod of a node, and why.
package struct DrainForecast: Encodable, Sendable {
    enum PodOutcome: String, Encodable, Sendable {
        /// The drain does not touch the pod.
        case stays
        case evicted
        /// The pod is deleted regardless of its PDBs, because the user has explicitly allowed that.
        case deleted
        /// The pod is removed, and no controller recreates it. The user has explicitly accepted the loss.
        case lost
        /// The pod fits on no other node, and stays Pending until its own node is back.
        case waits
        case blocked
        /// The pod is not evicted, because other pods block the whole drain.
        case held
    }

    struct PodEntry: Encodable, Sendable {
        var pod: String
        var fate: PodOutcome
        /// The name of a node on which the pod fits.
        var to: String?
        var why: String
        var fix: String?
    }

    struct FindingEntry: Encodable, Sendable {
        var rule: String
        var severity: String
        var pod: String?
        var budget: String?
        var message: String
        var fix: String
    }

    var apiVersion = "evenkeel/v1"
    var kind = "DrainForecast"
    var node: String
    var cordon: String
    var rounds: Int
    var pods: [PodEntry]
    var findings: [FindingEntry]
    /// The orchestrator's own words for pods, PDBs and cordons, for use in messages. For example, Docker Swarm uses
    /// other words than Kubernetes.
    private let wording: PlatformSpecificTerminology

    private enum CodingKeys: String, CodingKey {
        case apiVersion, kind, node, cordon, rounds, pods, findings
    }

    /// True if a finding blocks the drain.
    package var isBlocked: Bool { findings.contains { $0.severity == Finding.Severity.obstacle.rawValue } }

    /// Predicts the drain of `node`. The node might already be cordoned in `cluster`, but `plan` was made as if it were
    /// schedulable.
    package init(_ plan: Plan, for node: String, in cluster: Cluster) {
        self.node = node
        wording = cluster.wording
        let seen = cluster.node(node)
        let owner = seen?.cordonOwner.map { " by \($0)" } ?? ""
        cordon =
            seen?.unschedulable == true
            ? "is already \(wording.closed)\(owner) and will remain so" : "would be \(wording.closed) first"
        rounds = plan.waves.first?.rounds ?? 0
        let predictor = PodOutcomePredictor(plan, node, cluster)
        pods = cluster.pods(on: node).sorted { $0.id < $1.id }.map { predictor.entry(for: $0) }
        findings = plan.findings.map { finding in
            FindingEntry(
                rule: finding.rule.rawValue,
                severity: finding.severity.rawValue,
                pod: finding.pod.map { "\($0)" },
                budget: finding.budget.map { "\($0)" },
                message: finding.message,
                fix: finding.fix
            )
        }
    }
}

/// Predicts what the drain would do with one pod.
private struct PodOutcomePredictor {
    private let plan: Plan
    private let node: String
    private let cluster: Cluster
    private let targetNodes: [PodID: String]

    init(_ plan: Plan, _ node: String, _ cluster: Cluster) {
        self.plan = plan
        self.node = node
        self.cluster = cluster
        let moves = plan.waves.flatMap(\.moves).map { ($0.pod, $0.to) }
        targetNodes = Dictionary(moves, uniquingKeysWith: { first, _ in first })
    }

    func entry(for pod: Pod) -> DrainForecast.PodEntry {
        if let reason = reasonToStay(pod) { return entry(pod, .stays, reason) }
        if let targetNode = targetNodes[pod.id] { return move(pod, to: targetNode) }
        if let finding = obstacle(to: pod) { return entry(pod, .blocked, finding.message, fix: finding.fix) }
        if pod.drainBehavior == .leavesWithNode, plan.obstacles.isEmpty {
            let outcome =
                pod.isAttachedDisk
                ? "KubeVirt reattaches its disk wherever the virtual machine moves"
                : "its operator recreates the pod on \(node) after the node is uncordoned"
            return entry(pod, .evicted, outcome)
        }
        return entry(pod, .held, "the drain cannot start while other \(cluster.wording.pod)s are blocked")
    }

    private func reasonToStay(_ pod: Pod) -> String? {
        if pod.isDaemon {
            if pod.owner?.name == pod.id.name { return "the pod is bound to this node, like a DaemonSet pod" }
            return pod.isGuard ? "OpenShift would recreate it on this node" : "\(cluster.wording.daemonPodText)"
        }
        if pod.isMirror { return "is a static pod" }
        if pod.isFinished { return "has already terminated" }
        let isStuck = plan.obstacles.contains { $0.pod == pod.id }
        return pod.terminating && !isStuck ? "is already terminating" : nil
    }

    private func move(_ pod: Pod, to targetNode: String) -> DrainForecast.PodEntry {
        if cluster.onlyNode != nil, pod.owner != nil, let waiver = waiver(for: pod, under: cluster.budgets(of: pod)) {
            return entry(
                pod,
                .deleted,
                "the `\(waiver.rule.rawValue)` waiver bypasses its disruption budget; with no other node to run on, the pod \(returnText(pod))"
            )
        }
        if plan.findings.contains(where: { $0.rule == .awaitedPod && $0.pod == pod.id }) {
            return entry(pod, .stays, "the drain waits for it to finish")
        }
        if targetNode == node {
            return pod.owner == nil
                ? entry(pod, .lost, "has no controller to recreate it (allowed by a waiver)")
                : entry(pod, .waits, "does not fit on any other node, and \(returnText(pod))")
        }
        let budgets = cluster.budgets(of: pod)
        if let waiver = waiver(for: pod, under: budgets) {
            return entry(
                pod,
                .deleted,
                """
                its disruption budget is bypassed by the `\(waiver.rule.rawValue)` waiver (reason: \(waiver.reason))
                """,
                to: targetNode
            )
        }
        let why = budgets.first.map { reason($0, allows: pod) } ?? "no \(cluster.wording.budget)"
        return entry(pod, .evicted, why + (pod.toleratesCordon ? "; may be rescheduled here" : ""), to: targetNode)
    }

    private func returnText(_ pod: Pod) -> String {
        pod.toleratesCordon
            ? "restarts here immediately because it tolerates the cordon" : "stays down until \(node) is uncordoned"
    }

    /// Explains why the PDB does not block the eviction of this pod. Some pods may be evicted even while their PDB
    /// allows no disruption.
    private func reason(_ budget: DisruptionBudget, allows pod: Pod) -> String {
        guard let allowed = budget.status?.disruptionsAllowed else {
            return "within \(cluster.wording.limit) \(budget.id)"
        }
        if allowed > 0 { return "PDB \(budget.id) permits the eviction (disruptions allowed: \(allowed))" }
        if let managingOperator = budget.managingOperator {
            return "PDB \(budget.id) is managed by \(managingOperator.name), which \(managingOperator.actionText)"
        }
        if pod.ready { return "must wait until PDB \(budget.id) allows the eviction" }
        return "PDB \(budget.id) allows the eviction, because the \(cluster.wording.pod) is not Ready"
    }

    private func waiver(for pod: Pod, under budgets: [DisruptionBudget]) -> Waiver? {
        let rules: Set<Finding.Rule> = [
            .impossibleBudget, .exhaustedBudget, .unhealthyPods, .uncountedBudget, .twoBudgets,
        ]
        let subjects = ["\(pod.id)"] + budgets.map { "\($0.id)" }
        return plan.policy.waivers.first { waiver in
            let isForOnlyNode = cluster.onlyNode.map { node in
                budgets.contains { waiver.letsAllPodsLeave($0.id, onOnlyNode: node) }
            }
            return (isForOnlyNode == true || rules.contains(waiver.rule) && subjects.contains(waiver.subject))
                && plan.createdAt < waiver.expires
        }
    }

    private func obstacle(to pod: Pod) -> Finding? {
        let budgets = Set(cluster.budgets(of: pod).map(\.id))
        return plan.obstacles.first { $0.pod == pod.id }
            ?? plan.obstacles.first { finding in finding.budget.map(budgets.contains) ?? false }
            ?? plan.obstacles.first { $0.pod == nil && $0.budget == nil }
    }

    private func entry(
        _ pod: Pod,
        _ fate: DrainForecast.PodOutcome,
        _ why: String,
        to targetNode: String? = nil,
        fix: String? = nil
    ) -> DrainForecast.PodEntry {
        DrainForecast.PodEntry(pod: "\(pod.id)", fate: fate, to: targetNode, why: why, fix: fix)
    }
}

extension DrainForecast {
    /// The forecast as a table, followed by advice on how to resolve the findings, and a summary line.
    package var text: String {
        var table = TextTable([.left(wording.pod.uppercased()), .left("WOULD BE"), .left("TO"), .left("WHY")])
        for pod in pods {
            // Show the name of the finding's rule, because the user needs it to accept the finding in the settings.
            let finding = pod.fate == .blocked ? findings.first { $0.message == pod.why } : nil
            let why = pod.why + (finding.map { " [\($0.rule)]" } ?? "")
            table.add([pod.pod, wording.translate(pod.fate.label), pod.to ?? "-", why].map { TextTable.Cell($0) })
        }
        let rows = pods.isEmpty ? "No \(wording.pod)s are running here." : String(table.render(color: false).dropLast())
        let fixes = pods.compactMap(\.fix) + findings.filter { $0.severity == "obstacle" }.map(\.fix)
        let unique = fixes.reduce(into: [String]()) { if !$0.contains($1) { $0.append($1) } }
        let advice = unique.isEmpty ? [] : ["Fix before draining:\n" + unique.map { "  \($0)" }.joined(separator: "\n")]
        return (["\(node) \(cordon)", rows] + advice + [summaryLine]).joined(separator: "\n\n")
    }

    private var summaryLine: String {
        let moving = pods.count { [.evicted, .deleted, .lost, .waits].contains($0.fate) }
        let blocked = pods.count { $0.fate == .blocked }
        if blocked > 0 {
            return "The drain would not start, because \(blocked) of \(pods.count) \(wording.pod)s would be blocked."
        }
        if findings.contains(where: { $0.severity == "obstacle" }) { return "The drain would not start." }
        // The text about rounds says that each batch of evictions waits for replacement pods. Show it only if some pod
        // gets a replacement on another node.
        let isReplaced = pods.contains { [.evicted, .deleted].contains($0.fate) }
        let rounds =
            rounds > 1 && isReplaced
            ? " in \(rounds) rounds. Each round starts once the previous round's replacements are ready" : ""
        return "\(moving) of \(pods.count) \(wording.pod)s would move\(rounds). Nothing was changed."
    }
}

extension DrainForecast.PodOutcome {
    fileprivate var label: String {
        switch self {
        case .stays: "left alone"
        case .evicted: "evicted"
        case .deleted: "DELETED"
        case .lost: "LOST"
        case .waits: "evicted, not moved"
        case .blocked: "BLOCKED"
        case .held: "held"
        }
    }
}
