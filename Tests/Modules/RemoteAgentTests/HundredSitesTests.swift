import ClusterModel
import Desk
import Orders
import TestSupport
import Testing

struct HundredSitesTests {
    enum Night: CaseIterable {
        case usual, blocked, runFails, breaksAfterRun, fallsSilent, fallsSilentAmidRun, replaced, paused, aborted,
            dryRun

        var fault: SimulatedSites.Fault? {
            switch self {
            case .blocked: .blocked
            case .runFails: .runFails
            case .breaksAfterRun: .breaksAfterRun
            case .fallsSilent: .fallsSilent
            case .fallsSilentAmidRun: .fallsSilentAmidRun
            case .usual, .replaced, .paused, .aborted, .dryRun: nil
            }
        }
    }

    @Test(arguments: Night.allCases, 0..<TestThoroughness.cases(1, of: 4))
    func `with bad links and clocks, no site starts unless the others are well and it was signed for`(
        night: Night,
        seed: Int
    ) throws {
        var random = SplitMix(seed: UInt64(seed))
        var world = try SimulatedSites(stages: [4, 8, 18, 70], seed: UInt64(seed))
        let faulty = random.below(12)
        (world.isUnreliable, world.isDryRun, world.sites[faulty].fault) = (true, night == .dryRun, night.fault)
        try world.sendCheck(to: 0)
        for hour in 0..<36 {
            // Clocks jump by up to ten hours, and are corrected after two. Each site has a window every eight hours.
            if hour % 2 == 0 { for index in world.sites.indices { world.sites[index].clockError = .zero } }
            if hour % 4 == 0 { world.sites[random.below(12)].clockError = .seconds(random.below(72_000) - 36_000) }
            if hour == 0, night == .usual { world.sites[1].clockError = .seconds(5 * 3600) }
            for (index, site) in world.sites.enumerated() {
                world.sites[index].isWindowOpen = (hour + Int(site.clockError.seconds / 3600) + 16 + index * 3) % 8 < 2
            }
            try act(in: night, at: hour, on: &world, &random)
            try world.pass(hours: 1)
        }
        world.isUnreliable = false
        for index in world.sites.indices {
            (world.sites[index].isWindowOpen, world.sites[index].clockError) = (true, .zero)
        }
        if night == .paused { try world.send(.resume, reaching: world.sites.indices) }
        // The last stage starts when late files have stopped coming, and three waits have passed.
        for _ in 0..<40 where world.desk.decision?.isDone != true && [.usual, .replaced, .paused].contains(night) {
            try world.pass(hours: 1)
        }
        try world.pass(hours: 3)
        #expect(world.breaks == [])
        #expect(world.sites[0].agent.checkCount == 1)
        #expect(world.desk.decision?.isDone == [.usual, .replaced, .paused].contains(night))
    }

    private func act(in night: Night, at hour: Int, on world: inout SimulatedSites, _ random: inout SplitMix) throws {
        guard hour == 1 else { return }
        let reached = world.sites.indices.filter { _ in random.below(2) == 0 }
        switch night {
        case .paused: try world.send(.pause, reaching: reached)
        case .aborted: try world.send(.abort, reaching: reached)
        case .replaced:
            for index in 1..<4 { (world.sites[index].stage, world.sites[99 - index].stage) = (4, 1) }
            try world.makeOrder()
        default: break
        }
    }
}
