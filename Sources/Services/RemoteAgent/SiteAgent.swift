package import Config
import Foundation
package import Support

/// Follows signed orders at a closed site, and reports back.
///
/// It may be killed at any point: what it is about to do stands in its record first, and each step can be done twice.
package struct SiteAgent: Sendable {
    let settings: RemoteAgentSettings
    let transport: any OrderTransport
    package let cluster: AgentClusterInfo
    /// The folder of the agent's own files.
    let folder: String
    package let program: AgentCommandRunner
    package let maintenance: any ScheduledMaintenanceContext
    let release: String
    let time: any WallClock
    let note: @Sendable (String) -> Void

    /// - Parameters:
    ///   - from: the folder, repository or server that has the orders.
    ///   - program: this very program, for the commands that it starts. The agent has a folder among its runs.
    ///   - maintenance: what holds here for a standing order.
    ///   - release: of this program, for reports.
    ///   - authorities: a file of certificate authorities that are trusted besides the machine's; nil for none.
    ///   - note: tells a person what the agent does.
    package init(
        _ settings: RemoteAgentSettings,
        from: String,
        cluster: AgentClusterInfo,
        program: AgentCommandRunner,
        maintenance: any ScheduledMaintenanceContext,
        release: String,
        authorities: String?,
        time: some WallClock,
        note: @escaping @Sendable (String) -> Void
    ) {
        folder = Self.folder(in: program.stateFolder)
        transport = OrderTransportFactory.make(settings, from: from, folder: folder, authorities: authorities)
        (self.settings, self.cluster, self.program) = (settings, cluster, program)
        (self.maintenance, self.release, self.time, self.note) = (maintenance, release, time, note)
    }

    private static func folder(in runs: String) -> String { "\(runs)/agent" }
    static func recordFile(in runs: String) -> String { "\(folder(in: runs))/agent.json" }

    var recordFile: String { Self.recordFile(in: program.stateFolder) }
    var site: String { settings.site ?? cluster.name }

    /// Looks once: takes what has come, in the order of the serial numbers, and reports.
    package func poll() async throws {
        let lock = try AgentLock(in: folder)
        var record = try AgentState.read(from: recordFile)
        record.cluster = cluster
        await sendHeartbeat()
        if let work = record.work, cluster.connectionError == nil {
            try await resumeInterrupted(work, &record)
            try await finish(&record)
        }
        var orders = try await verifiedOrders(try await fetchOrders(&record), &record)
        if record.isNew == true { rejectOrdersOlderThanAgent(&orders, &record) }
        rejectStoppedOrders(&orders, &record)
        for verified in orders {
            // The new program has reported already.
            if try await process(verified, &record) { return }
        }
        try await maintain(&record)
        record.latestSeenTime = max(record.latestSeenTime, time.now)
        try await sendReport(&record)
        _ = consume lock
    }

    /// Follows an order, or refuses it.
    ///
    /// - Returns: whether the agent's program was replaced.
    private func process(_ verified: VerifiedAgentOrder, _ record: inout AgentState) async throws -> Bool {
        let (name, order) = (verified.incoming.name, verified.order)
        if order.action.isStopOrder, !record.isPending(stop: order, verified.text, standing: standingSerial) {
            return false
        }
        do {
            try order.validate(validationContext(record))
            if cluster.connectionError != nil { return try await processWithoutCluster(verified, &record) }
            if try await installProgram(of: verified, &record) { return true }
            try await prepareFiles(of: verified)
        } catch let rejection as AgentOrderRejectedError {
            reject(verified.incoming, rejection, &record)
            return false
        }
        note("evenkeel: \(verified.summary)")
        // The order is marked as used before it runs, so that it cannot be replayed after a failure.
        record.markAccepted(order, verified.text)
        record.latestSeenTime = max(record.latestSeenTime, time.now)
        let work = AgentState.OrderInProgress(name: name, order: order, runBefore: try await status()?.marker)
        record.work = work
        try record.write(to: recordFile)
        let isUpdated = try await execute(work, &record)
        try await finish(&record)
        return isUpdated
    }

    /// Each order waits until the cluster is back, as it would be used up by a failure now. What stops takes effect at once.
    private func processWithoutCluster(_ verified: VerifiedAgentOrder, _ record: inout AgentState) async throws -> Bool
    {
        if verified.order.action.isStopOrder { _ = try await stopWork(by: verified.order, &record) }
        record.unsigned?.append(SiteReport.OrderFailure(order: verified.incoming.name, reason: "the cluster is away"))
        return false
    }

    /// Another agent may have followed them, whose record is lost. A revocation of the present standing order still counts.
    private func rejectOrdersOlderThanAgent(_ orders: inout [VerifiedAgentOrder], _ record: inout AgentState) {
        record.serial = orders.map(\.order.serial).max() ?? 0
        (record.lastStartSerial, record.isNew) = (record.serial + 1, nil)
        let rejection = AgentOrderRejectedError(
            "is older than this agent, which cannot know whether it was carried out: make it again with "
                + "`--serial \(record.serial + 1)`"
        )
        func revokes(_ verified: VerifiedAgentOrder) -> Bool {
            verified.order.action == .revoke && standingSerial.map { verified.order.serial >= $0 } == true
        }
        for verified in orders where !revokes(verified) { reject(verified.incoming, rejection, &record) }
        orders = orders.filter(revokes)
    }

    /// No node leaves service for an order that has come together with the one that stops it.
    private func rejectStoppedOrders(_ orders: inout [VerifiedAgentOrder], _ record: inout AgentState) {
        let valid = orders.map(\.order).filter { order in
            tryOrLog { try order.validate(validationContext(record)) } != nil
        }
        guard let last = valid.last(where: { $0.action.startsWork || $0.action.stopsRun }), last.action.stopsRun else {
            return
        }
        func isStopped(_ verified: VerifiedAgentOrder) -> Bool {
            [.run, .resume].contains(verified.order.action) && verified.order.serial <= last.serial
        }
        let rejection = AgentOrderRejectedError(
            "order \(last.serial) has stopped it before it began: make it again if it is to run"
        )
        for verified in orders where isStopped(verified) { reject(verified.incoming, rejection, &record) }
        orders.removeAll(where: isStopped)
    }

    /// Reports still go out where only the orders cannot be fetched, and the hooks hear that no maintenance starts.
    private func fetchOrders(_ record: inout AgentState) async throws -> [UnverifiedAgentOrder] {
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

    /// Forgets that the clock was ahead of now before, as a person at the site knows that it was wrong then.
    package func trustClock() throws {
        var record = try AgentState.read(from: recordFile)
        record.latestSeenTime = time.now
        try record.write(to: recordFile)
    }

    /// Shows that this program can do an agent's work, while the old one waits for its report.
    package func runTrial() async throws {
        var record = try AgentState.read(from: recordFile)
        _ = try await transport.orders()
        // The old program waits for a report with a higher number.
        record.lastReportDigests = nil
        try await sendReport(&record)
    }

    func validationContext(_ record: AgentState) -> Order.ValidationContext {
        Order.ValidationContext(
            lastSerial: record.serial,
            cluster: cluster.identity,
            now: time.now,
            latestSeenTime: record.latestSeenTime
        )
    }

    private func finish(_ record: inout AgentState) async throws {
        try await removeFilesIfRunEnded()
        record.work = nil
        try record.write(to: recordFile)
    }
}
