import ClusterModel
import Config
import Planning
import TestSupport

@testable import RemoteAgent

/// The real rules of the desk and of the agents, in virtual time. Runs, clocks and the way of the files are simulated.
struct SimulatedSites {
    enum Fault: CaseIterable {
        case blocked, runFails, breaksAfterRun, fallsSilent
    }

    struct Site {
        let name: String
        let stage: Int
        var fault: Fault?
        var clockError = Duration.zero
        var isWindowOpen = true
        var state = PersistedAgentState(cancelledSerial: 0)
        var hasOrder = false
        var signal: StageSignal?
        var starts: [Instant] = []
        /// The versions of one package that the site's mirror has, with the newest last. Nil for an agent that lists nothing.
        var mirror: [String]?
        var installed: String?
        var doneAt: Instant?
        /// The report that has last arrived at the desk. A late file replaces a newer one.
        var reportAtDesk: RemoteSiteReport?
    }

    private enum File {
        case order
        case signal(StageSignal)
        case report(RemoteSiteReport)
    }

    static let step = Duration.seconds(1200)
    static let wait = Duration.seconds(4 * 3600)
    static let silentAfter = Duration.seconds(2 * 3600)
    private static let origin = Instant(milliseconds: 1_800_000_000_000)
    private static let digest = "digest"

    var sites: [Site]
    var isDryRun = false
    var untested = StagedOrderSettings.Untested.hold
    /// True if files are lost, late and repeated.
    var isUnreliable = false
    var isDeskRunning = true
    private(set) var now = origin
    private var order: WorkOrder
    private var others: [WorkOrder] = []
    private var files: [(due: Instant, site: Int, file: File)] = []
    private var random: SplitMix

    init(stages: [Int], seed: UInt64 = 1) {
        random = SplitMix(seed: seed)
        sites = stages.enumerated().flatMap { stage, count in
            (0..<count).map { Site(name: "site-\(stage + 1)-\($0)", stage: stage + 1) }
        }
        order = WorkOrder(serial: 1, action: .run, cluster: "", notAfter: Self.origin + .seconds(90 * 86_400))
        order.staged = StagedWork(
            playbook: PlaybookStoredInPlan(file: "patch", text: ""),
            waitSeconds: Int(Self.wait.components.seconds)
        )
        for index in sites.indices { sites[index].reportAtDesk = report(of: sites[index]) }
        order.address(to: sites.map { OrderRecipient(after: report(of: $0), stage: $0.stage) }, at: now)
    }

    var decision: StageDecision {
        let statuses = RemoteSiteStatus.all(sites.compactMap(\.reportAtDesk), now: now)
        return StageDecision(
            order,
            digest: Self.digest,
            file: "",
            statuses: statuses,
            others: others,
            isDryRun: isDryRun,
            now: now
        )
    }

    var startCounts: [Int] { sites.map(\.starts.count) }

    mutating func pass(hours: Int) throws {
        for _ in 0..<hours * 3 {
            now = now + Self.step
            if isDeskRunning { deliver() }
            receiveFiles()
            for index in sites.indices { try poll(index) }
            receiveFiles()
        }
    }

    /// Delivers a stop or a resume at the desk. Only the given sites get it.
    mutating func send(_ action: WorkOrder.Action, reaching indices: [Int]) throws {
        var stop = WorkOrder(serial: others.count + 1, action: action, cluster: "", notAfter: now)
        stop.madeAt = now
        others.append(stop)
        for index in indices { sites[index].state.markAccepted(stop, try SignedDocument(stop)) }
    }

    private mutating func deliver() {
        let decision = decision
        for (index, site) in decision.sites.enumerated() {
            guard let signal = decision.signal(for: site) else { continue }
            if signal.instruction != .hold { carry(.order, index) }
            carry(.signal(signal), index)
        }
    }

    private mutating func carry(_ file: File, _ site: Int) {
        let fate = isUnreliable ? random.below(100) : 99
        let late = now + Self.step * (1 + random.below(60))
        let arrivals = fate < 15 ? [] : fate < 18 ? [late] : fate < 21 ? [now, late] : [now]
        files += arrivals.map { ($0, site, file) }
    }

    private mutating func receiveFiles() {
        for (due, site, file) in files where due <= now {
            switch file {
            case .order: sites[site].hasOrder = true
            case .signal(let signal): sites[site].signal = signal
            case .report(let report): sites[site].reportAtDesk = report
            }
        }
        files.removeAll { [now] in $0.due <= now }
    }

    private mutating func poll(_ index: Int) throws {
        var site = sites[index]
        let isFaultDue = site.doneAt.map { now.since($0) >= Self.wait / 2 } == true
        if site.fault == .fallsSilent, isFaultDue { return }
        if site.hasOrder {
            let (clock, uptime) = (now + site.clockError, now.since(Self.origin))
            let own = try order.resolved(at: site.name, cluster: site.name)
            let place = site.state.track(own, digest: Self.digest, site: site.name, uptime: uptime)
            site.state.updateStagedOrders([site.signal].compactMap(\.self), now: clock, uptime: uptime)
            var record = site.state.stagedOrders[place]
            if record.progress.state == .running {
                record.set(site.fault == .runFails ? .failed : .done)
                if site.fault != .runFails { site.doneAt = now }
            }
            switch record.nextStep(now: clock, silentAfter: Self.silentAfter, isWindowOpen: site.isWindowOpen) {
            case .nothing: break
            case .start where site.fault != .blocked:
                let tested = record.testedByEarlierSites?.preferredTargets(for: "worker") ?? []
                let version = site.mirror?.last(where: tested.contains) ?? site.mirror?.last
                let changes = ChangesByKind(version.map { ["worker": [$0]] } ?? [:])
                let obstacles = site.mirror == nil ? [] : record.admit(changes, untested: untested)
                guard obstacles.isEmpty else {
                    record.set(.blocked, obstacles)
                    break
                }
                site.installed = version
                record.begin(plan: "plan", problems: SiteProblems(down: ["old/broken"]))
                site.starts.append(now)
            default: record.set(site.fault == .blocked ? .blocked : .ready)
            }
            let problems = SiteProblems(
                down: site.fault == .breaksAfterRun && isFaultDue ? ["shop/web"] : ["old/broken"]
            )
            if record.progress.state == .done { record.checkHealth(problems, silentAfter: Self.silentAfter) }
            site.state.stagedOrders[place] = record
        }
        sites[index] = site
        carry(.report(report(of: site)), index)
    }

    private func report(of site: Site) -> RemoteSiteReport {
        var report = RemoteSiteReport(
            site: site.name,
            number: 1,
            at: now + site.clockError,
            release: "",
            clusterName: "",
            identity: site.name,
            serial: 0
        )
        report.stagedOrders = site.state.stagedOrders.map(\.progress)
        return report
    }
}
