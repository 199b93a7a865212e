package import ClusterModel
package import Orders

/// The state of one site in a staged order, as the desk knows it. This is the one rule for whether a site is well.
package struct StagedSite {
    package let recipient: OrderRecipient
    package let status: RemoteSiteStatus?
    package var state: LocalizableMessage = "no reply yet"
    package var reasons: [LocalizableMessage] = []
    package private(set) var needsPerson = false
    let digest: String
    private(set) var progress: StagedOrderProgress?
    /// Why the site's report may not show its present state. The site gets no permission to start then.
    private var doubts: [LocalizableMessage]
    /// True also if the site has had a permission to start, and has not confirmed its end.
    private var mayHaveBegun: Bool
    /// True if only its turn can keep the site from starting.
    private(set) var isFreeToStart = false
    /// True if the site is done, has stayed healthy for the order's wait, and still reports.
    private(set) var hasPassed = false
    /// True if the site is postponed, and surely has not begun. The later stages do not wait for it.
    package private(set) var isPostponed = false

    /// - Parameters:
    ///   - known: what the desk remembers about the site.
    ///   - refusal: why the site would refuse the order.
    ///   - wait: how many seconds the site must stay healthy.
    init(
        _ recipient: OrderRecipient,
        of file: WorkOrderFile,
        _ status: RemoteSiteStatus?,
        known: DeskRecord.Site,
        isReplaced: Bool,
        refusal: LocalizableMessage?,
        wait: Int,
        now: Instant
    ) {
        let digest = file.digest(at: recipient.name)
        let (order, status) = (known.orders[digest], status?.identity == recipient.cluster ? status : nil)
        (self.recipient, self.status, self.digest) = (recipient, status, digest)
        progress = status?.stagedOrders?.first { $0.order == digest }
        doubts = status?.doubts ?? ["there is no report for this site's cluster"]
        let hasBegun = progress?.hasBegun ?? order?.hasBegun ?? false
        mayHaveBegun = hasBegun || order?.lastPermission != nil
        if hasBegun, progress == nil, doubts.isEmpty {
            doubts = ["the order started, but is missing from the site's last report"]
        }

        if let progress {
            (state, reasons) = (progress.stateText, progress.reasons)
            needsPerson = progress.needsPerson || progress.state == .cancelled
            if let nodes = progress.skippedNodes, !needsPerson {
                reasons.append("nodes skipped by a signed order: \(nodes.joined(separator: ", "))")
            }
        } else if let reported = status?.refusals.first(where: { $0.order == file.fileName(at: recipient.name) }) {
            (state, reasons, needsPerson) = ("refused", [reported.reason], true)
        }
        if !doubts.isEmpty { (state, reasons, needsPerson) = ("unknown", doubts + reasons, true) }
        addDoubtAboutAge(hasBegun: hasBegun, now: now)
        guard !hasBegun else {
            if isDone, let count = status?.lastReport.run?.nodesCordoned, count > 0, progress?.skippedNodes != nil {
                reasons.append("the site still has \(count, "node") cordoned; run `evenkeel uncordon` at the site")
            }
            checkHealthyTime(wait: wait)
            return
        }

        if isReplaced {
            (state, reasons, needsPerson) = ("cancelled", ["the order was superseded by a newer one"], true)
        } else if let stop = known.stop(of: digest) {
            let advice: LocalizableMessage =
                known.awaitsResume(of: digest)
                ? "a `resume` order was sent, but the site has not confirmed it yet"
                : "send a `resume` or `abort` order"
            (state, reasons, needsPerson) = (
                stop.action == .abort ? "cancelled" : "paused",
                doubts + [stop.action == .abort ? stop.text : "\(stop.text): \(advice)"], true
            )
        } else if let refusal {
            (state, reasons, needsPerson) = ("refused", ["the site would refuse the order: \(refusal)"], true)
        } else {
            isFreeToStart = doubts.isEmpty
            if let problem = status?.nextWindow?.problem(forOrderUntil: file.order.notAfter) {
                (reasons, needsPerson) = (reasons + [problem], true)
            }
        }
        if let end = order?.postponedUntil, now < end { postpone(until: end < file.order.notAfter ? end : nil) }
    }

    /// A report can look new because the site's clock was ahead. The desk's time in the report cannot.
    private mutating func addDoubtAboutAge(hasBegun: Bool, now: Instant) {
        guard mayHaveBegun, doubts.isEmpty, let status, hasBegun || progress?.deskTime != nil else { return }
        let recent = (.zero - WorkOrder.clockTolerance)...status.silentAfter
        if progress?.deskTime.map({ recent.contains(now.since($0)) }) == true { return }
        doubts = ["the site has not acknowledged the latest delivery"]
        reasons = doubts + reasons
    }

    private mutating func checkHealthyTime(wait: Int) {
        guard doubts.isEmpty, isDone, let healthy = progress?.healthySeconds else { return }
        hasPassed = healthy >= wait
        if hasPassed { return }
        reasons.append(
            """
            healthy for \(DurationFormatter.text(.seconds(healthy))) of the required \
            \(DurationFormatter.text(.seconds(wait)))
            """
        )
    }

    private mutating func postpone(until end: Instant?) {
        (isFreeToStart, isPostponed, state) = (false, !mayHaveBegun, "postponed")
        if mayHaveBegun {
            return reasons.append("the site has not yet confirmed the postponement, so it may still start the order")
        }
        (reasons, needsPerson) = (end.map { ["postponed until \($0)"] } ?? [], false)
    }

    var isDone: Bool { progress?.state == .done && !needsPerson }

    /// The orders that can continue a site whose run has failed, each with its nodes.
    package var waysToContinue: [(action: WorkOrder.Action, nodes: [String])] {
        guard let progress, progress.state == .failed, doubts.isEmpty, let report = status?.lastReport else {
            return []
        }
        if let nodes = progress.unfinishedNodes { return [(.skip, nodes)] }
        guard let run = report.run, run.stoppedBy != nil else { return [] }
        let failed = run.failedNodes ?? []
        let withNodes: [(WorkOrder.Action, [String])] = [
            (.undo, failed.filter(\.canBeUndone).map(\.name)), (.skip, failed.map(\.name)),
        ]
        return [(.resume, [])] + withNodes.filter { !$0.1.isEmpty }
    }

    /// A site that may have begun, and is not known to be well, holds all others, also those of its own stage.
    var reasonToHoldAll: LocalizableMessage? {
        if let progress, progress.hasBegun, progress.needsPerson { return "\(recipient.name): \(progress.stateText)" }
        return doubts.first.flatMap { mayHaveBegun ? "\(recipient.name): \($0)" : nil }
    }
}

extension DeskRecord.Stop {
    var text: LocalizableMessage {
        action == .abort ? "an `abort` order cancelled the rollout" : "the `pause` order is still in effect"
    }
}
