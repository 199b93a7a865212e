import ClusterModel
import Config
import Foundation
import LibCrypto
import Orders
import Support

/// An order (an instruction for the agent) that has enough valid signatures.
struct VerifiedWorkOrder {
    var incoming: WorkOrderAwaitingSignatureCheck
    var text: SignedDocument
    var order: WorkOrder
    var signers: [String]

    /// A one-line description of the signed order, for the log.
    var summary: String {
        "\(incoming.name): order \(order.serial) (action: \(order.action.rawValue)), signed by \(signers.joined(separator: ", "))"
    }

    /// Instructions are sorted by serial number. With equal numbers, `pause`, `abort` and `revoke` come last, so that
    /// they win. If an instruction arrives twice, the copy with attached files comes first.
    fileprivate var sortKey: (Int, Int, Int) {
        (order.serial, order.action.isStopOrder ? 1 : 0, incoming.bundle == nil ? 1 : 0)
    }
}

extension RemoteSiteAgent {
    /// Returns the unprocessed instructions that have enough signatures, sorted by serial number.
    func verifiedOrders(
        _ files: [WorkOrderAwaitingSignatureCheck],
        _ record: inout PersistedAgentState
    ) async throws -> [VerifiedWorkOrder] {
        var verified: [VerifiedWorkOrder] = []
        record.unsigned = []
        for file in files where !record.rejectedDigests.contains(Self.digest(file)) {
            do {
                let text = try SignedDocument(fileContents: file.text)
                let signers = try await signers(of: text)
                // An order (an instruction for the agent) is untrusted input. Do not parse it before at least one of
                // its signatures is verified.
                guard !signers.isEmpty else {
                    throw WorkOrderRejectedError(
                        tooFewSignatures(0, hint: WorkOrderSignatures.unknownSignersHint(of: text))
                    )
                }
                let order = try order(in: text)
                guard try isUnprocessed(order, text, record) else { continue }
                if signers.count >= settings.requiredSignatures {
                    verified.append(VerifiedWorkOrder(incoming: file, text: text, order: order, signers: signers))
                } else {
                    recordMissingSignatures(file, signers, &record)
                }
            } catch let rejection as WorkOrderRejectedError {
                reject(file, rejection, &record)
            }
        }
        return verified.sorted { $0.sortKey < $1.sortKey }
    }

    func order(in text: SignedDocument) throws -> WorkOrder {
        try text.read(WorkOrder.self).resolved(at: site, cluster: cluster.identity)
    }

    private func isUnprocessed(_ order: WorkOrder, _ text: SignedDocument, _ record: PersistedAgentState) throws -> Bool
    {
        if order.staged != nil { return record.stagedOrders.first { $0.progress.order == text.digest }?.isOpen ?? true }
        if order.action.isStopOrder { return record.isPending(stop: order, text, standing: standingSerial) }
        if record.hasSerialConflict(order, text) { throw WorkOrderRejectedError(usedSerial: order.serial) }
        return order.serial > record.serial
    }

    func signers(of text: SignedDocument) async throws -> [String] {
        guard let signers = settings.signersFile else {
            throw UserError("orders.signers is not set, so no order can be verified")
        }
        return try await WorkOrderSignatures.signers(of: text, as: .order, allowed: signers)
    }

    /// Records that an order (an instruction for the agent) has too few signatures. More people might still sign it.
    private func recordMissingSignatures(
        _ file: WorkOrderAwaitingSignatureCheck,
        _ signers: [String],
        _ record: inout PersistedAgentState
    ) {
        let reason = tooFewSignatures(signers.count, hint: WorkOrderSignatures.patternSignerHint(about: signers))
        note("evenkeel: \(file.name) is on hold: \(reason)")
        record.unsigned?.append(RemoteSiteReport.WorkOrderFailure(order: file.name, reason: reason))
    }

    private func tooFewSignatures(_ count: Int, hint: LocalizableMessage) -> LocalizableMessage {
        let mistake = WorkOrderSignatures.mistakeHint(inAllowed: settings.signersFile)
        return """
            the order has too few valid signatures (\(count) of \(settings.requiredSignatures) required)\(hint)\(mistake)
            """
    }

    /// Logs and reports that an order (a signed instruction for the agent) was rejected. The agent checks the order
    /// again later only if the reason is temporary.
    func reject(
        _ file: WorkOrderAwaitingSignatureCheck,
        _ rejection: WorkOrderRejectedError,
        _ record: inout PersistedAgentState
    ) {
        note("evenkeel: refused \(file.name): \(rejection)")
        record.addFailure(file.name, rejection.message)
        if !rejection.isTemporary { record.rejectedDigests.insert(Self.digest(file)) }
    }

    private static func digest(_ file: WorkOrderAwaitingSignatureCheck) -> String {
        SHA256.digest(of: file.text).hexadecimal
    }
}
