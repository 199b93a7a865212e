package import Config
import Foundation
package import Support

/// Follows signed orders at a closed site, and reports back.
///
/// It may be killed at any point: what it is about to do stands in its record first, and each step can be done twice.
package struct SiteAgent: Sendable {
    let settings: RemoteAgentSettings
    let courier: any OrderTransport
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
        folder = Self.folder(in: program.runs)
        courier = OrderTransportFactory.courier(settings, from: from, folder: folder, authorities: authorities)
        (self.settings, self.cluster, self.program) = (settings, cluster, program)
        (self.maintenance, self.release, self.time, self.note) = (maintenance, release, time, note)
    }

    private static func folder(in runs: String) -> String { "\(runs)/agent" }
    static func recordFile(in runs: String) -> String { "\(folder(in: runs))/agent.json" }

    var recordFile: String { Self.recordFile(in: program.runs) }
    var site: String { settings.site ?? cluster.name }

    /// Looks once: takes what has come, in the order of the serial numbers, and reports.
    package func look() async throws {
        let lock = try AgentLock(in: folder)
        var record = try AgentState.read(from: recordFile)
        record.cluster = cluster
        await sendHeartbeat()
        if let work = record.work, cluster.trouble == nil {
            try await goOn(work, &record)
            try await finish(&record)
        }
        var orders = try await readable(try await fetchOrders(&record), &record)
        if record.isNew == true { refuseEarlier(&orders, &record) }
        refuseStopped(&orders, &record)
        for found in orders {
            // The new program has reported already.
            if try await take(found, &record) { return }
        }
        try await maintain(&record)
        record.latest = max(record.latest, time.now)
        try await report(&record)
        _ = consume lock
    }

    /// Follows an order, or refuses it.
    ///
    /// - Returns: whether the agent's program was replaced.
    private func take(_ found: VerifiedAgentOrder, _ record: inout AgentState) async throws -> Bool {
        let (name, order) = (found.incoming.name, found.order)
        if order.action.onlyStops, !record.awaits(stop: order, found.text, standing: standingSerial) { return false }
        do {
            try order.check(circumstances(record))
            if cluster.trouble != nil { return try await takeWithoutCluster(found, &record) }
            if try await bringProgram(of: found, &record) { return true }
            try await bringFiles(of: found)
        } catch let refusal as AgentOrderRejectedError {
            refuse(found.incoming, refusal, &record)
            return false
        }
        note("evenkeel: \(found.summary)")
        // The order is marked as used before it runs, so that it cannot be replayed after a failure.
        record.take(order, found.text)
        record.latest = max(record.latest, time.now)
        let work = AgentState.OrderInProgress(name: name, order: order, before: try await status()?.stand)
        record.work = work
        try record.write(to: recordFile)
        let isRenewed = try await follow(work, &record)
        try await finish(&record)
        return isRenewed
    }

    /// Each order waits until the cluster is back, as it would be used up by a failure now. What stops takes effect at once.
    private func takeWithoutCluster(_ found: VerifiedAgentOrder, _ record: inout AgentState) async throws -> Bool {
        if found.order.action.onlyStops { _ = try await stopWork(by: found.order, &record) }
        record.unsigned?.append(SiteReport.OrderFailure(order: found.incoming.name, reason: "the cluster is away"))
        return false
    }

    /// Another agent may have followed them, whose record is lost. A revocation of the present standing order still counts.
    private func refuseEarlier(_ orders: inout [VerifiedAgentOrder], _ record: inout AgentState) {
        record.serial = orders.map(\.order.serial).max() ?? 0
        (record.lastStart, record.isNew) = (record.serial + 1, nil)
        let refusal = AgentOrderRejectedError(
            "is older than this agent, which cannot know whether it was carried out: make it again with "
                + "`--serial \(record.serial + 1)`"
        )
        func revokes(_ found: VerifiedAgentOrder) -> Bool {
            found.order.action == .revoke && standingSerial.map { found.order.serial >= $0 } == true
        }
        for found in orders where !revokes(found) { refuse(found.incoming, refusal, &record) }
        orders = orders.filter(revokes)
    }

    /// No node leaves service for an order that has come together with the one that stops it.
    private func refuseStopped(_ orders: inout [VerifiedAgentOrder], _ record: inout AgentState) {
        let valid = orders.map(\.order).filter { order in tryOrLog { try order.check(circumstances(record)) } != nil }
        guard let last = valid.last(where: { $0.action.startsWork || $0.action.stopsRun }), last.action.stopsRun else {
            return
        }
        func isStopped(_ found: VerifiedAgentOrder) -> Bool {
            [.run, .resume].contains(found.order.action) && found.order.serial <= last.serial
        }
        let refusal = AgentOrderRejectedError(
            "order \(last.serial) has stopped it before it began: make it again if it is to run"
        )
        for found in orders where isStopped(found) { refuse(found.incoming, refusal, &record) }
        orders.removeAll(where: isStopped)
    }

    /// Reports still go out where only the orders cannot be fetched, and the hooks hear that no maintenance starts.
    private func fetchOrders(_ record: inout AgentState) async throws -> [UnverifiedAgentOrder] {
        do {
            let orders = try await courier.orders()
            record.deafness = nil
            return orders
        } catch  where !Task.isCancelled {
            record.deafness = "\(error)"
            await tryOrLog { try await maintain(&record) }
            await tryOrLog { try await report(&record) }
            throw error
        }
    }

    func sendHeartbeat() async { await maintenance.sendHeartbeat(of: "evenkeel agent", at: time.now) }

    /// Forgets that the clock was ahead of now before, as a person at the site knows that it was wrong then.
    package func trustClock() throws {
        var record = try AgentState.read(from: recordFile)
        record.latest = time.now
        try record.write(to: recordFile)
    }

    /// Shows that this program can do an agent's work, while the old one waits for its report.
    package func lookOnTrial() async throws {
        var record = try AgentState.read(from: recordFile)
        _ = try await courier.orders()
        // The old program waits for a report with a higher number.
        record.reported = nil
        try await report(&record)
    }

    func circumstances(_ record: AgentState) -> Order.ValidationContext {
        Order.ValidationContext(
            lastSerial: record.serial,
            cluster: cluster.identity,
            now: time.now,
            latest: record.latest
        )
    }

    private func finish(_ record: inout AgentState) async throws {
        try await clearFiles()
        record.work = nil
        try record.write(to: recordFile)
    }
}
