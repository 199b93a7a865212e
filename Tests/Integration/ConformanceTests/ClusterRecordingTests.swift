import Testing

/// Tests the results that `ClusterRecording` computes from prepared events. Needs no cluster.
struct ClusterRecordingTests {
    private let start = ContinuousClock.now

    private func pod(_ uid: String, ready: Bool = true, terminating: Bool = false) -> ObservedPod {
        ObservedPod(uid: uid, name: uid, workload: "shop/web", ready: ready, terminating: terminating)
    }

    private func observation(
        _ pods: [ObservedPod],
        budget: ObservedPDB.Rule? = nil,
        then changes: [(seconds: Int, event: ClusterRecording.Event)]
    ) -> ClusterRecording {
        let budgets = budget.map { [ObservedPDB(name: "shop/web", workload: "shop/web", rule: $0)] } ?? []
        var seen = ClusterRecording(start: start, pods: pods, replicas: ["shop/web": pods.count], budgets: budgets)
        for change in changes { seen.add(change.event, at: start + .seconds(change.seconds)) }
        return seen
    }

    @Test func `time without a ready pod is counted from the loss to the replacement`() {
        let seen = observation(
            [pod("a")],
            then: [(10, .podGone(uid: "a")), (11, .pod(pod("b", ready: false))), (14, .pod(pod("b")))]
        )
        #expect(seen.time("shop/web", below: 1, .untilGone, until: start + .seconds(60)) == .seconds(4))
    }

    @Test(arguments: [(ClusterRecording.AvailabilityRule.untilGone, 1), (.untilTerminating, 3)])
    func `the availability rule decides how long a terminating pod counts`(
        rule: ClusterRecording.AvailabilityRule,
        seconds: Int
    ) {
        let seen = observation(
            [pod("a")],
            then: [(10, .pod(pod("a", terminating: true))), (12, .podGone(uid: "a")), (13, .pod(pod("b")))]
        )
        #expect(seen.time("shop/web", below: 1, rule, until: start + .seconds(60)) == .seconds(seconds))
    }

    @Test func `an outage that has not ended lasts until the end of the observation`() {
        let seen = observation([pod("a")], then: [(10, .pod(pod("a", ready: false)))])
        #expect(seen.time("shop/web", below: 1, .untilGone, until: start + .seconds(25)) == .seconds(15))
    }

    @Test func `pods of other workloads do not end an outage`() {
        let stranger = ObservedPod(uid: "x", name: "x", workload: "shop/api", ready: true)
        let seen = observation([pod("a")], then: [(5, .pod(stranger)), (10, .podGone(uid: "a"))])
        #expect(seen.time("shop/web", below: 1, .untilGone, until: start + .seconds(20)) == .seconds(10))
    }

    @Test func `a PDB is violated as soon as one pod too many is unavailable`() {
        let seen = observation(
            [pod("a"), pod("b"), pod("c")],
            budget: .maxUnavailable(.count(1)),
            then: [
                (1, .pod(pod("a", terminating: true))), (2, .pod(pod("b", ready: false))), (3, .pod(pod("b"))),
            ]
        )
        #expect(seen.violations == [ClusterRecording.PDBViolation(budget: "shop/web", healthy: 1, desired: 2)])
    }

    @Test func `one disruption at a time violates no PDB`() {
        let seen = observation(
            [pod("a"), pod("b"), pod("c")],
            budget: .minAvailable(.count(2)),
            then: [
                (1, .pod(pod("a", terminating: true))), (2, .podGone(uid: "a")), (3, .pod(pod("d"))),
                (4, .podGone(uid: "b")), (5, .pod(pod("e"))),
            ]
        )
        #expect(seen.violations.isEmpty)
    }

    @Test(arguments: [
        (ObservedPDB.Rule.minAvailable(.count(4)), 6, 4), (.minAvailable(.percent(75)), 8, 6),
        (.minAvailable(.percent(50)), 7, 4), (.maxUnavailable(.count(1)), 3, 2), (.maxUnavailable(.percent(25)), 10, 7),
        (.maxUnavailable(.count(5)), 3, 0),
    ])
    func `a PDB requires as many healthy pods as the disruption controller computes`(
        rule: ObservedPDB.Rule,
        replicas: Int,
        desired: Int
    ) {
        #expect(ObservedPDB(name: "b", workload: "w", rule: rule).desiredHealthy(replicas: replicas) == desired)
    }

    @Test func `repeated cordon states of a node are merged`() throws {
        func node(_ cordoned: Bool) throws -> ClusterRecording.Event {
            .node(
                try #require(
                    ObservedNode(JSONObject(["metadata": ["name": "n"], "spec": ["unschedulable": cordoned]]))
                )
            )
        }
        let seen = observation(
            [],
            then: [(1, try node(false)), (2, try node(true)), (3, try node(true)), (4, try node(false))]
        )
        #expect(seen.cordons(of: "n") == [false, true, false])
        #expect(seen.maxCordoned == 1)
    }

    @Test func `a pod that is seen terminating several times counts once`() {
        let end = ClusterRecording.Event.pod(pod("a", terminating: true))
        let seen = observation(
            [pod("a"), pod("b")],
            then: [(1, end), (2, end), (3, .pod(pod("b"))), (4, .podGone(uid: "a"))]
        )
        #expect(seen.ended == ["a"])
    }

    @Test func `lines are reassembled from arbitrary chunks`() {
        var cutter = ChunkedLineSplitter()
        let pieces = ["{\"a\"", ":1}\n{", "\"b\":2}\n{\"c\"", ":3}\n"]
        #expect(pieces.flatMap { cutter.lines(adding: Array($0.utf8)) } == ["{\"a\":1}", "{\"b\":2}", "{\"c\":3}"])
    }
}
