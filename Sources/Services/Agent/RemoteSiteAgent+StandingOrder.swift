import BackendAPI
import ClusterModel
import Config
import Execution
import Foundation
import Orders
import Rollout
import Scheduler
import Support

/// Runs scheduled maintenance from a standing order: a signed instruction for the agent that stays in effect until it
/// is revoked.
extension RemoteSiteAgent {
    /// The file with the signed instruction for recurring maintenance. It is verified at each poll, so that a removed
    /// signer no longer counts.
    private var standingOrderFile: String { "\(folder)/standing.order" }
    private func pendingStandingOrderFile(_ serial: Int) -> String { "\(folder)/standing-\(serial).order" }

    /// Validates a signed instruction for recurring maintenance, and saves it for later activation.
    ///
    /// - Throws: ``WorkOrderRejectedError`` if this agent cannot execute it.
    func savePendingStandingOrder(_ verified: VerifiedWorkOrder) throws {
        guard let standing = verified.order.standing else {
            throw WorkOrderRejectedError("the order contains no maintenance entries")
        }
        do {
            _ = try schedule(standing, order: verified.order.serial)
            let names = try anonymizedNameMaps()
            try standing.rejectAnonymousLabels { word in names.contains { $0.restoringNames(in: word) != word } }
        } catch let error as UserError {
            throw WorkOrderRejectedError("\(error)")
        }
        try AtomicFile.write(verified.text.fileContents, to: pendingStandingOrderFile(verified.order.serial))
    }

    /// Activates the newly accepted order (a signed instruction) for recurring maintenance. It replaces the previous
    /// order of this kind.
    func activate(standing order: WorkOrder) throws {
        let draft = pendingStandingOrderFile(order.serial)
        // Without the file `draft`, the recurring maintenance is already activated.
        guard let text = FileManager.default.contents(atPath: draft) else { return }
        try AtomicFile.write(text, to: standingOrderFile)
        try FileManager.default.removeItem(atPath: draft)
    }

    /// Revokes the standing order (the order for recurring maintenance). Saves the agent's state first, so that reports
    /// show the revocation even after a crash.
    func revokeStandingOrder(by order: WorkOrder, _ record: inout PersistedAgentState) throws {
        guard FileManager.default.fileExists(atPath: standingOrderFile) else { return }
        record.revocation = standingSerial.map {
            RemoteSiteReport.WorkOrderRevocation(standingOrderSerial: $0, revokeOrderSerial: order.serial)
        }
        try record.write(to: recordFile)
        try FileManager.default.removeItem(atPath: standingOrderFile)
    }

    /// The last accepted order (a signed instruction) for recurring maintenance. Nil if it was revoked. An expired
    /// order is still returned.
    var standingOrder: WorkOrder? { tryOrLog { try readStandingOrder()?.order } }
    var standingSerial: Int? { standingOrder?.serial }

    private func readStandingOrder() throws -> (text: SignedDocument, order: WorkOrder)? {
        guard let file = FileManager.default.contents(atPath: standingOrderFile) else { return nil }
        let text = try SignedDocument(fileContents: file)
        return (text, try order(in: text))
    }

    /// Returns the scheduled maintenances of a signed instruction. Their windows come either from the instruction or
    /// from the local settings, never from both.
    private func schedule(_ standing: RecurringWorkOrder, order: Int) throws -> [ScheduledMaintenance] {
        var entries = try standing.writePlaybooks(to: "\(folder)/standing")
        try requirePermissionForOperatorSteps(in: entries)
        try requirePermission(
            toUpload: tryOrLog { try standing.requiredSiteFiles() }?.filter { !$0.contains("${") } ?? []
        )
        let siteSettings = try maintenance.settings()
        if !siteSettings.windows.isEmpty, let entry = entries.first(where: { !$0.windows.isEmpty }) {
            throw WorkOrderRejectedError(
                """
                the order sets maintenance windows for `\(entry.name)`, but this site defines its own: remove the \
                windows from the order
                """
            )
        }
        for index in entries.indices where entries[index].maxOut == nil && siteSettings.policy.maxOut == nil {
            entries[index].maxOut = standing.defaults.maxOut
        }
        return try siteSettings.schedule(entries, of: "the order's config", order: order, from: time.now)
    }

    /// Returns the scheduled maintenances from the current signed instruction. Empty if the instruction has expired or
    /// was revoked.
    ///
    /// - Throws: ``WorkOrderRejectedError`` if the instruction no longer has enough signatures from allowed signers.
    private func recurringMaintenances() async throws -> [ScheduledMaintenance] {
        guard let (text, order) = try readStandingOrder(), let standing = order.standing else { return [] }
        if let until = order.until, time.now >= until { return [] }
        let signers = try await signers(of: text)
        if signers.count < settings.requiredSignatures {
            throw WorkOrderRejectedError(
                "only \(signers.count) of the \(settings.requiredSignatures) required signatures on standing order "
                    + "\(order.serial) can still be verified. Send a new standing order, signed by authorized signers"
            )
        }
        return try schedule(standing, order: order.serial).map { entry in
            var entry = entry
            entry.approval = RunApproval(order, signers: signers)
            return entry
        }
    }

    /// Runs the scheduled maintenances that are due. Call this even after the recurring maintenance was revoked,
    /// because one of its runs might still be unfinished.
    func maintain(_ record: inout PersistedAgentState) async throws {
        guard try standingSerial != nil || MaintenanceStateFiles(in: program.stateFolder).readRecord() != nil
        else { return }
        let tool = ScheduledMaintenanceSubprocessRunner(program, maintenance) {
            [cannotFetchOrders = record.fetchError != nil, latestSeen = record.latestSeenTime] in
            let entries = try await recurringMaintenances()
            if !entries.isEmpty, let problem = WorkOrder.clockProblem(now: time.now, latestSeen: latestSeen) {
                throw UserError(problem.description)
            }
            if cannotFetchOrders, entries.contains(where: { $0.schedule.closingTime(after: time.now) != nil }) {
                throw UserError(
                    "the agent cannot fetch new orders, so it does not know whether the standing order for this maintenance has been revoked"
                )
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

extension WorkOrderRejectedError: WithdrawnEntriesError {}
