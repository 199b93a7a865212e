import ClusterModel
import Config
import Planning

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
    var isPrepared = false
    /// Identifies the run of this order among the site's runs.
    var planDigest: String?
    /// What did not work before the run.
    private var problemsBefore = SiteProblems()
    private var lastDegraded: Set<String> = []
    private var uptimeSeconds: Int
    private(set) var secondsSinceHealthCheck = 0

    init(_ order: WorkOrder, digest: String, site: String, uptime: Duration) {
        progress = StagedOrderProgress(
            order: digest,
            title: order.staged?.title ?? "",
            stage: order.sites?.first { $0.name == site }?.stage ?? order.stageCount,
            stages: order.stageCount
        )
        (serial, madeAt, notAfter) = (order.serial, order.madeAt ?? order.notAfter, order.notAfter)
        uptimeSeconds = Int(uptime.components.seconds)
    }

    var isOpen: Bool { !progress.hasBegun && progress.state != .cancelled }

    /// Counts time by the computer's uptime, which does not jump if its clock is set. A reboot makes it count too little.
    mutating func advance(toUptime uptime: Duration) {
        let now = Int(uptime.components.seconds)
        let passed = now >= uptimeSeconds ? now - uptimeSeconds : now
        (uptimeSeconds, secondsSinceHealthCheck) = (now, secondsSinceHealthCheck + passed)
        progress.deskTime = progress.deskTime.map { $0 + .seconds(passed) }
    }

    mutating func receive(_ new: StageSignal) {
        guard new.order == progress.order, new != signal else { return }
        // A late or repeated file is older by both clocks. If only one time is older, that clock was corrected.
        if let signal, new.sentAt < signal.sentAt, new.answers <= signal.answers { return }
        let wasCorrected = signal.map { new.sentAt < $0.sentAt } ?? false
        progress.deskTime = wasCorrected ? new.sentAt : max(new.sentAt, progress.deskTime ?? new.sentAt)
        signal = new
        if new.instruction == .check { needsCheck = true }
    }

    var isReleased: Bool { signal?.instruction == .start }

    /// See ``StageSignal/tested``.
    var testedByEarlierSites: ChangesByKind? { signal?.tested }

    /// Records what the site's plan changes, and returns why the order does not allow that.
    mutating func admit(_ changes: ChangesByKind, untested: StagedOrderSettings.Untested?) -> [LocalizableMessage] {
        progress.changes = changes
        guard untested == .hold, let texts = testedByEarlierSites.map(changes.subtracting)?.untestedTexts,
            !texts.isEmpty
        else { return [] }
        return texts + ["to go on without that test, make the order again with `untested: allow`"]
    }

    /// An earlier stage may have failed since an old signal, and the file that says so may be lost.
    func isSignalRecent(now: Instant, silentAfter: Duration) -> Bool {
        progress.stage == 1 || signal.map { (.zero...silentAfter).contains(now.since($0.answers)) } == true
    }

    func nextStep(now: Instant, silentAfter: Duration, isWindowOpen: Bool) -> Step {
        guard isOpen, progress.state != .paused else { return .nothing }
        guard isReleased, isSignalRecent(now: now, silentAfter: silentAfter) else {
            return needsCheck ? .check : .nothing
        }
        return isWindowOpen ? .start : isPrepared && progress.state == .ready ? .nothing : .prepare
    }

    mutating func set(_ state: StagedOrderProgress.State, _ reasons: [LocalizableMessage] = []) {
        (progress.state, progress.reasons) = (state, reasons)
    }

    /// - Parameter plan: the digest of the plan. Nil if the site has nothing to do.
    mutating func begin(plan: String?, problems: SiteProblems) {
        (progress.hasBegun, planDigest, problemsBefore) = (true, plan, problems)
        set(plan == nil ? .done : .running)
    }

    /// Compares the site with what it was before the run. The healthy time starts again after any problem, and after a
    /// long time without a check.
    ///
    /// - Parameter problems: nil if the cluster could not be read.
    mutating func checkHealth(_ problems: SiteProblems?, silentAfter: Duration) {
        let passed = secondsSinceHealthCheck
        secondsSinceHealthCheck = 0
        guard let problems else {
            (progress.healthySeconds, progress.reasons) = (nil, ["its health cannot be checked"])
            return
        }
        // A pod that is missing at only one check is usually being replaced.
        let lasting = problems.degraded.intersection(lastDegraded).subtracting(problemsBefore.degraded)
        let lost = problems.down.union(lasting).subtracting(problemsBefore.down).sorted()
        lastDegraded = problems.degraded
        progress.reasons = lost.prefix(5).map { "\($0) was healthy before the order, and is not now" }
        let continued = .seconds(passed) <= silentAfter ? progress.healthySeconds.map { $0 + passed } : nil
        progress.healthySeconds = lost.isEmpty ? continued ?? 0 : nil
    }
}

extension PersistedAgentState {
    /// The records of staged orders, in the sequence in which they arrived.
    var stagedOrders: [StagedOrderRecord] {
        get { staged ?? [] }
        set { staged = newValue }
    }

    /// Returns the index of the order's record, which is added if the order is new.
    mutating func track(_ order: WorkOrder, digest: String, site: String, uptime: Duration) -> Int {
        if let index = stagedOrders.firstIndex(where: { $0.progress.order == digest }) { return index }
        stagedOrders.append(StagedOrderRecord(order, digest: digest, site: site, uptime: uptime))
        return stagedOrders.count - 1
    }

    /// Lets the order start again whose run did not begin before the agent died.
    mutating func reopenStagedOrder() {
        for (index, record) in stagedOrders.enumerated() where record.progress.state == .running {
            stagedOrders[index].progress.hasBegun = false
            stagedOrders[index].set(.ready)
        }
    }

    /// Applies the desk's signals and the accepted stop orders.
    mutating func updateStagedOrders(_ signals: [StageSignal], now: Instant, uptime: Duration) {
        for index in stagedOrders.indices {
            stagedOrders[index].advance(toUptime: uptime)
            for signal in signals { stagedOrders[index].receive(signal) }
        }
        let newest = stagedOrders.filter { $0.progress.hasBegun || $0.isReleased }.map(\.madeAt).max()
        for (index, record) in stagedOrders.enumerated() where record.isOpen {
            if record.serial <= cancelledSerial ?? serial {
                stagedOrders[index].set(.cancelled, ["it was aborted, or is older than this agent: make it again"])
            } else if let newest, record.madeAt < newest {
                stagedOrders[index].set(.cancelled, ["a newer order has replaced it"])
            } else if let pausedSerial, record.serial <= pausedSerial {
                stagedOrders[index].set(.paused, ["order \(pausedSerial) has paused it: send `resume` or `abort`"])
            } else if now >= record.notAfter {
                stagedOrders[index].set(.cancelled, ["has expired at \(record.notAfter)"])
            } else if record.progress.state == .paused {
                stagedOrders[index].set(.blocked)
                stagedOrders[index].needsCheck = true
            }
        }
    }
}
