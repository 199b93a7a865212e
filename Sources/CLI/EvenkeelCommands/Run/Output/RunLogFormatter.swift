import ClusterModel
import Execution
import Operations
import PlanModel
import Planning
import Reporting
import Rollout

/// Formats the updates of a run as log lines for the user.
struct RunLogFormatter {
    private let isVerbose: Bool
    private let scope: DetailLevel
    let clock: ZonedTimeFormatter
    /// "trial" for a reversible upgrade (`--trial`), "rollback" for its rollback, and otherwise nil.
    private let trialLabel: String?
    /// The run so far, and the nodes of each planned wave. Nil unless the formatter follows a run.
    private var followed: (run: RunView, waves: [Int: Set<String>])?
    /// The nodes on which a step has been undone since their cordon, and none has run afterwards.
    private var undoneNodes: Set<String> = []
    /// How often each check was skipped for one kind of reason.
    private var skipCounts: [SkippedCheck: [String: Int]] = [:]

    /// - Parameter isVerbose: true to also print each evicted pod and the output of each playbook step.
    init(
        isVerbose: Bool = false,
        scope: DetailLevel = .node,
        clock: ZonedTimeFormatter = ZonedTimeFormatter(),
        trialLabel: String? = nil
    ) {
        (self.isVerbose, self.scope, self.clock, self.trialLabel) = (isVerbose, scope, clock, trialLabel)
    }

    /// How detailed the log lines are. This depends on the number of nodes, and on whether a live table is shown.
    enum DetailLevel: Hashable, Sendable {
        /// For the drain of a single node: the log has a line for each pod.
        case node
        /// For a run on many nodes: the log has no lines about single pods.
        case nodes
        /// For a run on many nodes with a live status table below the log.
        case nodesInTable
    }

    /// Lets the lines say what has become of the nodes. Pass each event to ``record(_:)`` before it is formatted.
    mutating func follow(_ plan: Plan) {
        followed = (RunView(replaying: plan), Dictionary(plan.waves.map { ($0.number, Set($0.nodes)) }) { $1 })
    }

    mutating func record(_ entry: TimestampedRunEvent) {
        followed?.run.apply(entry.event, at: entry.at)
        switch entry.event {
        case .undone(let node, _, let report) where report.outcome != .failed: undoneNodes.insert(node)
        case .stepFinished(let node, _, let report) where report.isUndone == true: undoneNodes.insert(node)
        case .stepFinished(let node, _, _), .cordoned(let node): undoneNodes.remove(node)
        case .checkSkipped(let check, let reason, _?): skipCounts[check, default: [:]][reason.id, default: 0] += 1
        default: break
        }
    }

    func lines(for update: RunProgressUpdate) -> [String] {
        switch update {
        case .event(let event, _) where !isVerbose && isDetail(event): return []
        case .event(.checkSkipped(let check, let reason, _?), let instant)
        where !isVerbose && skipCounts[check]?[reason.id] ?? 0 > 1:
            let text: LocalizableMessage =
                """
                the \u{201C}\(check.text)\u{201D} check was also skipped on other nodes; to see which, run `evenkeel \
                history show RUN`
                """
            return skipCounts[check]?[reason.id] == 2 ? [timestamped("\(text)", instant)] : []
        case .event(let event, let instant): return texts(for: event).map { timestamped("\($0)", instant) }
        case .waiting(.node, _) where scope == .nodesInTable && !isVerbose: return []
        case .waiting(let wait, let instant): return [timestamped(line(for: wait, at: instant), instant)]
        case .notice(let text): return [TerminalText.sanitized(text)]
        case .status, .evicting, .conditions: return []
        }
    }

    /// Returns the event's texts without a timestamp. Empty for events that only `--verbose` shows.
    func shortTexts(for event: RunEvent) -> [LocalizableMessage] { isDetail(event) ? [] : texts(for: event) }

    /// Returns the event's texts without a timestamp.
    func texts(for event: RunEvent) -> [LocalizableMessage] {
        [line(for: event)].compactMap { $0 } + (event.session?.approvals ?? []).map(\.text)
            + (isVerbose ? details(of: event) : [])
    }

    private func isDetail(_ event: RunEvent) -> Bool {
        if scope == .node { return false }
        switch event {
        case .cordoned, .verified, .evictionAdmitted, .podStarted(_, nil): return true
        case .prepared(_, let steps): return steps.isEmpty
        case .evictionRefused, .drained, .rebooting, .startedEarly: return scope == .nodesInTable
        case .nodeNotReady(_, _, let inMaintenance): return scope == .nodesInTable && inMaintenance
        // The line of the node's failure or skip follows a failed step, and has its reason.
        case .stepFinished: return scope == .nodesInTable
        case .beforeDrainFinished(_, let report), .afterReturnFinished(_, let report, _):
            return scope == .nodesInTable && report.outcome != .failed
        default: return false
        }
    }

    private func named(_ outcome: LocalizableMessage) -> LocalizableMessage {
        trialLabel.map { "\(LocalizableMessage($0)) \(outcome)" } ?? outcome
    }

    func timestamped(_ text: String, _ instant: Instant) -> String {
        "\(clock.time(instant))  \(TerminalText.sanitized(text))"
    }

    /// An upgrade through several versions maintains a node several times, so there the line names the version.
    private func startText(ofWave number: Int) -> LocalizableMessage {
        let waves = followed?.run.spec.waves ?? []
        guard Set(waves.map(\.version)).count > 1, let version = waves.first(where: { $0.number == number })?.version
        else { return "wave \(number): checked against the live cluster, starting" }
        return "wave \(number): checked against the live cluster, starting upgrade to \(version)"
    }

    private func line(for event: RunEvent) -> LocalizableMessage? {
        switch event {
        case .waveAdmitted(let wave, _): startText(ofWave: wave)
        case .replanned(let reason, let waves):
            """
            updated the plan for \(Set(waves.flatMap(\.nodes)).count, "node") awaiting maintenance (no action needed): \
            \(reason)
            """
        case .startedEarly(let node, _):
            "\(node): starting earlier than planned, because a check of the live cluster shows that it is safe"
        case .prepared(let node, let steps):
            steps.contains(where: { $0.isNeededScript && $0.outcome == .done })
                ? LocalizableMessage("\(node): prepared for maintenance").with(
                    detail: steps.filter { !$0.isNeededScript }.namesOfDone
                )
                : LocalizableMessage("\(node): prepared").with(detail: steps.namesOfDone)
        case .cordoned(let node): "\(node): cordoned"
        case .evictionAdmitted(let node, let pod, _): "\(node): evicting \(pod)"
        case .deletionAdmitted(let node, let pod, _, let waiver):
            "\(node): deleting \(pod) despite its PDB (waiver: \(waiver))"
        case .evictionRefused(let node, let pod, _, let reason, _): "\(node): cannot evict \(pod) yet: \(reason)"
        case .methodChosen(let node, let method, let reason): "\(node): \(method.text): \(reason)"
        case .inPlaceProofAdvanced(let node, .witnessSurvived):
            """
            \(node): the probe pod stayed connected while the playbook ran, so nodes of this type can be updated in \
            place
            """
        case .inPlaceProofAdvanced(let node, .failed(let reason)):
            """
            \(node): updating without a drain may be unsafe, because \(reason); the remaining nodes of the same node \
            type will be drained first
            """
        case .aheadAdvanced(let node, .installed): "\(node): new kernel installed in advance"
        case .aheadAdvanced(let node, .failed(let reason)):
            """
            \(node): a problem occurred when the new kernel was installed before the drain (\(reason)); nodes of this \
            type will now be drained first
            """
        case .kexecAdvanced(let node, .kexecBegan):
            """
            \(node): booting the new kernel with kexec; it becomes the default only after a node of the same type has \
            started it with a normal reboot
            """
        case .kexecAdvanced(let node, .firmwareBegan): "\(node): testing a full firmware boot (without kexec)"
        case .kexecAdvanced(let node, .defaultChanged): "\(node): the new kernel is now the default"
        case .kexecAdvanced(let node, .gaveUp(let reason)):
            "\(node): cannot use kexec (\(reason)); the remaining nodes of this type will do a full reboot"
        case .drained(let node): "\(node): drained"
        case .rebooting(let node, _, _): "\(node): rebooting"
        case .stepFinished(let node, _, let report): step(report, on: node)
        case .podStarted(let node, let pod):
            pod.map { "\(node): pod startup verified (\($0) started)" }
                ?? "\(node): the probe pod started, so the node can run pods"
        case .probeUnavailable(let node, let reason):
            reason.map {
                """
                \(node): the node will be verified with the first pod scheduled on it, because the probe pod could not \
                be run: \($0)
                """
            }
        case .baselineRecorded(let baseline):
            baseline.workloads.isEmpty
                ? nil
                : """
                recorded baseline connectivity (workloads: \(baseline.workloads.count)); it will be rechecked \
                after each node's maintenance
                """
        case .checkSkipped(let check, let reason, _): "did not check \(check.text): \(reason)"
        case .apiLost(let node): "the API server has been unreachable since a playbook step ran on \(node)"
        case .failureExcused(let reason): "\(reason); this failure does not count against any node"
        case .podRestarted(let node, let pod, _, _): "\(node): \(pod) restarted"
        case .machineReset(let node, _): "\(node): unreachable after the reboot; running the configured `resetCommand`"
        case .beforeDrainFinished(let node, let report), .afterReturnFinished(let node, let report, _):
            report.outcome == .failed
                ? "\(node): \(report.commandFailureMessage)" : report.outcome == .done ? step(report, on: node) : nil
        case .findingWaived(let node, let code, let waiver): "\(node): ignoring \(code) (waiver: \(waiver))"
        case .undoRequested(let node, let user): "\(node): rollback requested by \(user)"
        case .baselineExtended, .nodeRestored, .nodeBaselineRecorded: nil
        case .firstNodeTested(let node, let pod):
            pod.map { "\(node): verified with a workload pod (\($0) is serving on this node)" }
        case .machineCompared(let node, let changes, _):
            changes.first { $0.kind == .kernel && $0.before != $0.after }?.after.map {
                "\(node): running the new kernel \($0)"
            }
        case .nodeSuspected(let node, let reason):
            "\(node): \(reason); Evenkeel is rescheduling the pod to check whether this node is the cause"
        case .nodeCleared(let node, let reason): "the pod failure is not specific to \(node): \(reason)"
        case .stepNotice(let node, let step, let text): "\(node): \(step): notice: \(text)"
        case .stepRetried(let node, let step, let attempt, let attempts, let reason):
            "\(node): step \u{201C}\(step)\u{201D} failed on attempt \(attempt) of \(attempts) (\(reason)); retrying"
        case .verified(let node): "\(node): verified"
        case .uncordoned(let node) where followed?.run.nodes[node]?.isSuspected == true:
            "\(node): uncordoned to retry the pod that failed here, because that pod runs fine on another node"
        case .uncordoned(let node) where undoneNodes.contains(node): "\(node): rolled back and uncordoned"
        case .uncordoned(let node) where !isMaintained(node): "\(node): uncordoned without maintenance"
        case .uncordoned(let node): "\(node): uncordoned, back in service"
        case .retired(let node): "\(node): permanently out of service, stays cordoned"
        case .deleted(let node): "\(node): permanently out of service, Node object deleted"
        case .metadataCopied(let node, let replacementNode, let gained):
            gained.isEmpty
                ? """
                \(node): nothing to copy; its replacement, \(replacementNode), already has the same labels and \
                other metadata
                """
                : "\(node): copied labels and other metadata to its replacement, \(replacementNode) (\(gained.joined(separator: ", ")))"
        case .declaredPoweredOff(let node, let proof): "\(node): machine is powered off, \(proof)"
        case .etcdMemberRemoved(let node, let member): "\(node): removed etcd member \(member)"
        case .evacuated(let node): "\(node): pods removed from the powered-off node"
        case .waveFinished(let wave): endText(ofWave: wave)
        case .nodeFailed(let node, let phase, let reason): "\(node): FAILED while \(phase.text): \(reason)"
        case .nodeNotReady(let node, let message, inMaintenance: true):
            "\(node): NotReady during maintenance: \(LocalizableMessage(message ?? "no reason given"))"
        case .nodeNotReady(let node, let message, inMaintenance: false):
            "\(node): became NotReady: \(LocalizableMessage(message ?? "no reason given"))"
        case .nodeReadyAgain(let node): "\(node): Ready again"
        case .skipRequested(let node, let user, _): "\(node): skip requested by \(user)"
        case .stopRequested(.service, _): "the Evenkeel service (`maintain` or `agent`) requested a stop"
        case .stopRequested(_, let user?): "\(user) requested a pause"
        case .interrupted: "pausing: no new work will start"
        case .halted(_, let code) where code == .interrupted: named("paused")
        case .halted(let reason, _): named("halted: \(reason)")
        case .resumed: "resumed"
        case .finished: named("finished")
        case .steered(let nodes, let problem):
            problem.map {
                """
                tried to keep new pods off \(nodes.count, "node") awaiting maintenance, but \($0); some pods may be \
                moved twice
                """
            }
        case .sessionStarted(let session):
            "started by \(session.user) (process \(session.process))"
        case .quickStopRequested: "pausing after the current step on each node, without waiting for the nodes to finish"
        case .aborting(let user): "aborted by \(user): returning nodes to service where safe"
        case .undone(let node, _, let report): "\(node): \(report.name): \(report.failure ?? "rolled back")"
        case .leftCordoned(let node, let reason): "\(node) stays cordoned: \(reason)"
        case .aborted: "run aborted"
        case .skipped(let node, let reason, _): "\(node): skipped: \(reason)"
        case .drifted(let reason): reason
        case .gatePassed(let gate, let position): Self.text("gate \u{201C}\(gate)\u{201D} passed", at: position)
        case .gateFailed(let gate, let position, let reason):
            Self.text("gate \u{201C}\(gate)\u{201D} did not pass", at: position).with(detail: reason)
        case .relocating(let relocation, _): "\(relocation.node): moving \(relocation.pod) to a less loaded node"
        case .rebalanced(let sum): sum.text
        default: event.task.flatMap { line(for: event, of: $0) }
        }
    }

    private func isMaintained(_ node: String) -> Bool {
        followed?.run.nodes[node].map { [.returned, .recovered].contains($0.phase) || $0.hasFailedInService } ?? true
    }

    /// A wave is called done only if it had the planned nodes, and none is left over. Otherwise the line counts nodes.
    private func endText(ofWave number: Int) -> LocalizableMessage {
        let asPlanned: LocalizableMessage = "wave \(number): done, all workloads are healthy"
        guard let (run, planned) = followed, let wave = run.spec.waves.prefix(run.waveIndex).last else {
            return asPlanned
        }
        func count(_ phase: NodePhase, in nodes: Set<String>) -> Int { nodes.count { run.nodes[$0]?.phase == phase } }
        let own = Set(wave.nodes)
        if planned[number] == own, count(.failed, in: own) + count(.skipped, in: own) == 0 { return asPlanned }
        func nodes(of waves: some Sequence<Wave>) -> Set<String> {
            Set(waves.filter { $0.version == wave.version }.flatMap(\.nodes))
        }
        let all = nodes(of: run.spec.waves)
        let past = all.subtracting(nodes(of: run.spec.waves.dropFirst(run.waveIndex)))
        let (failed, skipped) = (count(.failed, in: past), count(.skipped, in: past))
        let done = past.count - failed - skipped
        return switch (failed, skipped) {
        case (0, 0): "\(done) of \(all.count) nodes done, all workloads are healthy"
        case (_, 0): "\(done) of \(all.count) nodes done, \(failed) failed"
        case (0, _): "\(done) of \(all.count) nodes done, \(skipped) skipped"
        default: "\(done) of \(all.count) nodes done, \(failed) failed, \(skipped) skipped"
        }
    }

    private func line(for event: RunEvent, of task: BetweenWavesTask) -> LocalizableMessage? {
        let subject = task.titleWithVersion
        return switch event {
        case .taskStarted: "\(subject): starting"
        case .taskRebooting: "\(task.title): rebooting"
        case .taskStepFinished(_, _, let report) where task.machine != nil: step(report, on: task.name)
        case .taskStepFinished(_, _, let report) where report.outcome == .alreadyDone: "\(subject): nothing to do"
        case .taskFinished: "\(subject): done"
        case .taskFailed(_, let reason): "\(subject): FAILED: \(reason)"
        case .taskSkipped(_, let reason): "\(subject): skipped: \(reason)"
        default: nil
        }
    }

    private static func text(_ state: LocalizableMessage, at position: HealthGateTrigger) -> LocalizableMessage {
        switch position {
        case .start: "\(state) before the run"
        case .wave(let number): "\(state) before wave \(number)"
        case .node(let node): "\(state) for \(node)"
        case .task(let name): "\(state) for \u{201C}\(name)\u{201D}"
        case .end: "\(state) at the end of the run"
        }
    }

    private func step(_ report: PlaybookStepResult, on node: String) -> LocalizableMessage {
        switch report.outcome {
        case .done: "\(node): \(report.name): done"
        case .alreadyDone: "\(node): \(report.name): nothing to do"
        case .failed: "\(node): \(report.name): \(report.failure ?? "failed")"
        }
    }

    private func details(of event: RunEvent) -> [LocalizableMessage] {
        switch event {
        case .machineCompared(let node, let changes, _):
            changes.map { "\(node): \($0.text)" }
        case .podGone(let node, let pod, _): ["\(node): \(pod) is gone"]
        case .stepFinished(let node, _, let report): output(of: report, on: node)
        case .taskStepFinished(let task, _, let report) where task.machine != nil: output(of: report, on: task.name)
        case .taskStepFinished(let task, _, let report):
            report.output.split(separator: "\n").map { "\(task.name) | \($0)" }
        case .prepared(let node, let steps): steps.flatMap { output(of: $0, on: node) }
        default: []
        }
    }

    private func output(of report: PlaybookStepResult, on node: String) -> [LocalizableMessage] {
        report.output.split(separator: "\n").map { "\(node): \(report.name) | \($0)" }
    }
}

extension BetweenWavesTask {
    fileprivate var titleWithVersion: String { version.map { "\(title) (\($0))" } ?? title }
}

extension PlaybookStepResult {
    /// True for the result of the playbook's `needed` script, which has no name of its own.
    var isNeededScript: Bool { name == "needed" }
}

extension [PlaybookStepResult] {
    /// The names of the successful steps without duplicates. Nil if there are none.
    fileprivate var namesOfDone: String? {
        var seen: Set<String> = []
        let names = filter { $0.outcome == .done && seen.insert($0.name).inserted }.map(\.name)
        return names.isEmpty ? nil : names.joined(separator: ", ")
    }
}
