import ClusterModel
import Config
import TestSupport
import Testing

@testable import RemoteAgent

struct StageRuleTests {
    @Test(arguments: 0..<TestThoroughness.cases(5, of: 20))
    func `of a hundred sites with bad links and clocks, none starts early, after a failure, or twice`(seed: Int) throws
    {
        var random = SplitMix(seed: UInt64(seed))
        var world = SimulatedSites(stages: [2, 8, 20, 70], seed: UInt64(seed))
        world.isUnreliable = true
        let faulty = random.below(30)
        let fault = ([nil] + SimulatedSites.Fault.allCases)[seed % 5]
        world.sites[faulty].fault = fault
        for hour in 0..<72 {
            // Clocks jump by up to ten hours in both directions, and are corrected every six hours.
            if hour % 6 == 0 { for index in world.sites.indices { world.sites[index].clockError = .zero } }
            for _ in 0..<3 { world.sites[random.below(100)].clockError = .seconds(random.below(72_000) - 36_000) }
            try world.pass(hours: 1)
        }
        let lastStage = fault == nil ? 4 : world.sites[faulty].stage
        for site in world.sites {
            #expect(site.starts.count <= (site.stage <= lastStage ? 1 : 0), "\(site.name)")
            if site.stage < lastStage || fault == nil { #expect(site.starts.count == 1, "\(site.name)") }
            guard let start = site.starts.first else { continue }
            let waits = world.sites.filter { $0.stage < site.stage }.map { start.since($0.doneAt ?? start) }
            #expect(waits.allSatisfy { $0 >= SimulatedSites.wait }, "\(site.name)")
        }
    }

    @Test(arguments: 1...UInt64(10))
    func `whenever the mirrors change, a later stage gets only a version that an earlier one has passed`(
        seed: UInt64
    ) throws {
        var random = SplitMix(seed: seed)
        var world = SimulatedSites(stages: [2, 3, 5], seed: seed)
        world.isUnreliable = true
        for index in world.sites.indices { world.sites[index].mirror = ["tool 2"] }
        for hour in 3..<40 {
            // A mirror gets a new version, and sometimes drops the others.
            let index = random.below(world.sites.count)
            world.sites[index].mirror = (random.below(8) == 0 ? [] : world.sites[index].mirror ?? []) + ["tool \(hour)"]
            try world.pass(hours: 1)
        }
        for site in world.sites where site.stage > 1 && site.installed != nil {
            #expect(world.sites.contains { $0.stage < site.stage && $0.installed == site.installed }, "\(site.name)")
        }
        #expect(world.sites.contains { $0.stage == 2 && $0.installed != nil })
    }

    @Test(arguments: StagedOrderSettings.Untested.allCases)
    func `a site that needed nothing has tested nothing, and the order says whether the next one goes on`(
        untested: StagedOrderSettings.Untested
    ) throws {
        var world = SimulatedSites(stages: [1, 1])
        (world.untested, world.sites[0].mirror, world.sites[1].mirror) = (untested, [], ["tool 2"])
        try world.pass(hours: 10)
        #expect(world.startCounts == [1, untested == .allow ? 1 : 0])
        let site = world.decision.sites[1]
        #expect(site.reasons.first == "no earlier site has tested \("tool 2") on this kind of node: \("worker")")
        #expect(site.needsPerson == (untested == .hold))
    }

    /// The first site has passed, and the second is released but waits for its window.
    private func waitingForWindow() throws -> SimulatedSites {
        var world = SimulatedSites(stages: [1, 1])
        world.sites[1].isWindowOpen = false
        try world.pass(hours: 8)
        #expect(world.sites[1].signal?.instruction == .start)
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
        var world = SimulatedSites(stages: [1, 2])
        (world.isDryRun, world.sites[2].fault) = (true, .blocked)
        try world.pass(hours: 24)
        #expect(world.startCounts == [0, 0, 0] && world.decision.sites.map(\.state) == ["ready", "ready", "blocked"])
    }

    @Test func `a failed run also holds the other sites of its stage`() throws {
        var world = SimulatedSites(stages: [2])
        (world.sites[0].fault, world.sites[1].isWindowOpen) = (.runFails, false)
        try world.pass(hours: 2)
        world.sites[1].isWindowOpen = true
        try world.pass(hours: 2)
        #expect(world.startCounts == [1, 0] && world.decision.hold == "site-1-0: failed")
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

    @Test func `a workload that lacks a pod ends the healthy time only if that lasts`() throws {
        var record = try waitingForWindow().sites[0].state.stagedOrders[0]
        record.checkHealth(SiteProblems(degraded: ["shop/web"]), silentAfter: SimulatedSites.silentAfter)
        #expect(record.progress.healthySeconds != nil)
        record.checkHealth(SiteProblems(degraded: ["shop/web"]), silentAfter: SimulatedSites.silentAfter)
        #expect(record.progress.healthySeconds == nil && record.progress.needsPerson)
    }
}
