import ClusterModel
import Config
import Execution
import PlanModel
import Rollout
import TestSupport
import Testing

@testable import Agent
@testable import Desk
@testable import Orders

struct StageRuleTests {
    @Test(arguments: 1...UInt64(10))
    func `whenever the mirrors change, a later stage gets only a version that an earlier one has passed`(
        seed: UInt64
    ) throws {
        var random = SplitMix(seed: seed)
        var world = try SimulatedSites(stages: [2, 3, 5], seed: seed)
        world.isUnreliable = true
        for index in world.sites.indices { world.sites[index].mirror = ["tool 2"] }
        for hour in 3..<40 {
            // A mirror gets a new version, and sometimes drops the others.
            let index = random.below(world.sites.count)
            world.sites[index].mirror = (random.below(8) == 0 ? [] : world.sites[index].mirror ?? []) + ["tool \(hour)"]
            try world.pass(hours: 1)
        }
        for site in world.sites where site.stage > 1 && site.agent.installed != nil {
            #expect(
                world.sites.contains { $0.stage < site.stage && $0.agent.installed == site.agent.installed },
                "\(site.name)"
            )
        }
        #expect(world.sites.contains { $0.stage == 2 && $0.agent.installed != nil })
    }

    @Test func `a later site gets the tested versions and its own differences, and no update that has come since`() {
        let tested = ChangesByKind(["worker": ["tool 2", "kernel 5"]])
        let versions = PreferredVersions(tested, since: ChangesByKind(["worker": ["tool 3", "driver 7"]]))
        #expect(versions.targets(for: "worker") == ["driver 7", "kernel 5", "tool 2"] && versions.excludesOthers)
        #expect(!PreferredVersions(tested).excludesOthers)
    }

    @Test(arguments: StagedOrderSettings.Untested.allCases)
    func `only an order that holds what is untested leaves newer updates for the next one`(
        untested: StagedOrderSettings.Untested
    ) throws {
        var world = try SimulatedSites(stages: [1, 1])
        (world.sites[0].mirror, world.sites[1].isWindowOpen) = (["tool 2"], false)
        try world.pass(hours: 8)
        var record = try #require(world.sites[1].agent.state.stagedOrders.first)
        #expect(record.admit(ChangesByKind(["worker": ["tool 2"]]), untested: untested) == [])
        let versions = record.preferredVersions(untested: untested)
        #expect(versions?.excludesOthers == (untested == .hold))
    }

    @Test(arguments: StagedOrderSettings.Untested.allCases)
    func `a site that needed nothing has tested nothing, and the order says whether the next one goes on`(
        untested: StagedOrderSettings.Untested
    ) throws {
        var world = try SimulatedSites(stages: [1, 1])
        (world.sites[1].untested, world.sites[0].mirror, world.sites[1].mirror) = (untested, [], ["tool 2"])
        try world.pass(hours: 10)
        #expect(world.startCounts == [1, untested == .allow ? 1 : 0])
        let site = try #require(world.desk.decision).sites[1]
        #expect(
            site.reasons.first
                == "the update to \("tool 2") has not been tested on this node type (\("worker")) at any earlier site"
        )
        #expect(site.needsPerson == (untested == .hold))
    }

    @Test func `in a year of monthly orders, a site starts in each night that is not frozen, and never outside`() throws
    {
        var world = try SimulatedSites(stages: [1, 1])
        let settings = try Settings.load(file: "evenkeel.yaml", text: CustomerYear.settings)
        world.sites[1].calendar = try MaintenanceWindowSchedule(settings, from: world.now)
        let nights = try CustomerYear.nights { Instant(text: $0) }.prefix(TestThoroughness.cases(3, of: 12))
        for (month, night) in nights.enumerated() {
            func passTime(until end: Instant) throws { try world.pass(hours: Int(end.since(world.now).seconds / 3600)) }
            try passTime(until: night.time.lowerBound + .seconds(-3 * 86_400))
            if month > 0 { try world.makeOrder() }
            try passTime(until: night.time.upperBound + .seconds(86_400))
        }
        let (starts, open) = (world.sites[1].starts.values.sorted(), nights.filter { !$0.isFrozen })
        #expect(starts.count == open.count && zip(open, starts).allSatisfy { $0.time.contains($1) }, "\(starts)")
    }

    /// The first site has passed, and the second is released but waits for its window.
    private func waitingForWindow() throws -> SimulatedSites {
        var world = try SimulatedSites(stages: [1, 1])
        world.sites[1].isWindowOpen = false
        try world.pass(hours: 8)
        #expect(world.sites[1].agent.state.stagedOrders.first?.isReleased == true)
        return world
    }

    @Test(arguments: [SimulatedSites.Fault.breaksAfterRun, .fallsSilent], [true, false])
    func `a release ends if an earlier site fails later, also if the desk cannot say so`(
        fault: SimulatedSites.Fault,
        isDeskRunning: Bool
    ) throws {
        var world = try waitingForWindow()
        (world.sites[0].fault, world.isDeskRunning) = (fault, isDeskRunning)
        try world.pass(hours: 3)
        world.sites[1].isWindowOpen = true
        try world.pass(hours: 24)
        #expect(world.startCounts == [1, 0])
        (world.sites[0].fault, world.isDeskRunning) = (nil, true)
        try world.pass(hours: 3)
        #expect(world.startCounts == [1, 0], "the wait begins again")
        try world.pass(hours: 2)
        #expect(world.startCounts == [1, 1])
    }

    @Test func `the last report of a silent site whose clock was ahead never counts as recent`() throws {
        var world = try waitingForWindow()
        world.sites[0].clockError = .seconds(36_000)
        try world.pass(hours: 1)
        (world.sites[0].fault, world.sites[1].isWindowOpen) = (.fallsSilent, true)
        try world.pass(hours: 24)
        #expect(world.startCounts == [1, 0])
    }

    @Test func `a dry run reaches all stages, and starts none`() throws {
        var world = try SimulatedSites(stages: [1, 2])
        (world.isDryRun, world.sites[2].fault) = (true, .blocked)
        try world.pass(hours: 24)
        #expect(
            world.startCounts == [0, 0, 0] && world.desk.decision?.sites.map(\.state) == ["ready", "ready", "blocked"]
        )
        (world.sites[2].fault, world.isDeskRunning) = (nil, false)
        try world.pass(hours: 1)
        #expect(
            world.sites[2].agent.state.stagedOrders[0].progress.state == .ready,
            "a blocked site checks again by itself"
        )
    }

    @Test func `a failed run also holds the other sites of its stage`() throws {
        var world = try SimulatedSites(stages: [2])
        (world.sites[0].fault, world.sites[1].isWindowOpen) = (.runFails, false)
        try world.pass(hours: 2)
        world.sites[1].isWindowOpen = true
        try world.pass(hours: 2)
        #expect(world.startCounts == [1, 0] && world.desk.decision?.hold == "site-0-name: failed")
    }

    @Test(arguments: [WorkOrder.Action.pause, .abort], [true, false])
    func `a stop holds at the site or by the desk, and only a pause can be resumed`(
        stop: WorkOrder.Action,
        arrives: Bool
    ) throws {
        var world = try waitingForWindow()
        try world.send(stop, reaching: arrives ? [1] : [])
        (world.isDeskRunning, world.sites[1].isWindowOpen) = (!arrives, true)
        try world.pass(hours: 1)
        #expect(world.startCounts == [1, 0])
        try world.send(.resume, reaching: [1])
        world.isDeskRunning = true
        try world.pass(hours: 1)
        #expect(world.startCounts == [1, stop == .pause ? 1 : 0])
    }

    @Test func `a stop holds at each site until that site has confirmed the resume`() throws {
        var world = try SimulatedSites(stages: [2])
        for index in world.sites.indices { world.sites[index].isWindowOpen = false }
        try world.pass(hours: 1)
        try world.send(.pause, reaching: [])
        try world.send(.resume, reaching: [])
        for index in world.sites.indices { world.sites[index].isWindowOpen = true }
        try world.pass(hours: 3)
        #expect(world.startCounts == [0, 0] && world.desk.decision?.hold == "the `pause` order is still in effect")
        try world.send(.resume, reaching: [1])
        try world.pass(hours: 3)
        #expect(world.startCounts == [0, 1])
        #expect(
            world.desk.decision?.sites[0].reasons.last?.description.hasSuffix(
                "a `resume` order was sent, but the site has not confirmed it yet"
            ) == true
        )
    }

    @Test func `the dry run of a newer order cancels the one that waits for its window`() throws {
        var world = try waitingForWindow()
        try world.makeOrder()
        (world.isDryRun, world.sites[1].isWindowOpen) = (true, true)
        try world.pass(hours: 3)
        #expect(world.sites[1].agent.state.stagedOrders.map(\.progress.state) == [.cancelled, .ready])
    }

    @Test func `a replaced order that is delivered again does not start at a site that the new order dropped`() throws {
        let world = try SimulatedSites(stages: [2])
        let statuses = RemoteSiteStatus.all(world.sites.compactMap(\.reportAtDesk), damaged: [:], now: world.now)
        var desk = SimulatedDesk()
        for (seconds, sites) in [world.sites, [world.sites[0]]].enumerated() {
            try desk.makeOrder(for: sites, now: world.now + .seconds(seconds))
            _ = try desk.deliver(statuses, isDryRun: true, now: world.now + .seconds(seconds))
        }
        _ = try desk.deliver(statuses, order: 0, isDryRun: false, now: world.now + .seconds(2))
        #expect(desk.decision?.sites.map(\.state) == ["cancelled", "cancelled"])
        #expect(desk.decision?.signals.map(\.instruction) == [.hold, .hold])
    }

    @Test func `a site that falls silent with a permission holds its own stage, also before it has reported its run`()
        throws
    {
        var world = try SimulatedSites(stages: [2])
        (world.sites[0].fault, world.sites[1].isWindowOpen) = (.fallsSilentAmidRun, false)
        let first = world.sites[0].reportAtDesk
        try world.pass(hours: 1)
        world.sites[0].reportAtDesk = first
        try world.pass(hours: 2)
        world.sites[1].isWindowOpen = true
        try world.pass(hours: 9)
        #expect(world.startCounts == [1, 0])
    }

    @Test(arguments: [-3600, 3600])
    func `a clock that is set wrong starts nothing until it is right, also with a permission`(error: Int) throws {
        var world = try waitingForWindow()
        (world.sites[1].clockError, world.sites[1].isWindowOpen) = (.seconds(error), true)
        try world.pass(hours: 5)
        #expect(world.startCounts == [1, 0] && world.desk.decision?.sites[1].needsPerson == true)
        world.sites[1].clockError = .zero
        try world.pass(hours: 2)
        #expect(world.startCounts == [1, 1])
    }

    @Test func `later stages pass a postponed site, which starts when its time has come`() throws {
        var world = try SimulatedSites(stages: [1, 1, 1])
        try world.pass(hours: 1)
        try world.postpone(1, hours: 20)
        try world.pass(hours: 19)
        #expect(world.startCounts == [1, 0, 1] && world.desk.decision?.sites[1].isPostponed == true)
        try world.pass(hours: 2)
        #expect(world.startCounts == [1, 1, 1] && world.breaks == [])
    }

    @Test func `a postponement does not make a later stage the first`() throws {
        var world = try SimulatedSites(stages: [1, 1])
        world.sites[0].isWindowOpen = false
        try world.pass(hours: 1)
        try world.postpone(0, hours: 100)
        world.sites[0].isWindowOpen = true
        try world.pass(hours: 24)
        #expect(
            world.startCounts == [0, 0] && world.desk.decision?.hold == "all sites in the first stage are postponed"
        )
    }

    @Test func `a workload that lacks a pod ends the healthy time only if that lasts`() throws {
        var record = try waitingForWindow().sites[0].agent.state.stagedOrders[0]
        record.checkHealth(
            SiteLosses(degraded: ["shop/web"]),
            every: .seconds(60),
            silentAfter: SimulatedSites.silentAfter
        )
        #expect(record.progress.healthySeconds != nil)
        record.checkHealth(
            SiteLosses(degraded: ["shop/web"]),
            every: .seconds(60),
            silentAfter: SimulatedSites.silentAfter
        )
        #expect(record.progress.healthySeconds == nil && record.progress.needsPerson)
    }

    @Test func `a blocked site repeats a slow check less often`() throws {
        var world = try SimulatedSites(stages: [1])
        world.isDryRun = true
        try world.pass(hours: 1)
        var record = world.sites[0].agent.state.stagedOrders[0]
        record.needsCheck = false
        record.block(by: ["a PDB"], afterCheckOf: .seconds(60))
        let steps = [300, 600].map { seconds in
            record.advance(toUptime: .seconds(3600 + seconds), now: world.now + .seconds(seconds))
            return record.nextStep(
                now: world.now + .seconds(seconds),
                silentAfter: SimulatedSites.silentAfter,
                isWindowOpen: true
            )
        }
        #expect(steps == [.nothing, .check])
    }

    @Test func `time without a check does not count as healthy`() throws {
        let world = try waitingForWindow()
        var record = world.sites[0].agent.state.stagedOrders[0]
        let before = try #require(record.progress.healthySeconds)
        record.advance(toUptime: .seconds(9 * 3600), now: world.now + .seconds(3600))
        record.checkHealth(SiteLosses(), every: .seconds(60), silentAfter: SimulatedSites.silentAfter)
        #expect(record.progress.healthySeconds == before + 180)
    }
}
