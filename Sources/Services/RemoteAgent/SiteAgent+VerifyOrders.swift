import Config
import Foundation
import LibCrypto
import Support

/// An order that enough people have signed.
struct VerifiedAgentOrder {
    var incoming: UnverifiedAgentOrder
    var text: SignedDocument
    var order: Order
    var signers: [String]

    /// For the log.
    var summary: String {
        "\(incoming.name): order \(order.serial), \(order.action.rawValue), signed by \(signers.joined(separator: ", "))"
    }

    /// Among orders with one serial number, those that stop come last, so they hold. The same order may lie there alone and
    /// with its files.
    fileprivate var sortKey: (Int, Int, Int) {
        (order.serial, order.action.isStopOrder ? 1 : 0, incoming.bundle == nil ? 1 : 0)
    }
}

extension SiteAgent {
    /// Those that enough people have signed, by their serial numbers. Old ones lie there for good and are no news.
    func verifiedOrders(
        _ files: [UnverifiedAgentOrder],
        _ record: inout AgentState
    ) async throws -> [VerifiedAgentOrder] {
        var verified: [VerifiedAgentOrder] = []
        record.unsigned = []
        for file in files where !record.rejectedDigests.contains(Self.digest(file)) {
            do {
                let text = try SignedDocument(fileContents: file.text)
                let signers = try await signers(of: text)
                // Nothing in it is believed before.
                guard !signers.isEmpty else {
                    throw AgentOrderRejectedError(
                        "0 of \(settings.approvals) people have signed it\(AgentOrderSignatures.unknownSignersHint(of: text))"
                    )
                }
                let order = try text.read(Order.self)
                guard try isUnprocessed(order, text, record) else { continue }
                if signers.count >= settings.approvals {
                    verified.append(VerifiedAgentOrder(incoming: file, text: text, order: order, signers: signers))
                } else {
                    recordMissingSignatures(file, signers, &record)
                }
            } catch let rejection as AgentOrderRejectedError {
                reject(file, rejection, &record)
            }
        }
        return verified.sorted { $0.sortKey < $1.sortKey }
    }

    private func isUnprocessed(_ order: Order, _ text: SignedDocument, _ record: AgentState) throws -> Bool {
        if order.action.isStopOrder { return record.isPending(stop: order, text, standing: standingSerial) }
        if record.hasSerialConflict(order, text) { throw AgentOrderRejectedError(usedSerial: order.serial) }
        return order.serial > record.serial
    }

    func signers(of text: SignedDocument) async throws -> [String] {
        guard let signers = settings.signers else {
            throw UserError("orders.signers: names no file: without it no order can be believed")
        }
        return try await AgentOrderSignatures.signers(of: text, as: .order, allowed: signers)
    }

    /// More people may still sign it.
    private func recordMissingSignatures(_ file: UnverifiedAgentOrder, _ signers: [String], _ record: inout AgentState)
    {
        let hint = AgentOrderSignatures.patternSignerHint(about: signers)
        let reason = "\(signers.count) of \(settings.approvals) people have signed it\(hint)"
        note("evenkeel: \(file.name): waits: \(reason)")
        record.unsigned?.append(SiteReport.OrderFailure(order: file.name, reason: reason))
    }

    /// Told once; an order that may be good at another time is looked at again.
    func reject(_ file: UnverifiedAgentOrder, _ rejection: AgentOrderRejectedError, _ record: inout AgentState) {
        note("evenkeel: \(file.name): refused: \(rejection)")
        record.addFailure(file.name, "\(rejection)")
        if !rejection.isTemporary { record.rejectedDigests.insert(Self.digest(file)) }
    }

    private static func digest(_ file: UnverifiedAgentOrder) -> String { SHA256.digest(of: file.text).hexadecimal }
}
