import ClusterModel
import Foundation
import Orders
import Planning
import Playbooks
import Ports
import Practice
import Rollout
import Synchronization
import Testing

/// Four weeks of a site where nobody sits at a keyboard, in virtual time: a new patch each week.
struct StandingMaintenanceTests {
    /// A cluster with its patches, and the runs that bring them.
    private final class Site: MaintenanceTool, Timepiece {
        struct State {
            var cluster: PracticeCluster
            /// The patch that there is by now.
            var patch = 0
            /// By node: the patches that it has got, in their order.
            var patches: [String: [Int]] = [:]
            var isBad = false
            var last = LastRun.over
            var planned: [Wave] = []
            var told: [String] = []
            var resumed = 0
            var violations: [String] = []
            /// How many nodes a run has tried to patch.
            var tried: [Int] = []
        }

        let state: Mutex<State>

        init(_ cluster: PracticeCluster) { state = Mutex(State(cluster: cluster)) }

        var now: Instant { state.withLock { $0.cluster.now } }
        func sleep(until deadline: Instant) async throws { state.withLock { $0.cluster.advance(to: deadline) } }

        func lastRun() async throws -> LastRun { state.withLock { $0.last } }
        func resume() async throws { state.withLock { ($0.resumed, $0.last) = ($0.resumed + 1, .over) } }
        func tell(_ text: String) async { state.withLock { $0.told.append(text) } }

        func plan(_ entry: MaintenanceSettings, but served: [String]) async throws -> PlannedMaintenance {
            state.withLock { state in
                let names = state.cluster.objects(.node).map(\.key.name).sorted()
                let due = names.filter { state.patches[$0]?.last != state.patch }
                let plan = CampaignPlanner(
                    cluster: state.cluster.view(),
                    policy: Policy(maxOut: .count(2), canary: Canary(nodes: 1, soak: .zero)),
                    campaign: Campaign(purpose: .service, nodeNames: due),
                    createdAt: state.cluster.now
                ).plan()
                state.planned = plan.waves
                return PlannedMaintenance(nodes: plan.nodes, obstacles: plan.obstacles.map(\.message))
            }
        }

        func run(_ entry: MaintenanceSettings) async throws {
            state.withLock { state in
                var campaign = VirtualCampaign(on: state.cluster, state.planned)
                campaign.isBad = state.isBad
                let end = campaign.drive()
                state.cluster = campaign.cluster
                state.violations += campaign.witness.violations
                state.tried.append(campaign.services.count)
                if end != .finished { return state.last = .waits("a node has failed") }
                for node in campaign.services.keys { state.patches[node, default: []].append(state.patch) }
            }
        }
    }

    private static let saturdays = WindowSchedule([MaintenanceWindow(days: [6], start: 60, end: 300, zone: .utc)])

    private let patches = MaintenanceSettings(name: "patches", playbook: "patch.yaml")
    private let site = Site(
        .site(with: [
            .deployment("shop", "web", replicas: 2), .budget("shop", "web", maxUnavailable: 1),
            .deployment("shop", "api", replicas: 2), .budget("shop", "api", maxUnavailable: 1),
        ])
    )

    @Test func `every node is patched once a week, and a bad patch stops after its canary`() async throws {
        var entry = patches
        let windows = Self.saturdays
        var maintenance = StandingMaintenance(site, time: site, file: nil)
        let nodes = (1...5).map { "n\($0)" }
        for week in 1...4 {
            site.state.withLock { state in
                (state.patch, state.isBad) = (week, week == 3)
                // A machine dies in the second week, and is repaired in the third.
                if week == 2 { state.cluster.reboot(node: "n5", duration: .seconds(9 * 86_400)) }
            }
            let opening = try #require(windows.nextOpening(after: site.now))
            // A person pauses it in the first window, and lets it go on later.
            for (isPaused, end) in [(week == 1, 1800), (false, 5 * 3600)] {
                entry.isPaused = isPaused
                while site.now < opening + .seconds(end) {
                    try await site.sleep(until: try await maintenance.look([(entry, windows)]))
                }
            }
            if week == 3 {
                #expect(site.state.withLock { $0.tried.last } == 1, "the canary")
                // A person gives the run up.
                site.state.withLock { state in
                    let spec: JSONValue = ["spec": ["unschedulable": .null]]
                    for node in nodes { state.cluster.send("PATCH", "/api/v1/nodes/\(node)", spec) }
                    state.last = .over
                }
            }
        }
        let state = site.state.withLock { $0 }
        for node in nodes { #expect(state.patches[node] == (node == "n5" ? [1, 4] : [1, 2, 4]), "\(node)") }
        #expect(state.violations.isEmpty)
        #expect(state.told.count { $0.contains("n5 is not Ready") } == 1, "\(state.told)")
    }

    @Test(arguments: [(LastRun.paused("run"), 1), (.waits("a node has failed"), 0)])
    func `a run that ended with its process is resumed, and one with a failed node waits for a person`(
        last: LastRun,
        times: Int
    ) async throws {
        let file = FileManager.default.temporaryDirectory.appending(path: "\(UUID()).json")
        defer { try? FileManager.default.removeItem(at: file) }
        try Data(#"{"done":{},"told":{},"isAtWork":true}"#.utf8).write(to: file)
        site.state.withLock { $0.last = last }
        try await site.sleep(until: try #require(Self.saturdays.nextOpening(after: site.now)))
        var maintenance = StandingMaintenance(site, time: site, file: file.path)
        _ = try await maintenance.look([(patches, Self.saturdays)])
        #expect(site.state.withLock { $0.resumed } == times)
    }

    @Test func `a paused maintenance does not hold up the others`() async throws {
        site.state.withLock { $0.patch = 1 }
        var paused = MaintenanceSettings(name: "paused", playbook: "other.yaml")
        paused.isPaused = true
        try await site.sleep(until: try #require(Self.saturdays.nextOpening(after: site.now)))
        var maintenance = StandingMaintenance(site, time: site, file: nil)
        let next = try await maintenance.look([(paused, Self.saturdays), (patches, Self.saturdays)])
        #expect(site.state.withLock { $0.patches.count } == 5)
        #expect(next <= site.now + .seconds(60), "somebody may end the pause")
    }
}
