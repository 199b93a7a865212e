import ClusterModel
import Config
import Orders
import PlanModel

/// What a site remembers about a staged order, and its rules for starting it. The record is never deleted, so that the
/// order never runs twice.
struct StagedOrderRecord: Codable {
    enum Step: Equatable {
        case nothing
        /// The site plans, and changes nothing.
        case check
        /// The site plans, and brings the files to the nodes.
        case prepare
        case start
    }

    var progress: StagedOrderProgress
    let serial: Int
    let madeAt: Instant
    let notAfter: Instant
    private var signal: StageSignal?
    var needsCheck = true
    /// How long a blocked site still waits before it checks again by itself. Nil for the next poll.
    private var secondsUntilRecheck: Int?
    var isPrepared = false
    /// Identifies the run of this order among the site's runs.
    var planDigest: String?
    /// A digest of the last plan that the desk has got.
    var sentPlan: String?
    /// The nodes that were Ready when the order began. If nil, those are all except `problemsBefore.down`.
    private var readyNodes: Set<String>?
    private var problemsBefore = ProblemsBefore()
    private var lastDegraded: Set<String> = []
    private var uptimeSeconds: Int
    private(set) var secondsSinceHealthCheck = 0
    /// See ``StagedWork/deskKey``.
    private var deskKey: String?
    /// True if the order is also for other sites. Its permission to start then expires.
    private var isForGroup: Bool?
    private var isReplaced: Bool?
    /// The name of a signal file that is damaged or forged. It may have been a hold.
    private var damagedSignal: String?
    /// The clock's time at `uptimeSeconds`, and its time after it was last set.
    private var clock: Instant?
    private var clockSetAt: Instant?

    /// The previous program requires this key if a self-update fails.
    private struct ProblemsBefore: Codable {
        var down: Set<String> = []
        var degraded: Set<String> = []
    }

    /// - Parameter order: the part of the order that this site sees.
    init(_ order: WorkOrder, digest: String, uptime: Duration) {
        progress = StagedOrderProgress(
            order: digest,
            title: order.staged?.title ?? "",
            stage: order.recipient?.stage ?? order.stageCount,
            stages: order.stageCount
        )
        (serial, madeAt, notAfter) = (order.serial, order.madeAt ?? order.notAfter, order.notAfter)
        (uptimeSeconds, deskKey, isForGroup) = (Int(uptime.components.seconds), order.staged?.deskKey, order.isForGroup)
    }

    var isOpen: Bool { !progress.hasBegun && progress.state != .cancelled }

    /// Counts time by the computer's uptime, which does not jump if its clock is set. A reboot makes it count too little.
    mutating func advance(toUptime uptime: Duration, now: Instant) {
        let seconds = Int(uptime.components.seconds)
        let passed = seconds >= uptimeSeconds ? seconds - uptimeSeconds : seconds
        if let clock, abs((now.since(clock) - .seconds(passed)).seconds) > WorkOrder.clockTolerance.seconds {
            clockSetAt = now
        }
        (uptimeSeconds, clock, secondsSinceHealthCheck) = (seconds, now, secondsSinceHealthCheck + passed)
        progress.deskTime = progress.deskTime.map { $0 + .seconds(passed) }
        secondsUntilRecheck = secondsUntilRecheck.flatMap { $0 > passed ? $0 - passed : nil }
    }

    mutating func receive(_ files: [StageSignalFile], at site: String) {
        let digest = progress.order
        damagedSignal = nil
        for file in files {
            if file.name == StageSignal.fileName(for: digest)
                || file.signal?.order == digest && file.signal?.site == site
            {
                guard let new = file.signal(for: site, signedBy: deskKey), new.order == digest else {
                    damagedSignal = file.name
                    continue
                }
                receive(new)
            } else if isOpen, file.signal?.replaces?.contains(digest) == true,
                file.signal(for: site, signedBy: deskKey) != nil
            {
                isReplaced = true
            }
        }
    }

    private mutating func receive(_ new: StageSignal) {
        guard new != signal, signal.map(new.isOlder) != true else { return }
        let wasCorrected = signal.map { new.sentAt < $0.sentAt } ?? false
        progress.deskTime = wasCorrected ? new.sentAt : max(new.sentAt, progress.deskTime ?? new.sentAt)
        (signal, progress.lastSignal) = (new, new.sequence)
        if new.instruction == .check { needsCheck = true }
    }

    var isReleased: Bool { signal?.instruction == .start }

    /// Why the site cannot trust its signal or its own clock. It starts nothing then.
    func doubt(now: Instant) -> LocalizableMessage? {
        if let damagedSignal {
            return """
                the signal file \(damagedSignal), which tells this site when to start, is corrupt or was not signed \
                by the desk that issued the order; rerun `evenkeel order deliver`
                """
        }
        guard let deskTime = progress.deskTime, now + WorkOrder.clockTolerance < deskTime else { return nil }
        return """
            the site's clock is behind the clock of the desk (the machine that issued the order); synchronize both \
            clocks
            """
    }

    /// The versions of ``StageSignal/tested``. An order that holds what is untested leaves newer updates for the next.
    func preferredVersions(untested: StagedOrderSettings.Untested?) -> PreferredVersions? {
        signal?.tested.map { PreferredVersions($0, since: untested == .hold ? progress.changes : nil) }
    }

    /// Records what the site's plan changes, and returns why the order does not allow that.
    mutating func admit(_ changes: ChangesByKind, untested: StagedOrderSettings.Untested?) -> [LocalizableMessage] {
        progress.changes = changes
        guard untested == .hold, let texts = signal?.tested.map(changes.subtracting)?.untestedTexts,
            !texts.isEmpty
        else { return [] }
        return texts + [
            """
            to apply untested changes anyway, set `untested: allow` in the order file and run `evenkeel order make` \
            again
            """
        ]
    }

    /// Another site may have failed since an old signal, and the file that says so may be lost. The desk must also have
    /// seen the site's clock since it was last set.
    func isSignalRecent(now: Instant, silentAfter: Duration) -> Bool {
        guard let signal else { return false }
        if let clockSetAt, !(clockSetAt...max(clockSetAt, now)).contains(signal.answers) { return false }
        return isForGroup == nil && progress.stages == 1 || (.zero...silentAfter).contains(now.since(signal.answers))
    }

    func nextStep(now: Instant, silentAfter: Duration, isWindowOpen: Bool) -> Step {
        guard isOpen, progress.state != .paused, doubt(now: now) == nil else { return .nothing }
        guard isReleased, isSignalRecent(now: now, silentAfter: silentAfter) else {
            return needsCheck || progress.state == .blocked && secondsUntilRecheck == nil ? .check : .nothing
        }
        return isWindowOpen ? .start : isPrepared && progress.state == .ready ? .nothing : .prepare
    }

    mutating func set(_ state: StagedOrderProgress.State, _ reasons: [LocalizableMessage] = []) {
        (progress.state, progress.reasons) = (state, reasons)
    }

    /// A check logs in to every machine. If that is slow, the site spends at most a tenth of its time on it.
    mutating func block(by obstacles: [LocalizableMessage], afterCheckOf length: Duration) {
        set(.blocked, obstacles)
        secondsUntilRecheck = length < .seconds(30) ? nil : Int(length.components.seconds) * 9
    }

    /// - Parameter plan: the digest of the plan. Nil if the site has nothing to do.
    mutating func begin(plan: String?, readyNodes: Set<String>) {
        (progress.hasBegun, planDigest, self.readyNodes) = (true, plan, readyNodes)
        set(plan == nil ? .done : .running)
    }

    mutating func giveUp(_ nodes: [String]) {
        progress.skippedNodes = Set((progress.skippedNodes ?? []) + nodes).sorted()
    }

    /// True if the node was Ready before the order, and no signed order has given it up.
    func requires(node: String) -> Bool {
        (readyNodes?.contains(node) ?? !problemsBefore.down.contains(node))
            && progress.skippedNodes?.contains(node) != true
    }

    /// Counts the healthy time. It starts again after any loss, and after `silentAfter` without a check.
    ///
    /// - Parameters:
    ///   - losses: nil if the site could not be checked.
    ///   - interval: how often the site should be checked. Most of a longer gap does not count, because nothing was measured.
    mutating func checkHealth(_ losses: SiteLosses?, every interval: Duration, silentAfter: Duration) {
        let passed = secondsSinceHealthCheck
        secondsSinceHealthCheck = 0
        guard let losses else {
            (progress.healthySeconds, progress.reasons) = (nil, ["the cluster's health cannot be checked"])
            return
        }
        // A pod that is missing at only one check is usually being replaced.
        let lost = losses.down.union(losses.degraded.intersection(lastDegraded)).sorted()
        lastDegraded = losses.degraded
        progress.reasons = lost.prefix(5).map { "\($0) was healthy before the order started, but is now unhealthy" }
        let measured = min(passed, Int((interval * 3).components.seconds))
        let continued = .seconds(passed) <= silentAfter ? progress.healthySeconds.map { $0 + measured } : nil
        progress.healthySeconds = lost.isEmpty ? continued ?? 0 : nil
    }

    /// Applies what the desk and the stop orders have said to an order that has not begun.
    ///
    /// - Parameter newest: when the newest order was made that the site has received, also for a dry run.
    fileprivate mutating func update(stop: WorkOrder.Action?, newest: Instant?, now: Instant) {
        if stop == .abort {
            set(
                .cancelled,
                [
                    """
                    the site will not run this order, because it was aborted or is older than the site's agent; to run the \
                    maintenance, create and deliver a new order
                    """
                ]
            )
        } else if isReplaced == true || madeAt < newest ?? madeAt {
            set(.cancelled, ["the order was superseded by a newer one"])
        } else if stop == .pause {
            set(.paused, ["a `pause` order is in effect: send a `resume` or `abort` order"])
        } else if now >= notAfter {
            set(.cancelled, ["the order expired at \(notAfter)"])
        } else if let doubt = doubt(now: now) {
            set(.blocked, [doubt])
        } else if progress.state == .paused {
            set(.blocked)
        }
    }
}

extension PersistedAgentState {
    /// Returns the index of the order's record, which is added if the order is new.
    mutating func track(_ order: WorkOrder, digest: String, uptime: Duration) -> Int {
        if let index = stagedOrders.firstIndex(where: { $0.progress.order == digest }) { return index }
        stagedOrders.append(StagedOrderRecord(order, digest: digest, uptime: uptime))
        return stagedOrders.count - 1
    }

    func stagedIndex(ofPlan digest: String) -> Int? { stagedOrders.firstIndex { $0.planDigest == digest } }

    /// Lets the order start again whose run did not begin before the agent died.
    mutating func reopenStagedOrder() {
        for (index, record) in stagedOrders.enumerated() where record.progress.state == .running {
            stagedOrders[index].progress.hasBegun = false
            stagedOrders[index].set(.ready)
        }
    }

    /// Returns `abort` or `pause` if such an order holds for this staged order.
    func stop(of staged: StagedOrderRecord) -> WorkOrder.Action? {
        let named = stopsByOrder[staged.progress.order]
        if named == .abort || staged.serial <= cancelledSerial { return .abort }
        return named == .pause || pausedSerial.map { staged.serial <= $0 } == true ? .pause : nil
    }

    /// Applies the desk's signals and the accepted stop orders.
    mutating func updateStagedOrders(_ files: [StageSignalFile], site: String, now: Instant, uptime: Duration) {
        for index in stagedOrders.indices {
            stagedOrders[index].advance(toUptime: uptime, now: now)
            stagedOrders[index].receive(files, at: site)
        }
        let newest = stagedOrders.map(\.madeAt).max()
        for (index, record) in stagedOrders.enumerated() where record.isOpen {
            let stop = stop(of: record)
            stagedOrders[index].update(stop: stop, newest: newest, now: now)
        }
    }
}
