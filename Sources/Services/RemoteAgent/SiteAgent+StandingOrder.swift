import BackendAPI
import Config
import Execution
import Foundation
import Rollout
import Support

/// Maintenance under an order that holds until another one revokes it.
extension SiteAgent {
    /// The standing order with its signatures, which are checked again at each look: who may not sign any more has no say here.
    private var standingOrderFile: String { "\(folder)/standing.order" }
    private func pendingStandingOrderFile(_ serial: Int) -> String { "\(folder)/standing-\(serial).order" }

    /// Keeps the signed text of an order that is about to be taken.
    ///
    /// - Throws: ``OrderRefusal`` where the site could not follow it.
    func savePendingStandingOrder(_ verified: VerifiedAgentOrder) throws {
        guard let standing = verified.order.standing else { throw AgentOrderRejectedError("has no maintenance in it") }
        do {
            _ = try schedule(standing, order: verified.order.serial)
            let names = try replacedNames()
            try standing.rejectAnonymousLabels { word in names.contains { $0.restored(in: word) != word } }
        } catch let error as UserError {
            throw AgentOrderRejectedError("\(error)")
        }
        try AtomicFile.write(verified.text.fileContents, to: pendingStandingOrderFile(verified.order.serial))
    }

    /// Puts an order that was taken in the place of the one before.
    func activate(standing order: Order) throws {
        let draft = pendingStandingOrderFile(order.serial)
        // It is gone where this was done before.
        guard let text = FileManager.default.contents(atPath: draft) else { return }
        try AtomicFile.write(text, to: standingOrderFile)
        try FileManager.default.removeItem(atPath: draft)
    }

    /// The record is written first, so the reports name the revocation also after a crash.
    func revokeStandingOrder(by order: Order, _ record: inout AgentState) throws {
        guard FileManager.default.fileExists(atPath: standingOrderFile) else { return }
        record.revocation = standingSerial.map {
            SiteReport.Revocation(standingOrderSerial: $0, revokeOrderSerial: order.serial)
        }
        try record.write(to: recordFile)
        try FileManager.default.removeItem(atPath: standingOrderFile)
    }

    /// The standing order that was taken last and not revoked. It may have reached its end.
    var standingOrder: Order? { tryOrLog { try readStandingOrder()?.order } }
    var standingSerial: Int? { standingOrder?.serial }

    private func readStandingOrder() throws -> (text: SignedDocument, order: Order)? {
        guard let file = FileManager.default.contents(atPath: standingOrderFile) else { return nil }
        let text = try SignedDocument(fileContents: file)
        return (text, try text.read(Order.self))
    }

    /// What is to be done, each with its windows. The people at the site say when that may be.
    private func schedule(_ standing: ScheduledMaintenanceAgentOrder, order: Int) throws -> [ScheduledMaintenance] {
        let entries = try standing.writePlaybooks(to: "\(folder)/standing")
        let site = try maintenance.settings()
        if !site.windows.isEmpty, let entry = entries.first(where: { !$0.windows.isEmpty }) {
            throw AgentOrderRejectedError("names windows for \(entry.name), and this site has its own: leave them out")
        }
        return try site.schedule(entries, of: "its settings", order: order, from: time.now)
    }

    /// The entries of the standing order; none after its end or a revocation.
    ///
    /// - Throws: ``OrderRefusal`` where too few of its signers may still sign.
    private func standingEntries() async throws -> [ScheduledMaintenance] {
        guard let (text, order) = try readStandingOrder(), let standing = order.standing else { return [] }
        if let until = order.until, time.now >= until { return [] }
        let signers = try await signers(of: text)
        if signers.count < settings.approvals {
            throw AgentOrderRejectedError(
                "\(signers.count) of \(settings.approvals) people have signed the standing order \(order.serial) "
                    + "who may sign now: send a new one"
            )
        }
        return try schedule(standing, order: order.serial)
    }

    /// Does what the standing order asks for. It looks after a revocation too, as a run of that order may be left.
    func maintain(_ record: inout AgentState) async throws {
        guard try standingSerial != nil || ScheduledMaintenanceStateFiles(in: program.stateFolder).readRecord() != nil
        else { return }
        let tool = SubprocessMaintenanceActions(program, maintenance) {
            [cannotFetchOrders = record.fetchError != nil] in
            let entries = try await standingEntries()
            if cannotFetchOrders, entries.contains(where: { $0.schedule.closing(after: time.now) != nil }) {
                throw UserError("no orders can be fetched, and one of them may revoke the standing order")
            }
            return entries
        }
        record.maintenanceFailure = try await withStopOrderPolling(&record) { [time] in
            var maintenance = MaintenanceScheduler(tool, time: time)
            _ = try await maintenance.reconcile()
            return maintenance.failure
        }
    }
}
