import ClusterModel
import Testing

@testable import Agent
@testable import Orders

/// Tests which runs a stop or a resume may touch.
struct OrderTargetTests {
    private static let runs: KeyValuePairs = [
        "of an order": RunSeenByOrder(id: "a", planDigest: "p", isOfOrder: true),
        "own": RunSeenByOrder(id: "b", planDigest: "q", isOfOrder: false),
        "own, paused by people": RunSeenByOrder(id: "c", planDigest: "r", isOfOrder: false, pausedBy: ["kim@site"]),
        "own, paused by an order": RunSeenByOrder(id: "d", planDigest: "s", isOfOrder: false, pausedBy: ["order 4"]),
    ]

    private func targets(
        of action: WorkOrder.Action,
        asGroup: Bool,
        order: String? = nil,
        run: String? = nil
    ) -> [String] {
        let now = Instant(milliseconds: 0)
        var site = OrderRecipient(name: "busan", cluster: "c", serial: 1)
        (site.targetOrder, site.targetRun) = (order, run)
        var stop = WorkOrder(serial: 1, action: action, cluster: "", notAfter: now)
        stop.address(to: [site], asGroup: asGroup, at: now)
        var state = PersistedAgentState()
        _ = state.track(stop, digest: "up", uptime: .zero)
        state.stagedOrders[0].begin(plan: "p", readyNodes: [])
        return Self.runs.filter { state.isTarget($0.value, of: stop) }.map(\.key)
    }

    @Test(arguments: [WorkOrder.Action.pause, .resume, .abort, .skip, .undo])
    func `an order that names another one touches only the run of that one`(action: WorkOrder.Action) {
        #expect(targets(of: action, asGroup: false, order: "up") == ["of an order"])
        #expect(targets(of: action, asGroup: true, order: "other") == [])
    }

    @Test func `an order for all sites neither stops nor resumes the own runs of their people`() {
        #expect(
            targets(of: .pause, asGroup: true) == ["of an order"]
                && targets(of: .abort, asGroup: true) == ["of an order"]
        )
        #expect(targets(of: .resume, asGroup: true) == ["of an order", "own, paused by an order"])
    }

    @Test func `for one site, an abort ends only the run that it names, and a pause stops any`() {
        #expect(targets(of: .abort, asGroup: false, run: "b") == ["own"])
        #expect(targets(of: .pause, asGroup: false, run: "b") == Self.runs.map(\.key))
    }
}
