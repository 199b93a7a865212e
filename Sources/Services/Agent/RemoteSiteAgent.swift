import ClusterModel
package import Config
import Foundation
import Orders
import Rollout
package import Scheduler
package import Support

/// The agent for a site that accepts no incoming connections. It fetches signed instructions (orders), executes them,
/// and sends reports back.
///
/// The agent might be killed at any time, so each action is saved first and is safe to repeat.
package struct RemoteSiteAgent: Sendable {
    let settings: RemoteAgentSettings
    let transport: any WorkOrderTransport
    package let cluster: ClusterStatusCachedByAgent
    /// The folder of the agent's own files.
    let folder: String
    package let program: EvenkeelSubprocessRunner
    let updates: SelfUpdate
    /// The agent's own command-line arguments.
    let arguments: [String]
    package let maintenance: any ScheduledMaintenanceDataStore
    let release: String
    let time: any WallClock
    /// The time since this computer has started.
    let uptime: @Sendable () -> Duration
    let note: @Sendable (String) -> Void

    /// Creates the agent.
    ///
    /// - Parameters:
    ///   - from: where the signed instructions are fetched.
    ///   - release: the Evenkeel version, for reports.
    ///   - authorities: a file of additional CA certificates to trust.
    package init(
        _ settings: RemoteAgentSettings,
        from: String,
        cluster: ClusterStatusCachedByAgent,
        program: EvenkeelSubprocessRunner,
        updates: SelfUpdate,
        arguments: [String],
        maintenance: any ScheduledMaintenanceDataStore,
        release: String,
        authorities: String?,
        time: some WallClock,
        uptime: @escaping @Sendable () -> Duration,
        note: @escaping @Sendable (String) -> Void
    ) {
        var program = program
        program.followsOrders = true
        folder = Self.folder(in: program.stateFolder)
        transport = WorkOrderTransportFactory.make(settings, from: from, folder: folder, authorities: authorities)
        (self.settings, self.cluster, self.program, self.uptime) = (settings, cluster, program, uptime)
        (self.updates, self.arguments) = (updates, arguments)
        (self.maintenance, self.release, self.time, self.note) = (maintenance, release, time, note)
    }

    private static func folder(in runs: String) -> String { "\(runs)/agent" }
    static func recordFile(in runs: String) -> String { "\(folder(in: runs))/agent.json" }

    var recordFile: String { Self.recordFile(in: program.stateFolder) }
    var scheduler: RunJobScheduler { RunJobScheduler(program, maintenance) }

    var site: String { settings.site ?? cluster.name }

    /// Polls once: processes the new orders (signed instructions) by serial number, then sends a status report.
    package func poll() async throws {
        let lock = try StateFolderLock(in: folder, for: .agent)
        var record = try PersistedAgentState.read(from: recordFile)
        record.cluster = cluster
        await sendHeartbeat()
        if let work = record.work, cluster.connectionError == nil {
            try await resumeInterrupted(work, &record)
            try await finish(&record)
        }
        let files = try await fetchOrders(&record)
        var orders = try await verifiedOrders(files.filter { !$0.isSignal }, &record)
        if record.isNew == true { rejectOrdersOlderThanAgent(&orders, &record) }
        let staged = orders.filter { $0.order.staged != nil }
        orders.removeAll { $0.order.staged != nil }
        rejectStoppedOrders(&orders, &record)
        if !record.stagedOrders.isEmpty { try await recordStagedRun(try await status(), &record) }
        for verified in orders {
            // Stop if the agent has just updated itself. The new executable has already sent a report.
            if try await process(verified, &record) { return }
        }
        try await follow(staged: staged, among: files, &record)
        try await maintain(&record)
        record.latestSeenTime = max(record.latestSeenTime, time.now)
        try await sendReport(&record)
        _ = consume lock
    }

    /// Executes or rejects an order (a signed instruction for the agent).
    ///
    /// - Returns: true if the order has replaced the agent's executable.
    private func process(_ verified: VerifiedWorkOrder, _ record: inout PersistedAgentState) async throws -> Bool {
        let order = verified.order
        if order.action.isStopOrder, !record.isPending(stop: order, verified.text, standing: standingSerial) {
            return false
        }
        do {
            try order.validate(validationContext(record))
            if cluster.connectionError != nil { return try await processWithoutCluster(verified, &record) }
            try requirePermissions(for: order)
            if try await installProgram(of: verified, &record) { return true }
            try await prepareFiles(of: verified)
        } catch let rejection as WorkOrderRejectedError {
            reject(verified.incoming, rejection, &record)
            return false
        }
        return try await accept(verified, &record)
    }

    /// Executes an order that has passed all checks. Returns true if it has replaced the agent's executable.
    func accept(_ verified: VerifiedWorkOrder, _ record: inout PersistedAgentState) async throws -> Bool {
        let (name, order) = (verified.incoming.name, verified.order)
        note("evenkeel: \(verified.summary)")
        // Record the order (a signed instruction) as accepted before executing it. The agent then never executes the
        // same order again, even after a failure.
        record.markAccepted(order, verified.text)
        record.latestSeenTime = max(record.latestSeenTime, time.now)
        let work = PersistedAgentState.ActiveWorkOrder(
            name: name,
            order: order,
            runBefore: try await status()?.marker,
            approval: RunApproval(order, signers: verified.signers)
        )
        record.work = work
        try record.write(to: recordFile)
        if order.staged != nil { await tryOrLog { try await sendReport(&record) } }
        let isUpdated = try await execute(work, &record)
        try await finish(&record)
        return isUpdated
    }

    /// Handles an instruction while the cluster is unreachable. Only `pause`, `abort` and `revoke` work without the
    /// cluster. Other instructions wait, because each gets only one attempt.
    private func processWithoutCluster(
        _ verified: VerifiedWorkOrder,
        _ record: inout PersistedAgentState
    ) async throws -> Bool {
        let order = verified.order
        let isMeant = try await isLastRunTarget(of: order, record)
        if order.action == .revoke || order.action.stopsRun && isMeant { _ = try await stopWork(by: order, &record) }
        record.unsigned?.append(
            RemoteSiteReport.WorkOrderFailure(order: verified.incoming.name, reason: "the cluster is unreachable")
        )
        return false
    }

    /// A new agent rejects all instructions of its first poll. An earlier agent might have executed them already.
    /// Exception: an instruction to revoke the active recurring maintenance is kept.
    private func rejectOrdersOlderThanAgent(_ orders: inout [VerifiedWorkOrder], _ record: inout PersistedAgentState) {
        record.serial = orders.map(\.order.serial).max() ?? 0
        (record.lastStartSerial, record.cancelledSerial, record.isNew) = (record.serial + 1, record.serial, nil)
        let rejection = WorkOrderRejectedError(
            "the order was issued before this agent first started, so it may already have run. To run it anyway, "
                + "create the order again with `--serial \(record.serial + 1)`"
        )
        func revokes(_ verified: VerifiedWorkOrder) -> Bool {
            verified.order.action == .revoke && standingSerial.map { verified.order.serial >= $0 } == true
        }
        for verified in orders where !revokes(verified) { reject(verified.incoming, rejection, &record) }
        orders = orders.filter(revokes)
    }

    /// Rejects a `run` or `resume` instruction if a later one pauses or aborts it, so that no node is drained
    /// needlessly.
    private func rejectStoppedOrders(_ orders: inout [VerifiedWorkOrder], _ record: inout PersistedAgentState) {
        let valid = orders.map(\.order).filter { order in
            tryOrLog { try order.validate(validationContext(record)) } != nil
        }
        guard let last = valid.last(where: { $0.action.startsWork || $0.action.stopsRun }), last.action.stopsRun else {
            return
        }
        func isStopped(_ verified: VerifiedWorkOrder) -> Bool {
            let isTarget = [nil, verified.order.recipient?.targetOrder].contains(last.recipient?.targetOrder)
            return [.run, .resume].contains(verified.order.action) && verified.order.serial <= last.serial && isTarget
        }
        let rejection = WorkOrderRejectedError(
            """
            it was canceled by order \(last.serial) before it could start. To run it, create it again
            """
        )
        for verified in orders where isStopped(verified) { reject(verified.incoming, rejection, &record) }
        orders.removeAll(where: isStopped)
    }

    /// Fetches the agent's orders (signed instructions). If fetching fails, still sends a report, and notifies the
    /// hooks that no maintenance can start.
    private func fetchOrders(_ record: inout PersistedAgentState) async throws -> [WorkOrderAwaitingSignatureCheck] {
        do {
            let orders = try await transport.orders()
            record.fetchError = nil
            return orders
        } catch  where !Task.isCancelled {
            record.fetchError = "\(error)"
            await tryOrLog { try await maintain(&record) }
            await tryOrLog { try await sendReport(&record) }
            throw error
        }
    }

    func sendHeartbeat() async { await maintenance.sendHeartbeat(of: "evenkeel agent", at: time.now) }

    /// Accepts the current system time, although the clock has gone backwards. A user requests this after correcting a
    /// clock that was ahead.
    package func trustClock() throws {
        var record = try PersistedAgentState.read(from: recordFile)
        record.latestSeenTime = time.now
        try record.write(to: recordFile)
    }

    /// Runs in the new executable during a self-update. Fetches instructions and sends a report, to prove that the
    /// executable works.
    package func runTrial() async throws {
        var record = try PersistedAgentState.read(from: recordFile)
        _ = try await transport.orders()
        // The self-update succeeds only if the report number increases. Forget the last report, so that the next one
        // gets a new number.
        record.lastReportDigests = nil
        try await sendReport(&record)
    }

    func validationContext(_ record: PersistedAgentState) -> WorkOrder.ValidationContext {
        WorkOrder.ValidationContext(
            lastSerial: record.serial,
            cluster: cluster.identity,
            now: time.now,
            latestSeenTime: record.latestSeenTime
        )
    }

    func finish(_ record: inout PersistedAgentState) async throws {
        try await removeFilesIfRunEnded()
        record.work = nil
        if !record.stagedOrders.isEmpty { try await recordStagedRun(try await status(), &record) }
        try record.write(to: recordFile)
    }
}
