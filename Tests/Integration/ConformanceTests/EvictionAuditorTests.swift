import Testing

/// Tests `EvictionAuditor` with prepared events. Needs no cluster.
struct EvictionAuditorTests {
    private typealias PDBStatus = ObservedPDB.PDBStatus

    private static func pod(_ name: String, ready: Bool = true, terminating: Bool = false) -> ClusterRecording.Event {
        .pod(fact(name, ready: ready, terminating: terminating))
    }

    private static func fact(_ name: String, ready: Bool = true, terminating: Bool = false) -> ObservedPod {
        ObservedPod(uid: name, name: name, workload: "shop/web", node: "n1", ready: ready, terminating: terminating)
    }

    private static func budget(_ ledger: PDBStatus) -> ObservedPDB {
        ObservedPDB(name: "shop/web", workload: "shop/web", rule: .maxUnavailable(.count(1)), ledger: ledger)
    }

    private static let calm = PDBStatus(allowed: 1, healthy: 3, desired: 2)
    private static let granted = PDBStatus(allowed: 0, healthy: 3, desired: 2, disrupted: ["a": "10:00:00"])

    private func judge(
        _ changes: [ClusterRecording.Event],
        ledger: PDBStatus = calm,
        evicted: [String] = ["shop/a"],
        deleted: [String] = [],
        gap: ClosedRange<Int>? = nil
    ) -> EvictionAuditor {
        var seen = ClusterRecording(
            start: .now,
            pods: ["a", "b", "c"].map { Self.fact($0) },
            replicas: ["shop/web": 3],
            budgets: [Self.budget(ledger)]
        )
        // Add the events in reverse order, because events of different watches can arrive in any order.
        for (index, change) in changes.enumerated().reversed() { seen.add(change, at: .now, revision: index + 1) }
        if let gap { seen.interrupt("gap", missing: gap) }
        return EvictionAuditor(seen, evicted: evicted, deleted: deleted)
    }

    @Test func `an eviction that the PDB granted is no violation`() {
        let judge = judge([.budget(Self.budget(Self.granted)), Self.pod("a", terminating: true)])
        #expect(judge.violations.isEmpty)
        #expect(judge.checkedCount == 1)
    }

    @Test func `a termination without a grant is a violation`() {
        #expect(judge([Self.pod("a", terminating: true)]).violations.count == 1)
    }

    @Test(arguments: [
        PDBStatus(allowed: 0, healthy: 2, desired: 2), PDBStatus(allowed: 1, healthy: 3, desired: 2, isCurrent: false),
    ])
    func `a grant by a PDB that allows nothing or has an outdated status is a violation`(ledger: ObservedPDB.PDBStatus)
    {
        let changes = [.budget(Self.budget(Self.granted)), Self.pod("a", terminating: true)]
        #expect(judge(changes, ledger: ledger).violations.count == 1)
    }

    @Test func `too few healthy pods are a violation regardless of the PDB status`() {
        let pods = [Self.pod("b", terminating: true), Self.pod("a", terminating: true)]
        let grants = [
            PDBStatus(allowed: 1, healthy: 3, desired: 2, disrupted: ["b": "10:00:00"]),
            PDBStatus(allowed: 0, healthy: 3, desired: 2, disrupted: ["a": "10:00:00", "b": "10:00:00"]),
        ]
        let judge = judge(
            [.budget(Self.budget(grants[0])), pods[0], .budget(Self.budget(grants[1])), pods[1]],
            ledger: PDBStatus(allowed: 2, healthy: 3, desired: 2),
            evicted: ["shop/a", "shop/b"]
        )
        #expect(judge.violations == ["shop/a left shop/web with 1 healthy pods of 2 (revision 4)"])
    }

    @Test(arguments: [pod("b", ready: false), pod("b", terminating: true), .podGone(uid: "b")])
    func `a pod loss that the controller has not counted yet is not blamed on the eviction`(
        loss: ClusterRecording.Event
    ) {
        #expect(judge([loss, .budget(Self.budget(Self.granted)), Self.pod("a", terminating: true)]).violations.isEmpty)
    }

    @Test func `a pod loss counts once the controller has seen it`() {
        let counted = PDBStatus(allowed: 1, healthy: 2, desired: 2)
        let changes = [
            Self.pod("b", ready: false), .budget(Self.budget(counted)), .budget(Self.budget(Self.granted)),
            Self.pod("a", terminating: true),
        ]
        #expect(judge(changes).violations.count == 1)
    }

    @Test func `a scaled-down workload needs fewer healthy pods`() {
        let changes = [
            .replicas("shop/web", 1), Self.pod("b", ready: false),
            .budget(Self.budget(PDBStatus(allowed: 1, healthy: 2, desired: 2))),
            .budget(Self.budget(Self.granted)), Self.pod("a", terminating: true),
        ]
        #expect(judge(changes).violations.isEmpty)
    }

    @Test func `a scale-up counts only for the evictions that are granted after it`() {
        func scaleUp(allowed: Int, disrupted: [String: String] = [:]) -> [ClusterRecording.Event] {
            let status = PDBStatus(allowed: allowed, healthy: 3, desired: 3, disrupted: disrupted)
            return [.replicas("shop/web", 4), .budget(Self.budget(status))]
        }
        let (end, late) = (Self.pod("a", terminating: true), scaleUp(allowed: 0, disrupted: Self.granted.disrupted))
        #expect(judge([.budget(Self.budget(Self.granted))] + late + [end]).violations.isEmpty)
        #expect(
            judge(scaleUp(allowed: 1) + late + [end]).violations
                == ["shop/a left shop/web with 2 healthy pods of 3 (revision 5)"]
        )
    }

    @Test func `a pod that another user deleted just before its eviction is no violation`() {
        #expect(judge([Self.pod("a", terminating: true)], deleted: ["shop/a"]).violations.isEmpty)
    }

    @Test func `a second termination that another user caused is not blamed on the eviction`() {
        let changes = [
            .budget(Self.budget(Self.granted)), Self.pod("a", terminating: true), .podGone(uid: "a"), Self.pod("a"),
            Self.pod("a", terminating: true),
        ]
        #expect(judge(changes).violations.isEmpty)
        #expect(judge(changes, evicted: ["shop/a", "shop/a"]).violations.count == 1)
    }

    @Test func `a pod recreated with the same name before the controller syncs gets a new grant`() {
        let again = PDBStatus(allowed: 0, healthy: 3, desired: 2, disrupted: ["a": "10:00:09"])
        let back = ClusterRecording.Event.pod(
            ObservedPod(uid: "a2", name: "a", workload: "shop/web", node: "n2", ready: true)
        )
        let gone = ClusterRecording.Event.pod(
            ObservedPod(uid: "a2", name: "a", workload: "shop/web", node: "n2", ready: true, terminating: true)
        )
        let stale = PDBStatus(allowed: 1, healthy: 2, desired: 2, disrupted: ["a": "10:00:00"])
        let changes = [
            .budget(Self.budget(Self.granted)), Self.pod("a", terminating: true), .podGone(uid: "a"), back,
            .budget(Self.budget(stale)), .budget(Self.budget(again)), gone,
        ]
        let judge = judge(changes, evicted: ["shop/a", "shop/a"])
        #expect(judge.violations.isEmpty)
        #expect(judge.checkedCount == 2)
    }

    @Test func `only a single replica that is still healthy counts as replaced first`() {
        let single: [ClusterRecording.Event] = [.replicas("shop/web", 1), .podGone(uid: "b"), .podGone(uid: "c")]
        #expect(judge(single + [Self.pod("d")]).replacedFirst == ["shop/a"])
        #expect(judge(single + [Self.pod("a", terminating: true), Self.pod("d")]).replacedFirst.isEmpty)
        #expect(judge([Self.pod("d")]).replacedFirst.isEmpty)
    }

    @Test func `terminations during a watch gap or by other users are not checked`() {
        #expect(judge([Self.pod("a", terminating: true)], gap: 0...5).checkedCount == 0)
        #expect(judge([Self.pod("a", terminating: true)], evicted: []).checkedCount == 0)
    }
}
