package import ClusterModel
import Planning

/// The desk's decision on which sites may start a staged order now. It follows from the reports alone, so the desk keeps
/// no state.
package struct StageDecision {
    package struct Site {
        package let recipient: OrderRecipient
        package fileprivate(set) var state: LocalizableMessage = "no answer yet"
        package fileprivate(set) var reasons: [LocalizableMessage] = []
        package fileprivate(set) var needsPerson = false
        /// True if the site is done, has stayed healthy for the order's wait, and still reports.
        fileprivate var hasPassed = false
        fileprivate var progress: StagedOrderProgress?
        fileprivate var lastReportAt: Instant?
    }

    package private(set) var sites: [Site]
    /// Why no site may start. Nil if the sites up to ``stage`` may.
    package private(set) var hold: LocalizableMessage?
    /// The first stage that has not passed, or the last one.
    package let stage: Int
    package let isDryRun: Bool
    /// What the sites of the earlier stages have passed, or plan. A stage has no entry if one of them does not tell.
    private var changesBeforeStage: [Int: ChangesByKind] = [:]
    private let digest: String
    private let now: Instant

    /// - Parameters:
    ///   - file: the name under which the sites get the order.
    ///   - others: the other orders that were delivered to these sites.
    init(
        _ order: WorkOrder,
        digest: String,
        file: String,
        statuses: [RemoteSiteStatus],
        others: [WorkOrder],
        isDryRun: Bool,
        now: Instant
    ) {
        (self.digest, self.isDryRun, self.now) = (digest, isDryRun, now)
        let stageCount = order.stageCount
        let byName = Dictionary(statuses.map { ($0.site, $0) }) { $1 }
        sites = (order.sites ?? []).map {
            Site(
                $0,
                byName[$0.name],
                digest: digest,
                file: file,
                wait: $0.stage < stageCount ? order.staged?.waitSeconds ?? 0 : 0,
                now: now
            )
        }
        stage = sites.filter { !$0.hasPassed }.map(\.recipient.stage).min() ?? stageCount
        for later in 2..<max(2, stageCount + 1) {
            let earlier = sites.filter { $0.recipient.stage < later }.map(\.progress?.changes)
            changesBeforeStage[later] = earlier.reduce(ChangesByKind()) { all, own in own.flatMap { all?.union($0) } }
        }
        hold = Self.stop(of: order, among: others) ?? sites.lazy.compactMap(\.reasonToHoldAll).first
        if now >= order.notAfter { hold = "the order has expired at \(order.notAfter)" }
        for (index, site) in sites.enumerated()
        where [nil, .ready].contains(site.progress?.state) && !site.needsPerson && !isDryRun {
            sites[index].state = signal(for: site)?.instruction == .start ? "may start" : "waits for its turn"
        }
        // A blocked site names these itself.
        for (index, site) in sites.enumerated() where site.progress?.state != .blocked {
            guard let own = site.progress?.changes, let earlier = changesBeforeStage[site.recipient.stage] else {
                continue
            }
            sites[index].reasons += own.subtracting(earlier).untestedTexts
        }
    }

    package var isDone: Bool { sites.allSatisfy { $0.progress?.state == .done && !$0.needsPerson } }
    package var readyCount: Int { sites.count { [.ready, .done].contains($0.progress?.state) && !$0.needsPerson } }

    /// Nil for a site that has never reported.
    func signal(for site: Site) -> StageSignal? {
        let mayStart = hold == nil && site.recipient.stage <= stage && site.progress?.hasBegun != true
        return site.lastReportAt.map {
            StageSignal(
                order: digest,
                site: site.recipient.name,
                instruction: isDryRun ? .check : mayStart ? .start : .hold,
                sentAt: now,
                answers: $0,
                tested: mayStart && !isDryRun ? changesBeforeStage[site.recipient.stage] : nil
            )
        }
    }

    /// The desk follows a stop order itself, because a site may never get it.
    private static func stop(of order: WorkOrder, among others: [WorkOrder]) -> LocalizableMessage? {
        guard let madeAt = order.madeAt else { return nil }
        let later = others.compactMap { other in other.madeAt.map { (at: $0, action: other.action) } }
            .filter { $0.at >= madeAt }.sorted { $0.at < $1.at }.map(\.action)
        if later.contains(.abort) { return "an order has aborted it" }
        return later.last { $0 == .pause || $0 == .resume } == .pause ? "an order has paused it" : nil
    }
}

extension StageDecision.Site {
    fileprivate init(
        _ recipient: OrderRecipient,
        _ status: RemoteSiteStatus?,
        digest: String,
        file: String,
        wait: Int,
        now: Instant
    ) {
        self.recipient = recipient
        lastReportAt = status?.lastReportAt
        guard let status, status.identity == recipient.cluster else {
            (state, reasons, needsPerson) = ("unknown", ["there is no report of its cluster"], true)
            return
        }
        progress = status.stagedOrders?.first { $0.order == digest }
        if let progress {
            (state, reasons) = (progress.stateText, progress.reasons)
            needsPerson = progress.needsPerson || progress.state == .cancelled
        } else if let refusal = status.refusals.first(where: { $0.order == file }) {
            (state, reasons, needsPerson) = ("refused", [refusal.reason], true)
        }
        if !status.contactProblems.isEmpty { (reasons, needsPerson) = (status.contactProblems + reasons, true) }
        guard !needsPerson, let progress, progress.state == .done, let healthy = progress.healthySeconds else { return }
        let recent = (.zero - WorkOrder.clockTolerance)...status.silentAfter
        if progress.deskTime.map({ recent.contains(now.since($0)) }) != true {
            reasons = ["it has not answered a recent delivery"]
        } else if healthy < wait {
            reasons = [
                "healthy for \(DurationFormatter.text(.seconds(healthy))) of \(DurationFormatter.text(.seconds(wait)))"
            ]
        } else {
            hasPassed = true
        }
    }

    /// After a failure, not even the other sites of the same stage start.
    fileprivate var reasonToHoldAll: LocalizableMessage? {
        guard let progress, progress.hasBegun, progress.needsPerson else { return nil }
        return "\(recipient.name): \(progress.stateText)"
    }
}
