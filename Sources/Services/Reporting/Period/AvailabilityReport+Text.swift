import Availability
import ClusterModel
import Foundation
import Rollout

/// Texts that all report formats share: terminal, HTML and CSV.
extension AvailabilityReport {
    /// The run that the report covers. Nil if the report covers a period of time.
    var run: Run? { runs.first { $0.id == period.name } }

    var timeZone: TimeZone { TimeZone(identifier: period.timeZone) ?? .gmt }

    /// True if the report must name time without data. A run starts to measure within its first second.
    var hasTimeWithoutData: Bool { overall.secondsUnobserved >= 1 }

    /// The customer and the contract in one line. Nil if neither is set.
    var recipientText: String? {
        let parts = [customer, contract].compactMap(\.self)
        return parts.isEmpty ? nil : parts.joined(separator: ", ")
    }

    /// The outages of all workloads, the longest first.
    var outages: [(workload: String, outage: Outage)] {
        workloads.flatMap { workload in workload.outages.map { (workload: workload.workload, outage: $0) } }
            .sorted { ($1.outage.seconds, $0.outage.from) < ($0.outage.seconds, $1.outage.from) }
    }

    /// The time in which any workload was down, without the outages that began before the run's work.
    package var secondsDownDuringRun: Double {
        let (before, own) = outagesAroundFirstChange
        if before.isEmpty { return overall.measured.secondsDown }
        let ranges = own.compactMap { outage -> TimeRange? in
            guard let from = Instant(text: outage.from), let to = Instant(text: outage.to) else { return nil }
            return TimeRange(from: from, to: to)
        }
        // A range can include time without data, which is no downtime.
        return min(ranges.union.duration.seconds, own.reduce(0) { $0 + $1.seconds })
    }

    /// The outages that began before the run cordoned its first node or started its first task, and the later ones.
    /// The run has not caused the first.
    var outagesAroundFirstChange: (before: [(workload: String, outage: Outage)], after: [Outage]) {
        let cordons = run?.maintenances.flatMap { $0.spans?.map(\.from) ?? [] } ?? []
        let taskStarts = run?.tasks?.compactMap(\.startedAt) ?? []
        let (firstChange, all) = ((cordons + taskStarts).min() ?? period.to, outages)
        return (all.filter { $0.outage.from <= firstChange }, all.map(\.outage).filter { $0.from > firstChange })
    }
}

extension AvailabilityReport.Outage {
    /// The cause in the combined CSV table. Empty if it is unknown.
    var causeText: String {
        if let cause { return "a pod was moved off \(cause.node) by \(cause.run)" }
        if let duringTask { return "began during \(duringTask.task) in \(duringTask.run)" }
        if let nodesNotReady { return "nodes not Ready: \(nodesNotReady.joined(separator: ", "))" }
        return (reasons ?? []).filter { $0.code != .unknown }.map { reason in
            reason.subject.map { "\(reason.code.label): \($0)" } ?? reason.code.label
        }.joined(separator: "; ")
    }
}

extension AvailabilityReport.Run {
    /// The run's title, such as `Upgrade to v1.36.2`.
    var title: LocalizableMessage {
        if let label { return label }
        // A report that was read from JSON has only `purpose`, whose format is fixed.
        let words = purpose.split(separator: " ").map(String.init)
        return switch (words.first, words.count) {
        case ("upgrade", 3): "Upgrade to \(words[2])"
        case ("drain", 2): "Drain \(words[1])"
        case ("replace", 2): "Replace \(words[1])"
        default: LocalizableMessage(purposeTitle)
        }
    }

    /// The run's title in CSV output. Do not change these texts, because users' scripts select rows by them.
    var purposeTitle: String {
        purpose == "service" ? "Maintenance" : purpose.prefix(1).uppercased() + purpose.dropFirst()
    }

    /// The number of the run's nodes, including the skipped ones.
    var totalNodeCount: Int { Set(skippedNodes.map(\.node)).subtracting(maintenances.map(\.node)).count + nodes }

    /// The nodes that are maintained, or needed nothing.
    var doneNodeCount: Int {
        let skipped = Set(skippedNodes.map(\.node))
        return returned + maintenances.count { $0.state == .skipped && !skipped.contains($0.node) }
    }

    /// The run's result and progress, such as `Upgrade to v1.36.2 halted: 6 of 11 nodes done`.
    var headline: ReportText {
        let progress = (tasks ?? []).progressText(nodesDone: doneNodeCount, nodesTotal: totalNodeCount).split(
            separator: " "
        )
        let template = progress.map { Int($0) == nil ? String($0) : "…" }.joined(separator: " ")
        let numbers = progress.filter { Int($0) != nil }.map { ReportText.verbatim(String($0)) }
        return .words("… …: \(template) done", [.message(title), .words(state.rawValue)] + numbers)
    }

    /// The skipped nodes and tasks.
    var skippedEntries: [SkippedNodeEntry] { skippedNodes + (tasks ?? []).skippedEntries }

    /// A text that names the unfinished nodes and tasks of a run that stopped early. They were in progress or had
    /// failed. Nil if there are none.
    var unfinishedText: ReportText? {
        if state == .finished || state.isActive { return nil }
        let nodes = maintenances.filter { ![.returned, .recovered, .skipped, .pending].contains($0.state) }.map(\.node)
        let open = nodes + (tasks ?? []).filter(\.needsAttention).map(\.label)
        return open.isEmpty ? nil : "not done: \(ReportText.names(open, limit: 3))"
    }

    var unstartedText: String? {
        let waiting = maintenances.count { $0.state == .pending }
        return waiting > 0 ? "\(waiting.counted("node")) not started" : nil
    }

    var unprovenText: ReportText? {
        nodesUnproven.map {
            """
            could not confirm that these nodes can run pods, because no pod has started on them since maintenance: \
            \(ReportText.names($0))
            """
        }
    }

    /// Returns the label of a node's state. After the run has ended, a node that was in progress shows as "not done".
    func nodeStateLabel(for service: AvailabilityReport.NodeMaintenance) -> String {
        let isInProgress = [.admitted, .draining, .inMaintenance, .verifying, .returning].contains(service.state)
        if [.returned, .recovered].contains(service.state), nodesUndone?.contains(service.node) == true {
            return "rolled back"
        }
        return isInProgress && !state.isActive ? "not done" : service.state.label
    }
}
