import BackendAPI
import ClusterModel
import Config
import Execution
import NodeAccess
import Storage
import Support
import Synchronization
import UnixSignals

/// Empties a node by hand whose machine is off.
struct OffDrain: Sendable {
    private let node: String
    private let claim: OffClaim
    private let deletesNode: Bool
    private let access: SSHAccess

    private static let purpose = "drain"

    /// - Parameters:
    ///   - claim: how it is proven that the machine is off.
    ///   - deletesNode: the Node object is deleted in the end.
    init(of node: String, _ claim: OffClaim, deletesNode: Bool, _ access: SSHAccess) {
        (self.node, self.claim, self.deletesNode, self.access) = (node, claim, deletesNode, access)
    }

    /// What would happen, in words.
    func forecast(on backend: any Backend) async throws -> String {
        let (dead, proof, site) = try await prepare(on: backend)
        let pods = try await site.remains(on: dead.name).pods.map { "\($0.id)" }
        let words = deletesNode ? "removed, and its Node object deleted" : "removed"
        let text =
            "\(dead.name) is off (\(proof)): \(pods.count.counted("pod")) would be \(words): \(pods.joined(separator: ", "))"
        return [site.forecast, text].compactMap(\.self).joined(separator: "\n")
    }

    /// - Parameters:
    ///   - state: the folder that it is recorded in; nil for the cluster's own.
    ///   - limit: how long it may take.
    /// - Throws: ``Terminal/CommandFailure`` with its exit code where the drain was given up.
    func run(
        on backend: any Backend,
        _ settings: SiteSettings,
        state: String?,
        limit: Duration
    ) async throws -> OffNodeDrainResult {
        let (dead, proof, site) = try await prepare(on: backend)
        let name = await ClusterName(of: backend, settings)
        let drain = try OffNodeDrain(
            dead,
            on: backend,
            site,
            proof: proof,
            deletesNode: deletesNode,
            journal: try SQLiteJournal.open(drains: state, of: name),
            cluster: name.name,
            by: Operator.name,
            process: Operator.process,
            time: SystemTime()
        )
        return try await backend.withLock(for: Self.purpose) { try await finish(drain, on: backend, limit) }
    }

    /// - Throws: what stands against emptying the node; nothing has changed then.
    private func prepare(on backend: any Backend) async throws -> (dead: Node, proof: String, site: OffNodeSite) {
        let cluster = try await backend.snapshot()
        let dead = try NodeNames.check(node, given: "drain", in: cluster)
        let proof = try await claim.prove(dead, access)
        let site = try await OffNodeSite(
            dead,
            proof: proof,
            deletesNode: deletesNode,
            removesEtcdMember: claim.removesEtcdMember ?? deletesNode,
            in: cluster,
            on: backend,
            access
        )
        return (dead, proof, site)
    }

    /// Keeps the lease while the node empties, and gives up after some time or at a signal.
    private func finish(
        _ drain: OffNodeDrain,
        on backend: any Backend,
        _ limit: Duration
    ) async throws -> OffNodeDrainResult {
        let isInterrupted = Mutex(false)
        let signals = await UnixSignalsSequence(trapping: endingSignals)
        async let _: Void = { for await _ in signals { isInterrupted.withLock { $0 = true } } }()
        let end = SystemTime().now + limit
        do {
            return try await drain.run {
                let holder = ClusterLock.holder(for: Self.purpose)
                if case .heldBy(let other, _) = try await backend.acquireLease(holder: holder, duration: .seconds(30)) {
                    throw CommandFailure("the cluster was taken over by \(other): check \(node)'s taints yourself")
                }
                return SystemTime().now < end && !isInterrupted.withLock { $0 }
            } note: {
                Console.note($0)
            }
        } catch let stop as OffNodeDrainStop {
            let isInterrupted = isInterrupted.withLock { $0 }
            throw CommandFailure(
                "\(isInterrupted ? "interrupted" : "gave up safely after \(DurationLabel.text(limit))"): \(stop)",
                code: isInterrupted ? .interrupted : .halted
            )
        }
    }
}
