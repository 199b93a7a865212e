package import BackendAPI
import ClusterModel
package import TestClocks
import Testing

/// The behavior that a run relies on in every backend. Each backend's tests check it against their own server.
package enum BackendContract: CaseIterable, Sendable, CustomTestStringConvertible {
    case cordon
    case missingNode
    case oneAtATime
    case brokenLock
    case takeOver
    case following

    /// Two clients of one cluster that is not locked.
    package struct ClientPair {
        fileprivate let one: any ClusterBackend
        fileprivate let other: any ClusterBackend
        fileprivate let node: String
        fileprivate let time: AutoAdvancingClock

        /// - Parameters:
        ///   - node: A node that is not cordoned.
        ///   - time: The clock of both clients.
        package init(_ one: any ClusterBackend, _ other: any ClusterBackend, node: String, time: AutoAdvancingClock) {
            (self.one, self.other, self.node, self.time) = (one, other, node, time)
        }
    }

    package var testDescription: String {
        switch self {
        case .cordon: "a cordon names its owner, and only that one takes it away"
        case .missingNode: "a node that is gone is no failure"
        case .oneAtATime: "one run at a time has the cluster"
        case .brokenLock: "a run whose lock was broken changes nothing more"
        case .takeOver: "a run that was taken over changes nothing more, and says by whom"
        case .following: "who follows the cluster gets a snapshot, and then what changes"
        }
    }

    package func check(at site: ClientPair) async throws {
        switch self {
        case .cordon: try await site.cordon()
        case .missingNode: try await site.missingNode()
        case .oneAtATime: try await site.oneAtATime()
        case .brokenLock: try await site.lose(to: "")
        case .takeOver: try await site.lose(to: "run-2")
        case .following: try await site.following()
        }
    }
}

extension BackendContract.ClientPair {
    /// The holder's name has characters that some lease stores must escape.
    private static let holder = "run-1 (kim@desk)"

    fileprivate func cordon() async throws {
        #expect(try await one.cordon(node: node, owner: "run-1") == .cordoned)
        #expect(try await other.cordon(node: node, owner: "run-1") == .alreadyOurs)
        #expect(try await other.cordon(node: node, owner: "run-2") == .cordonedByOther(owner: "run-1"))
        for otherOwner in ["run-2", nil] {
            #expect(try await other.uncordon(node: node, cordonedBy: otherOwner) == .cordonedByOther(owner: "run-1"))
        }
        let closed = try await other.readNode(node)
        #expect(closed?.unschedulable == true && closed?.cordonOwner == "run-1")
        #expect(try await one.uncordon(node: node, owner: "run-1") == .uncordoned)
        try await one.waitForReturningNodes()
        let open = try await other.readNode(node)
        #expect(open?.unschedulable == false && open?.cordonOwner == nil)
        #expect(try await one.uncordon(node: node, owner: "run-1") == .nothingToDo)
    }

    fileprivate func missingNode() async throws {
        try await one.addPreferNoScheduleTaint(node: "nosuch", owner: "run-1")
        try await one.removePreferNoScheduleTaint(node: "nosuch")
        #expect(try await one.readNode("nosuch") == nil)
        #expect(try await one.cordon(node: "nosuch", owner: "run-1") == .gone)
        #expect(try await one.uncordon(node: "nosuch", owner: "run-1") == .nothingToDo)
    }

    fileprivate func oneAtATime() async throws {
        #expect(try await blockingHolder(of: Self.holder, by: one) == nil)
        let since = try #require(try await other.leaseAcquireTime())
        try await pass()
        #expect(try await blockingHolder(of: Self.holder, by: one) == nil)
        #expect(try await other.leaseAcquireTime() == since, "a renewal is no new lease")
        #expect(try await blockingHolder(of: "run-2", by: other) == Self.holder)
        #expect(try await other.breakLock(of: "run-9") == Self.holder)
        try await other.releaseLease(holder: "run-2")
        #expect(try await other.lock()?.holder == Self.holder)
        try await one.releaseLease(holder: Self.holder)
        #expect(try await other.lock() == nil)
        #expect(try await blockingHolder(of: "run-2", by: other) == nil)
        #expect(try #require(try await one.leaseAcquireTime()) > since)
        try await other.releaseLease(holder: "run-2")
    }

    /// Breaks the first client's lock and checks that this client can change nothing.
    ///
    /// - Parameter next: The holder that then takes the lease. Empty if there is none.
    fileprivate func lose(to next: String) async throws {
        #expect(try await blockingHolder(of: Self.holder, by: one) == nil)
        #expect(try await other.breakLock(ofHolderNamed: "run-1") == nil)
        if !next.isEmpty { #expect(try await blockingHolder(of: next, by: other) == nil) }
        try await pass()
        await #expect(throws: ClusterAPIError.leaseLost(to: next)) { try await one.cordon(node: node, owner: "run-1") }
        #expect(try await other.readNode(node)?.unschedulable == false)
        if !next.isEmpty { try await other.releaseLease(holder: next) }
        // The old holder is refused even though the lease is free by now.
        for _ in 1...2 { #expect(try await blockingHolder(of: Self.holder, by: one) == next) }
        #expect(try await other.lock() == nil)
    }

    fileprivate func following() async throws {
        var known: Cluster?
        for try await observation in one.observe() {
            switch observation {
            case .snapshot(let cluster):
                try #require(known == nil && cluster.node(node)?.unschedulable == false)
                known = cluster
                #expect(try await other.cordon(node: node, owner: "run-1") == .cordoned)
            case .change(let change): known?.apply(change)
            case .relisted(let changes): for change in changes { known?.apply(change) }
            case .interrupted, .upToDate: break
            }
            if known?.node(node)?.unschedulable == true { break }
        }
        #expect(known?.node(node)?.cordonOwner == "run-1")
    }

    /// Tries to acquire the lease.
    ///
    /// - Returns: The other holder that has the lease. Nil if `holder` acquired it.
    private func blockingHolder(of holder: String, by backend: any ClusterBackend) async throws -> String? {
        let outcome = try await backend.acquireLease(holder: holder, duration: .seconds(600))
        return if case .heldBy(let other, _) = outcome { other } else { nil }
    }

    /// Advances the clock for longer than any backend trusts its last check of the lease.
    private func pass() async throws {
        for _ in 1...6 { try await time.sleep(until: time.now + .seconds(1)) }
    }
}
