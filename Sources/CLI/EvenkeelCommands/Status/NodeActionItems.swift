import ClusterModel
import Operations
import Reporting
import Rollout

/// Lists what the nodes of a run need from the user.
struct NodeActionItems {
    let report: RunStatusReport
    let commands: SuggestedCommands
    let clock: ZonedTimeFormatter
    let now: Instant

    var all: [UserActionItem] {
        // The text of an aborted run names its cordoned nodes at its end.
        let staysCordoned = Set(report.nodes.filter { $0.cordoned && report.state != .aborted }.map(\.node))
        let uncordoned = Set(report.nodes.filter(\.wasUncordonedAfterSkip).map(\.node))
        let skipped = report.skippedNodes.map { entry -> UserActionItem in
            let text = "\(entry.node) was skipped: \(entry.reason)"
            if staysCordoned.contains(entry.node) { return cordonedItem(entry.node, text: text) }
            return .note(text + (uncordoned.contains(entry.node) ? "; it is no longer cordoned" : ""))
        }
        let leftCordoned = report.nodes.compactMap { node in
            node.leftCordoned.map { UserActionItem.note("\(node.node) is done, but was left cordoned: \($0)") }
        }
        return report.nodes.compactMap(hangingItem) + report.nodes.compactMap(failureItem) + skipped + leftCordoned
            + report.uncordonedByHand.map { .note("\($0) is no longer cordoned, but its maintenance is not done") }
            + report.manuallyDrained.map(manualDrainItem)
    }

    private func hangingItem(_ node: RunStatusReport.NodeEntry) -> UserActionItem? {
        guard node.mayHang || node.runningStep != nil && report.state == .stopping else { return nil }
        let output = node.runningStep?.output ?? []
        var item = UserActionItem.hanging(
            node.node,
            activity: node.explanation.description,
            output: output,
            command: commands.forSlowWork(
                on: node.node,
                maySkip: !node.isRequired && node.runningStep?.isSilent != false
            )
        )
        if !node.mayHang {
            (item.summary, item.text) = ("\(node.node) is still in maintenance", "\(node.node): \(node.explanation)")
        }
        if node.runningStep?.isMachineAway == true {
            (item.summary, item.text) = ("\(node.node) is down", "\(node.node) is down: \(node.explanation)")
        }
        return item
    }

    private func failureItem(_ node: RunStatusReport.NodeEntry) -> UserActionItem? {
        guard let failure = node.failure?.description, report.state != .finished else { return nil }
        if report.state == .aborted, node.isRolledBack { return .note("\(node.node) \(node.explanation)") }
        let output = node.output ?? []
        var offers = [UserActionItem.Command(purpose: "details", text: node.next ?? commands.history(of: node.node))]
        if !node.isRequired, report.executedBy == nil, [.running, .stopping, .paused, .halted].contains(report.state) {
            offers.append(
                UserActionItem.Command(purpose: "or continue without this node", text: commands.skip(node.node))
            )
        }
        return UserActionItem(
            summary: "\(node.node) failed",
            cause: output.last.flatMap { failure.contains($0) ? $0 : nil } ?? failure,
            text: "\(node.node) needs attention: \(node.explanation.removingQuotes(of: output))",
            output: output,
            commands: offers,
            isFailure: true
        )
    }

    private func cordonedItem(_ node: String, text: String) -> UserActionItem {
        // `evenkeel uncordon` needs the Lease, which an active run holds.
        let purpose = !report.state.isActive ? "once it is healthy" : "after the run"
        return UserActionItem(
            summary: "\(node) stays cordoned",
            cause: "it was skipped",
            text: text,
            commands: [UserActionItem.Command(purpose: purpose, text: commands.uncordon(node, of: report.run))]
        )
    }

    private func manualDrainItem(_ drained: RunStatusReport.ManuallyDrainedNode) -> UserActionItem {
        let cause = drained.cause(clock, now: now)
        return UserActionItem(
            summary: "\(drained.node) stays cordoned",
            cause: "it \(cause)",
            text: "\(drained.node) \(cause), and Evenkeel has no record of the node being uncordoned",
            commands: [UserActionItem.Command(purpose: "once it is healthy", text: commands.uncordon(drained.node))]
        )
    }
}

extension RunStatusReport.ManuallyDrainedNode {
    /// For example `was drained by kim@desk at 09:30 (disk swap)`.
    func cause(_ clock: ZonedTimeFormatter, now: Instant) -> String {
        let time = Instant(text: at).map { clock.shortTime($0, now: now) } ?? at
        return "was \(wasDrained ? "drained" : "cordoned") by \(who) at \(time)" + (reason.map { " (\($0))" } ?? "")
    }
}

extension LocalizableMessage {
    /// Removes a step's output lines from its failure message, for a screen that prints these lines separately.
    func removingQuotes(of output: [String]) -> String {
        output.reduce(description) { text, line in
            let quote = ": \(PlaybookStepResult.shortened(line.drop(while: \.isWhitespace)))"
            // A failure message lacks the full stop of its last line.
            return text.replacing(
                text.contains(quote) || !quote.hasSuffix(".") ? quote : String(quote.dropLast()),
                with: ""
            )
        }
    }

    /// Replaces a node's failure message with "has failed", for a screen that has that message elsewhere.
    func shortened(failures: [String: LocalizableMessage]) -> LocalizableMessage {
        failures.sorted { $0.key < $1.key }.reduce(self) { text, failure in
            let short: LocalizableMessage = "\(failure.key) failed"
            return text == failure.value
                ? short
                : text.replacing(message: "\(failure.key): \(failure.value)", with: short)
                    // An older record has only the text.
                    .mapText { $0.replacing("\(failure.key): \(failure.value)", with: "\(short)") }
        }
    }
}
