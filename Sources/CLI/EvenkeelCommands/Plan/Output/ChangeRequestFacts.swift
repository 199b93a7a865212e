import ClusterModel
import Config
import Foundation
import Operations
import PlanModel
import Reporting
import Rollout

/// Answers the questions of a change board from a plan.
struct ChangeRequestFacts {
    typealias Fact = (term: LocalizableMessage, sentences: [LocalizableMessage])

    private let plan: Plan
    private let notes: PlanNotes
    private let language: ReportLanguage
    /// Nil without a playbook, or if this release cannot read it.
    private let playbook: Playbook?

    private var changes: PlannedChangesRenderer { PlannedChangesRenderer(plan, notes) }

    private static let maxListed = 3

    init(_ plan: Plan, _ notes: PlanNotes, _ language: ReportLanguage) {
        (self.plan, self.notes, self.language, playbook) = (plan, notes, language, plan.playbook?.parsed)
    }

    // MARK: The change

    var change: [Fact] {
        [
            ("Customer", notes.customer.map { ["\($0)"] } ?? []), ("Reason", notes.reason.map { ["\($0)"] } ?? []),
            ("Version", version), ("Time", time), ("Canary", canary + [changes.firstNodesSummary].compactMap(\.self)),
        ]
    }

    private var version: [LocalizableMessage] {
        let present = notes.presentVersions.flatMap { list($0.kubelets) }
        if let target = plan.request.installedVersion {
            let path = (plan.versions.filter { $0 != target } + [target]).map(\.description).joined(separator: " → ")
            return [
                present.map { "Kubernetes \($0) → \(path)." }
                    ?? "The target is Kubernetes \(path). The plan does not record the current version."
            ]
        }
        let sentences: [LocalizableMessage?] = [
            notes.terms == nil ? present.map { "The nodes currently run Kubernetes \($0)." } : nil,
            notes.presentVersions.flatMap { list($0.kernels) }.map { "The current kernel is \($0)." },
            changes.summary ?? (plan.request.returnsNodes ? "The playbook determines the new versions." : nil),
        ]
        return sentences.compactMap(\.self)
    }

    private var time: [LocalizableMessage] {
        let clock = LocalTimeFormatter(notes.siteTimeZone)
        func minute(_ instant: Instant) -> String { String(clock.text(instant).prefix("2027-01-02 03:04".count)) }
        let spans = (notes.windows ?? []).compactMap { window -> String? in
            guard let opens = Instant(text: window.opens), let closes = Instant(text: window.closes) else { return nil }
            return "\(minute(opens)) – \(closes < MaintenanceWindowSchedule.never ? minute(closes) : "…")"
        }
        let none: LocalizableMessage =
            notes.windows == nil
            ? "No maintenance window is set: work begins as soon as the run is started."
            : "No maintenance window is long enough for this work."
        let start = list(spans).map { "Windows needed for this work (\(notes.timeZone ?? "UTC")): \($0)." } ?? none
        let freezes = (notes.freezes ?? []).map {
            "Freeze from \(minute($0.start)) to \(minute($0.end)): \($0.reason)." as LocalizableMessage
        }
        let weekday = #/\b(?:mon|tue|wed|thu|fri|sat|sun)\b/#
        let windows = (notes.windowSettings ?? []).map { $0.replacing(weekday) { $0.output.capitalized } }
        let rules: [LocalizableMessage] =
            list(windows).map { ["Configured maintenance windows: \($0)."] } ?? []
        return rules + freezes + [start] + (plan.estimate.map { ["Expected duration: \($0.text)."] } ?? [])
    }

    private var canary: [LocalizableMessage] {
        guard plan.request.returnsNodes, plan.nodes.count > 1 else { return [] }
        guard let soak = plan.policy.canary?.soak,
            let nodes = list(plan.waves.filter(\.isCanary).flatMap(\.nodes).withoutRepeats)
        else {
            return [
                """
                None, so there is no observation period. One worker still goes first, and the others start once it is \
                back in service.
                """
            ]
        }
        let (earlier, time) = (
            plan.waves.prefix { !$0.isCanary }.flatMap(\.nodes).withoutRepeats, DurationFormatter.text(soak)
        )
        guard let before = list(earlier) else {
            return ["The canary (\(nodes)) goes first and is observed for \(time) before the other nodes start."]
        }
        return [
            Set(earlier).isSubset(of: notes.controlPlane ?? [])
                ? "These control-plane nodes are maintained before the canary has tested the change: \(before)."
                : "These nodes are maintained before the canary has tested the change: \(before).",
            "The canary (\(nodes)) goes next and is observed for \(time) before the other workers start.",
        ]
    }

    // MARK: The checks

    var checks: [Fact] {
        var made: [LocalizableMessage] = []
        var missing = (notes.notChecked ?? []).compactMap(UncheckedTopic.init).map(\.text)
        let cluster: LocalizableMessage = "capacity, disruption budgets and quorum for each wave"
        if notes.wereWavesEdited(in: plan) { missing.insert(cluster, at: 0) } else { made.append(cluster) }
        let unanswered = list(plan.findings.filter { $0.rule == .machineUnknown }.compactMap(\.node).withoutRepeats)
        if notes.machinesChecked == true, plan.playbook != nil {
            made.append("the machines (using the playbook's preflight checks)")
        } else if plan.request.returnsNodes {
            missing.append("the state of the machines, which is checked when the run starts")
        }
        if let unanswered { missing.append("\(unanswered) (some checks could not run)") }
        if let files = notes.requiredFiles {
            made.append("whether the site has the required files and images (\(files.count) in total)")
        }
        missing += plan.findings.filter { [.notChecked, .missingKind].contains($0.rule) }.map(\.problem).withoutRepeats
        missing.append("whether applications respond correctly afterward")
        return [
            ("Checked", made.isEmpty ? [] : [made.joined(separator: "; ")]),
            ("Not checked", [missing.joined(separator: "; ")]),
            (
                "During the run",
                ["Every wave is checked against the live cluster before it starts. A failed node stops the run."]
            ),
        ]
    }

    // MARK: The playbook

    var steps: [Fact] {
        guard let stored = plan.playbook else { return [] }
        let lists = stepsByRole.map {
            (role: $0.role, text: $0.steps.map { language.stepName($0.name) }.joined(separator: " → "))
        }
        let distinct = lists.map(\.text).withoutRepeats
        let stages = distinct.map { text -> Fact in
            (
                distinct.count == 1
                    ? "Steps" : lists.filter { $0.text == text }.map { Self.name(of: $0.role) }.joined(separator: ", "),
                ["\(text)"]
            )
        }
        let once = playbook?.onceSteps.map(\.step) ?? []
        let inputs = stored.inputs.sorted { $0.key < $1.key }.map { LocalizableMessage("\($0.key)=\($0.value)") }
        return [("Playbook", ["\(stored.file) (evenkeel plan show --scripts prints it in full)"]), ("Inputs", inputs)]
            + stages
            + [("Once per cluster", once.isEmpty ? [] : ["\(names(of: once))"]), ("Digest", ["\(stored.digest)"])]
    }

    private var stepsByRole: [(role: PlaybookNodeRole, steps: [PlaybookStep])] {
        let roles: [PlaybookNodeRole] =
            [.firstControlPlane, .controlPlane, .worker] + plan.request.machines.map { PlaybookNodeRole(of: $0) }
        return roles.withoutRepeats.compactMap { role in
            let steps = playbook.map { $0.preparations(for: role) + $0.steps(for: role) } ?? []
            return steps.isEmpty ? nil : (role, steps)
        }
    }

    private static func name(of role: PlaybookNodeRole) -> LocalizableMessage {
        switch role {
        case .firstControlPlane: "First control-plane node"
        case .controlPlane: "Other control-plane nodes"
        case .worker: "Workers"
        default: "\(role.rawValue)"
        }
    }

    // MARK: The way back

    var wayBack: [Fact] {
        let undoable = stepsByRole.flatMap { playbook?.steps(for: $0.role) ?? [] }.filter { $0.undo != nil }
        var can: [LocalizableMessage] = ["Aborting the run uncordons any node on which no step has started."]
        var cannot: [LocalizableMessage] = []
        if !undoable.isEmpty {
            can.append("On a partly maintained node, these steps can be rolled back: \(names(of: undoable)).")
        }
        if !changes.irreversible.isEmpty {
            cannot.append(
                """
                Updates cannot be rolled back on a node that receives any of these packages: \
                \(changes.irreversible.joined(separator: ", ")).
                """
            )
        }
        if plan.request.trialPhase?.kind == .trial {
            can.append("The upgrade is a trial, so you can restore the old version with evenkeel run --rollback.")
        } else if plan.request.targetVersion != nil {
            cannot.append(
                """
                The upgrade cannot be undone, because Kubernetes does not support downgrades. A rollback requires \
                restoring a backup.
                """
            )
        }
        if plan.request.returnsNodes {
            cannot.append(
                "Aborting does not roll back completed nodes. A partially completed node may stay cordoned until it is fixed manually."
            )
        } else {
            cannot.append("The node is permanently removed from service. Data stored only on it is not moved.")
        }
        return [
            (
                "To stop",
                [
                    """
                    Run evenkeel pause at any time. Maintenance already in progress is completed, but does not begin \
                    on any other node.
                    """
                ]
            ),
            ("Can be undone", can), ("Cannot be undone", cannot),
        ]
    }

    // MARK: Text

    private func names(of steps: [PlaybookStep]) -> String {
        steps.map { language.stepName($0.name) }.withoutRepeats.joined(separator: ", ")
    }

    /// Nil without items.
    private func list(_ items: [String]) -> LocalizableMessage? {
        if items.isEmpty { return nil }
        let first = items.prefix(Self.maxListed).joined(separator: ", ")
        return items.count > Self.maxListed ? "\(first) and \(items.count - Self.maxListed) more" : "\(first)"
    }
}

extension PlanNotes {
    /// The zone in which a change request shows its times.
    var siteTimeZone: TimeZone { timeZone.flatMap(TimeZoneParser.zone) ?? .gmt }
}
