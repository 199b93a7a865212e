import BackendAPI
import ClusterModel
import Config
import Execution
import NodeAccess
import Operations
import PlanModel
import Storage
import Support
import Synchronization
import UnixSignals

/// Drains a node whose machine is powered off, outside a run.
struct PoweredOffNodeDrainer: Sendable {
    private let node: String
    private let powerOffProof: NodePowerOffVerifier
    private let deletesNode: Bool
    private let waivers: [Waiver]
    private let access: SSHAccessResolver

    private static let purpose = "drain"

    /// - Parameters:
    ///   - deletesNode: true to delete the Node object at the end.
    ///   - waivers: those that have not expired.
    init(
        of node: String,
        _ powerOffProof: NodePowerOffVerifier,
        deletesNode: Bool,
        waivers: [Waiver],
        _ access: SSHAccessResolver
    ) {
        self.waivers = waivers
        (self.node, self.powerOffProof, self.deletesNode, self.access) = (node, powerOffProof, deletesNode, access)
    }

    /// Describes what the drain would do.
    func forecast(on backend: any ClusterBackend) async throws -> String {
        let (dead, proof, control) = try await prepare(on: backend)
        let pods = try await control.remainingResources(on: dead.name).pods.map { "\($0.id)" }
        let action = deletesNode ? "removed along with the Node object" : "removed"
        let text =
            "\(dead.name) is powered off (\(proof)), so \(pods.count.counted("pod")) would be \(action): \(pods.joined(separator: ", "))"
        return [control.etcdRemovalPreview, text].compactMap(\.self).joined(separator: "\n")
    }

    /// Drains the powered-off node, with `limit` as the timeout. Records the drain in the folder `state`, or in the
    /// default folder.
    ///
    /// - Throws: ``CommandError`` if the drain timed out or was interrupted.
    func run(
        on backend: any ClusterBackend,
        _ settings: Settings,
        state: String?,
        limit: Duration,
        reason: String?
    ) async throws -> PoweredOffNodeDrainResult {
        let (dead, proof, control) = try await prepare(on: backend)
        let name = await ClusterIdentity(of: backend, settings)
        let drain = try PoweredOffNodeDrain(
            dead,
            on: backend,
            control,
            proof: proof,
            deletesNode: deletesNode,
            reason: reason,
            journal: try SQLiteJournal.open(drains: state, of: name),
            cluster: name.name,
            by: CurrentUser.name,
            process: CurrentUser.processID,
            time: MonotonicWallClock()
        )
        return try await backend.withLock(for: Self.purpose) { try await execute(drain, on: backend, limit) }
    }

    /// Checks that the node is powered off and can be drained. Changes nothing in the cluster yet.
    private func prepare(
        on backend: any ClusterBackend
    ) async throws -> (dead: Node, proof: String, site: PodAndEtcdMemberRemover) {
        let cluster = try await backend.snapshot()
        let dead = try NodeNameValidator.check(node, option: "drain", in: cluster)
        if deletesNode { try requireWaivers(forDataOn: dead, in: cluster) }
        let proof = try await powerOffProof.prove(dead, access)
        let control = try await PodAndEtcdMemberRemover(
            dead,
            proof: proof,
            deletesNode: deletesNode,
            removesEtcdMember: powerOffProof.removesEtcdMember ?? deletesNode,
            in: cluster,
            on: backend,
            access
        )
        return (dead, proof, control)
    }

    /// Some CSI drivers delete the claims of a node together with its Node object.
    private func requireWaivers(forDataOn node: Node, in cluster: Cluster) throws {
        let waived = Set(waivers.filter { $0.rule == .localData }.map(\.subject))
        let lost = cluster.localData(on: node).filter { !waived.contains($0.waiverSubject) }
        guard let first = lost.first else { return }
        let options = lost.map { "--waive \"local-data \($0.waiverSubject) until YYYY-MM-DD: REASON\"" }
        throw CommandError(
            "\(first.consequence(ofRemoving: node.name)); omit --delete-node, or accept the data loss with "
                + options.joined(separator: " "),
            code: .nothingPlanned
        )
    }

    /// Executes the drain until it ends, times out or gets a signal. Meanwhile renews Evenkeel's Lease.
    private func execute(
        _ drain: PoweredOffNodeDrain,
        on backend: any ClusterBackend,
        _ limit: Duration
    ) async throws -> PoweredOffNodeDrainResult {
        let isInterrupted = Mutex(false)
        let signals = await UnixSignalsSequence(trapping: terminationSignals)
        async let _: Void = { for await _ in signals { isInterrupted.withLock { $0 = true } } }()
        let end = MonotonicWallClock().now + limit
        do {
            return try await drain.run {
                let holder = ClusterRunLock.holder(for: Self.purpose)
                if case .heldBy(let other, _) = try await backend.acquireLease(holder: holder, duration: .seconds(30)) {
                    throw CommandError(
                        """
                        \(other) took over the cluster lock during the drain; check whether \(node) still has the \
                        out-of-service taint
                        """
                    )
                }
                return MonotonicWallClock().now < end && !isInterrupted.withLock { $0 }
            } note: {
                Console.printNote($0)
            }
        } catch let stop as PoweredOffNodeDrainError {
            let isInterrupted = isInterrupted.withLock { $0 }
            throw CommandError(
                "\(isInterrupted ? "interrupted" : "timed out after \(DurationFormatter.text(limit))"): \(stop)",
                code: isInterrupted ? .interrupted : .halted
            )
        }
    }
}
