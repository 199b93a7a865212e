package import BackendAPI
import ClusterModel
import HTTP
import Support

/// Keeping a second operator out: each host has a volume without data that names the run.
///
/// A volume cannot be changed, and the hosts share nothing else. So this lease is not renewed, and never runs out.
extension ComposeCluster {
    private static let name = "evenkeel-lease"
    private static let holderLabel = "evenkeel.holder"
    private static let sinceLabel = "evenkeel.since"

    package func acquireLease(holder: String, duration: Duration) async throws -> LeaseOutcome {
        if fence.holder == holder { await detectLeaseLoss(of: holder) }
        if let newHolder = fence.newHolder(after: holder) { return .heldBy(newHolder, renewed: nil) }
        var taken: [ComposeHostClient] = []
        // The same on all hosts, and as long as the holder has them: a host that comes back takes it over from the others.
        var since = "\(time.now)"
        for link in reachableClients {
            guard let found = await tryOrLog({ try await recordHolder(holder, since: since, on: link) }) else {
                continue
            }
            guard found[Self.holderLabel] == holder else {
                let other = found[Self.holderLabel] ?? "somebody"
                if fence.holder == holder { fence.recordLost(to: other) }
                for link in taken { await release(link, holder) }
                return .heldBy(other, renewed: Instant(text: found[Self.sinceLabel] ?? ""))
            }
            if taken.isEmpty { since = found[Self.sinceLabel] ?? since }
            taken.append(link)
        }
        if taken.isEmpty { throw ClusterAPIError.unreachable("no Docker engine answers") }
        fence.recordAcquired(by: holder, for: nil, at: time.now)
        return .held
    }

    /// A host that is down was locked before it went, or cannot be touched by anybody.
    private var reachableClients: [ComposeHostClient] {
        lastStates.filter(\.isReachable).compactMap { client($0.name) }
    }

    /// Proves, before a host is changed, that the hosts are still this run's. A client that never took the lease writes freely.
    ///
    /// - Throws: `ControlError` that says who has them.
    func requireLease(on link: ComposeHostClient) async throws {
        if let holder = fence.holder,
            try await link.read("/volumes/\(Self.name)")["Labels"].labels[Self.holderLabel] != holder
        {
            // A host that was away when the lease was taken does not know of it yet: the others decide.
            await detectLeaseLoss(of: holder)
        }
        if case .lost(let other) = fence.state(at: time.now) { throw ClusterAPIError.fenced(by: other) }
    }

    /// Names the holder on a host that names nobody yet.
    ///
    /// - Returns: whom it names then, and since when.
    private func recordHolder(
        _ holder: String,
        since: String,
        on link: ComposeHostClient
    ) async throws -> [String: String] {
        let present = try await link.read("/volumes/\(Self.name)")["Labels"].labels
        if present[Self.holderLabel] != nil { return present }
        return try await link.createMarker(Self.name, [Self.holderLabel: holder, Self.sinceLabel: since])
    }

    /// A run that has none of its hosts any more has lost the lease: to take them again would undo `evenkeel lock break`.
    private func detectLeaseLoss(of holder: String) async {
        var others: [String] = []
        for link in reachableClients {
            guard let volume = await tryOrLog({ try await link.read("/volumes/\(Self.name)") }) else { continue }
            let seen = volume["Labels"].labels[Self.holderLabel] ?? ""
            if seen == holder { return }
            others.append(seen)
        }
        if let other = others.max() { fence.recordLost(to: other) }
    }

    package func releaseLease(holder: String) async throws {
        fence.recordReleased(by: holder)
        for link in clients { await release(link, holder) }
    }

    package func lock() async throws -> ClusterLock? {
        for link in clients {
            guard let labels = await tryOrLog({ try await link.read("/volumes/\(Self.name)")["Labels"].labels }),
                let holder = labels[Self.holderLabel]
            else { continue }
            let since = labels[Self.sinceLabel].flatMap { Instant(text: $0) }
            return ClusterLock(holder: holder, acquired: since, renewed: nil, expires: nil, isExpired: false)
        }
        return nil
    }

    package func breakLock(of holder: String) async throws -> String? {
        if let lock = try await lock(), lock.holder != holder { return lock.holder }
        for link in clients { await release(link, holder) }
        return nil
    }

    private func release(_ link: ComposeHostClient, _ holder: String) async {
        let labels = await tryOrLog { try await link.read("/volumes/\(Self.name)")["Labels"].labels }
        guard labels?[Self.holderLabel] == holder else { return }
        await tryOrLog { try await link.write(.DELETE, "/volumes/\(Self.name)", allowing: [404]) }
    }
}
