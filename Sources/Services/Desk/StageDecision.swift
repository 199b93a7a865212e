package import ClusterModel
import Orders
import PlanModel

/// The desk's decision on which sites may start a staged order now.
package struct StageDecision {
    package private(set) var sites: [StagedSite]
    /// Why no site may start. Nil if the sites up to ``stage`` may.
    package private(set) var hold: LocalizableMessage?
    /// The first stage that has not passed, or the last one.
    package let stage: Int
    package let isDryRun: Bool
    /// One for each site that has ever reported.
    private(set) var signals: [StageSignal] = []

    /// - Parameters:
    ///   - refusals: why sites would refuse the order.
    ///   - problem: why the desk itself cannot let any site start.
    ///   - record: it must know the order already. It gets the permissions that are given now.
    init(
        _ file: WorkOrderFile,
        statuses: [String: RemoteSiteStatus],
        refusals: [String: LocalizableMessage] = [:],
        problem: LocalizableMessage? = nil,
        isDryRun: Bool,
        record: inout DeskRecord,
        now: Instant
    ) {
        let (order, recipients) = (file.order, file.order.sites ?? [])
        let stageCount = order.stageCount
        for site in recipients { record.update(file.digest(at: site.name), at: site, from: statuses[site.name]) }
        let (known, isReplaced) = (record, record.isReplaced(order: file.text.digest))
        let sites = recipients.map { site in
            let wait = site.stage < stageCount ? order.staged?.waitSeconds ?? 0 : 0
            return StagedSite(
                site,
                of: file,
                statuses[site.name],
                known: known[site],
                isReplaced: isReplaced,
                refusal: refusals[site.name],
                wait: wait,
                now: now
            )
        }
        (self.sites, self.isDryRun) = (sites, isDryRun)
        // A postponement needs no signature, so it must not let a later stage be the first.
        let isTested = sites.contains { $0.hasPassed && $0.recipient.stage == 1 }
        stage =
            isTested ? sites.filter { !$0.hasPassed && !$0.isPostponed }.map(\.recipient.stage).min() ?? stageCount : 1
        hold = now >= order.notAfter ? "the order expired at \(order.notAfter)" : problem
        hold = hold ?? Self.stop(of: sites, known) ?? sites.lazy.compactMap(\.reasonToHoldAll).first
        if hold == nil, stageCount > 1, sites.allSatisfy({ $0.recipient.stage > 1 || $0.isPostponed }) {
            hold = "all sites in the first stage are postponed"
        }
        let tested = Self.changes(beforeStages: stageCount, of: sites)
        for index in sites.indices {
            addSignal(for: index, tested: tested[sites[index].recipient.stage], known, now: now)
        }
        record.remember(signals, of: recipients)
    }

    /// True if no site is left but postponed ones.
    package var isDone: Bool { sites.contains(where: \.isDone) && sites.allSatisfy { $0.isDone || $0.isPostponed } }
    package var readyCount: Int { sites.count { [.ready, .done].contains($0.progress?.state) && !$0.needsPerson } }

    private mutating func addSignal(for index: Int, tested: ChangesByKind?, _ record: DeskRecord, now: Instant) {
        let site = sites[index]
        let mayStart = hold == nil && site.recipient.stage <= stage && site.isFreeToStart && !isDryRun
        if [nil, .ready].contains(site.progress?.state), site.isFreeToStart, !site.needsPerson, !isDryRun {
            sites[index].state = mayStart ? "may start" : "waiting for its stage"
        }
        // A blocked site names these itself.
        if site.progress?.state != .blocked, !site.isPostponed, let own = site.progress?.changes, let tested {
            sites[index].reasons += own.subtracting(tested).untestedTexts
        }
        let known = record[site.recipient]
        guard let lastReportAt = site.status?.lastReportAt ?? known.lastReportAt else { return }
        let replaced = known.orders(replacedBy: site.digest)
        signals.append(
            StageSignal(
                order: site.digest,
                site: site.recipient.name,
                instruction: isDryRun ? .check : mayStart ? .start : .hold,
                sentAt: now,
                answers: lastReportAt,
                sequence: record.sequence,
                replaces: replaced.isEmpty ? nil : replaced,
                tested: mayStart ? tested : nil
            )
        )
    }

    /// What the sites of the earlier stages have passed, or plan. A stage has no entry if one of them does not tell.
    private static func changes(beforeStages count: Int, of sites: [StagedSite]) -> [Int: ChangesByKind] {
        var changes: [Int: ChangesByKind] = [:]
        for later in 2..<max(2, count + 1) {
            let earlier = sites.filter { $0.recipient.stage < later && !$0.isPostponed }.map(\.progress?.changes)
            changes[later] = earlier.reduce(ChangesByKind()) { all, own in own.flatMap { all?.union($0) } }
        }
        return changes
    }

    /// The desk follows a stop itself, because a site may never get it. A stop for one site holds only that site. So
    /// does one that waits for the site to confirm its end: a site that is away must not hold those that have confirmed.
    private static func stop(of sites: [StagedSite], _ record: DeskRecord) -> LocalizableMessage? {
        let stops = sites.compactMap { site in
            let known = record[site.recipient]
            return known.stop(of: site.digest).map { (stop: $0, isEnding: known.awaitsResume(of: site.digest)) }
        }
        let ofGroup = stops.first { $0.stop.isForGroup && !$0.isEnding }
        return (ofGroup ?? (stops.count == sites.count ? stops.first : nil))?.stop.text
    }
}
