import ClusterModel
import Config
import Foundation
import Rollout
import TestSupport
import Testing

@testable import Desk
@testable import Orders

/// A desk and its sites in virtual time. It knows the truth about each site, and lists each break of the rules.
struct SimulatedSites {
    enum Fault: CaseIterable {
        case blocked, runFails, breaksAfterRun, fallsSilent, fallsSilentAmidRun
    }

    struct File {
        var site: String
        var name: String
        var contents: Data
    }

    struct Site {
        let name: String
        let cluster: String
        var stage: Int
        var fault: Fault?
        var clockError = Duration.zero
        var isWindowOpen = true
        var calendar = MaintenanceWindowSchedule()
        /// The versions of one package that the site's mirror has, with the newest last. Nil for an agent that lists nothing.
        var mirror: [String]?
        var untested = StagedOrderSettings.Untested.hold
        var inbox: [String: Data] = [:]
        var agent = SimulatedAgent()
        /// When the site has started each order, by the order's number.
        var starts: [Int: Instant] = [:]
        var doneAt: Instant?
        /// Since when the site has begun, and is broken or silent.
        var unwellSince: Instant?
        /// The report that has last arrived whole. A late file replaces a newer one.
        var reportAtDesk: RemoteSiteReport?
        var isLastReportCut = false
    }

    /// The ways in which a site can do wrong.
    enum Break {
        case ranTwice, ranInDryRun, ranBeforeItsTurn, ranAfterFailure, ranAfterStop, ranReplacedOrder, ranWithWrongClock
        case permittedAfterCutReport, tookOrderOfAnotherSite, readNameOfAnotherSite
    }

    private enum Parcel {
        case file(File)
        case report(RemoteSiteReport, isCut: Bool)
    }

    static let step = Duration.seconds(1200)
    static let wait = Duration.seconds(4 * 3600)
    static let silentAfter = Duration.seconds(2 * 3600)
    /// A permission lasts this long after the desk knows better, if no later file arrives.
    private static let grace = silentAfter + step
    private static let origin = Instant(milliseconds: 1_800_000_000_000)

    var sites: [Site]
    var desk = SimulatedDesk()
    var isDryRun = false
    /// True if files are lost, late, repeated, cut off and edited.
    var isUnreliable = false
    var isDeskRunning = true
    private(set) var now = origin
    private(set) var breaks: Set<Break> = []
    /// For each order: when it was made, and the stage of each site.
    private var orders: [(madeAt: Instant, stages: [Int])] = []
    private var stoppedAt: Instant?
    private var postponed: Set<Int> = []
    private var checkedSite: Int?
    private var parcels: [(due: Instant, site: Int, parcel: Parcel)] = []
    private let indexByName: [String: Int]
    private var random: SplitMix

    /// Each two sites are clones, with the same cluster ID.
    init(stages: [Int], seed: UInt64 = 1) throws {
        random = SplitMix(seed: seed)
        let stageOfEach = stages.enumerated().flatMap { Array(repeating: $0 + 1, count: $1) }
        sites = stageOfEach.enumerated().map { Site(name: "site-\($0)-name", cluster: "cluster-\($0 / 2)", stage: $1) }
        indexByName = Dictionary(uniqueKeysWithValues: sites.enumerated().map { ($1.name, $0) })
        for (index, site) in sites.enumerated() { sites[index].reportAtDesk = site.agent.report(of: site, clock: now) }
        try makeOrder()
    }

    var startCounts: [Int] { sites.map(\.starts.count) }

    /// Makes an order with the present stages of the sites. It replaces the last one.
    mutating func makeOrder() throws {
        try desk.makeOrder(for: sites, now: now)
        orders.append((now, sites.map(\.stage)))
        for index in sites.indices { sites[index].doneAt = nil }
    }

    mutating func pass(hours: Int) throws {
        for _ in 0..<hours * 3 {
            now = now + Self.step
            if isDeskRunning { try deliver() }
            receiveParcels()
            for index in sites.indices { poll(index) }
            receiveParcels()
        }
    }

    /// Delivers a stop or a resume to all sites. The files of the other sites than `indices` are lost.
    mutating func send(_ action: WorkOrder.Action, reaching indices: some Sequence<Int>) throws {
        stoppedAt = action == .resume ? nil : now
        let names = Set(indices.map { sites[$0].name })
        for file in try desk.send(action, to: sites, now: now) where names.contains(file.site) { carry(file) }
    }

    /// Sends an order to one site, and copies it to all others.
    mutating func sendCheck(to index: Int) throws {
        checkedSite = index
        for file in try desk.send(.check, to: [sites[index]], now: now) where file.name.hasSuffix(".order") {
            for other in sites.indices { sites[other].inbox[file.name] = file.contents }
        }
    }

    mutating func postpone(_ index: Int, hours: Int) throws {
        postponed.insert(index)
        try desk.postpone(sites[index], until: now + .seconds(hours * 3600))
    }

    // MARK: The way of the files

    private mutating func deliver() throws {
        let cut = sites.filter(\.isLastReportCut)
        let statuses = RemoteSiteStatus.all(
            sites.compactMap(\.reportAtDesk),
            damaged: Dictionary(uniqueKeysWithValues: cut.map { ($0.name, "1.json") }),
            now: now
        )
        let hasCutReport = cut.contains { $0.starts[orders.count - 1] != nil }
        for file in try desk.deliver(statuses, isDryRun: isDryRun, now: now) {
            if hasCutReport, file.contents.range(of: Data("\"start\"".utf8)) != nil {
                breaks.insert(.permittedAfterCutReport)
            }
            carry(file)
        }
    }

    private mutating func carry(_ file: File) {
        guard let index = indexByName[file.site], sites[index].inbox[file.name] != file.contents else { return }
        var file = file
        if file.name.hasSuffix(".order"),
            file.contents.range(of: Data(sites[(index + 1) % sites.count].name.utf8)) != nil
        {
            breaks.insert(.readNameOfAnotherSite)
        }
        let damage = isUnreliable ? random.below(100) : 99
        if damage == 0 { file.contents = file.contents.prefix(random.below(file.contents.count)) }
        if damage == 1 {
            file.contents = Data(
                String(decoding: file.contents, as: UTF8.self).replacing(/"hold"|"check"/, with: "\"start\"").utf8
            )
        }
        carry(.file(file), index)
    }

    private mutating func carry(_ parcel: Parcel, _ site: Int) {
        let fate = isUnreliable ? random.below(1000) : 999
        let late = now + Self.step * (1 + random.below(60))
        let arrivals = fate < 100 ? [] : fate < 104 ? [late] : fate < 108 ? [now, late] : [now]
        parcels += arrivals.map { ($0, site, parcel) }
    }

    private mutating func receiveParcels() {
        for (due, site, parcel) in parcels where due <= now {
            switch parcel {
            case .file(let file): sites[site].inbox[file.name] = file.contents
            case .report(let report, let isCut):
                sites[site].isLastReportCut = isCut
                if !isCut { sites[site].reportAtDesk = report }
            }
        }
        parcels.removeAll { [now] in $0.due <= now }
    }

    // MARK: The sites

    private mutating func poll(_ index: Int) {
        var site = sites[index]
        defer { sites[index] = site }
        let isFaultDue = site.doneAt.map { now.since($0) >= Self.wait / 2 } == true
        let isSilent =
            site.fault == .fallsSilent && isFaultDue || site.fault == .fallsSilentAmidRun && !site.starts.isEmpty
        let isBroken = site.fault == .breaksAfterRun && isFaultDue || site.fault == .runFails && !site.starts.isEmpty
        site.unwellSince = isSilent || isBroken ? site.unwellSince ?? now : nil
        if isSilent { return }
        let clock = now + site.clockError
        var agent = site.agent
        let result = agent.poll(at: site, clock: clock, uptime: now.since(Self.origin), isBroken: isBroken)
        site.agent = agent
        if result.hasFinished { site.doneAt = now }
        for order in result.started.compactMap({ Int($0) }) {
            judgeStart(of: order, at: index)
            site.starts[order] = now
        }
        if agent.checkCount > 0, index != checkedSite { breaks.insert(.tookOrderOfAnotherSite) }
        carry(.report(agent.report(of: site, clock: clock), isCut: isUnreliable && random.below(300) == 0), index)
    }

    /// No site starts unless every earlier site is known to be well, and no site does what was not signed for it.
    private mutating func judgeStart(of order: Int, at index: Int) {
        func isLongAgo(_ instant: Instant?, by limit: Duration = Self.grace) -> Bool {
            instant.map { now.since($0) > limit } == true
        }
        let (site, stages) = (sites[index], orders[order].stages)
        let earlier = sites.indices.filter { stages[$0] < stages[index] && !postponed.contains($0) }
        let isLast = order == orders.count - 1
        let rules: [(Break, Bool)] = [
            (.ranTwice, site.starts[order] != nil),
            (.ranInDryRun, isDryRun),
            (
                .ranBeforeItsTurn,
                isLast && earlier.contains { !isLongAgo(sites[$0].doneAt, by: Self.wait - .seconds(1)) }
            ),
            (.ranAfterFailure, sites.contains { isLongAgo($0.unwellSince, by: Self.silentAfter + Self.grace) }),
            (.ranAfterStop, isLongAgo(stoppedAt)),
            (.ranReplacedOrder, !isLast && isLongAgo(orders.last?.madeAt)),
            (.ranWithWrongClock, abs(site.clockError.seconds) > Self.grace.seconds),
        ]
        breaks.formUnion(rules.filter(\.1).map(\.0))
    }
}
