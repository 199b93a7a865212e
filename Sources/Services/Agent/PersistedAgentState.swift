import ClusterModel
import Execution
import Foundation
import Orders
import Rollout
import Support

/// The persistent state of `evenkeel agent`. The agent saves this state before each action.
///
/// If a self-update fails, the previous program reads this state. So no key that it requires may go, or change its meaning.
struct PersistedAgentState: Codable {
    /// An order that the agent has accepted and not yet finished. An order is a signed instruction for the agent.
    struct ActiveWorkOrder: Codable {
        /// The name of the order's file.
        var name: String
        var order: WorkOrder
        /// The latest run before the agent began this instruction. The agent compares it later to see whether the
        /// instruction started or resumed a run.
        var runBefore: RunIDAndStartCount?
        /// True if the run halted only because the agent had to exit, although its journal shows a user's pause.
        var isInterrupted: Bool?
        var approval: RunApproval?

        private enum CodingKeys: String, CodingKey {
            case name, order
            case runBefore = "before"
            case isInterrupted, approval
        }
    }

    private var version = 4
    /// True if the agent is new: it has never fetched its signed instructions (orders).
    var isNew: Bool?
    /// The serial number of the last order (signed instruction) that the agent has accepted.
    var serial = 0
    /// The digest of the signed text of the last accepted order.
    var lastOrderDigest: String?
    /// The serial number of the last accepted `run`, `resume` or `maintain` instruction. Older `pause` and `abort`
    /// instructions are ignored.
    var lastStartSerial = 0
    /// The digests of the accepted `pause`, `abort` and `revoke` instructions, so that each is executed only once.
    var stopOrderDigests: Set<String> = []
    /// The last cancellation of recurring maintenance. Cleared when new recurring maintenance is accepted.
    var revocation: RemoteSiteReport.WorkOrderRevocation?
    /// The number of the last report.
    var reportNumber = 0
    /// The digests of the last report's content.
    var lastReportDigests: LastAgentReportHashes?
    /// What the agent knew about its cluster at the last poll.
    var cluster: ClusterStatusCachedByAgent?
    /// The reason why the scheduled maintenance failed in the agent's last polling cycle.
    var maintenanceFailure: LocalizableMessage?
    /// The latest clock time that the agent has seen. The agent compares it with the current time to detect a clock
    /// that was set back.
    var latestSeenTime = Instant(milliseconds: 0)
    /// The digests of orders (signed instructions) that the agent has rejected permanently.
    var rejectedDigests: Set<String> = []
    var work: ActiveWorkOrder?
    /// The orders (signed instructions) that were rejected or have failed since the agent's last report.
    var failures: [RemoteSiteReport.WorkOrderFailure]?
    /// The findings of `evenkeel doctor` for the next report. Nil unless the agent was asked to run that command.
    var findings: [String]?
    /// The orders (instructions for the agent) that cannot be executed yet, because they have too few signatures.
    var unsigned: [RemoteSiteReport.WorkOrderFailure]?
    /// The reason why the agent could not fetch its orders (signed instructions) at the last poll.
    var fetchError: String?
    /// True if the agent's next report must include a snapshot of the cluster, for example because a run could not
    /// start.
    var needsSnapshot: Bool?
    /// The last halted run for which the agent has tried to take a cluster snapshot.
    var lastSnapshotRun: RunIDAndStartCount?
    /// In the sequence in which they arrived.
    var stagedOrders: [StagedOrderRecord] = []
    /// No staged order with this serial number, or a lower one, may start any more.
    var cancelledSerial = 0
    /// The serial number of the last `pause`, until a `resume` follows.
    var pausedSerial: Int?
    /// `pause` or `abort`, by the digest of the staged order that such an order has named.
    var stopsByOrder: [String: WorkOrder.Action] = [:]
    /// The digests of the last accepted orders, for the desk.
    var acceptedOrders: [String] = []
    var facts: SiteFacts?
    /// What `facts` and the monthly reports were last computed for.
    var factsOccasion: String?
    var monthsOccasion: String?
    /// The times of incidents with a new note. Their months are sent again.
    var notedIncidents: [Instant]?

    private static let maxAcceptedOrders = 20

    static func read(from file: String) throws -> PersistedAgentState {
        guard let data = FileManager.default.contents(atPath: file) else {
            var record = PersistedAgentState()
            record.isNew = true
            return record
        }
        do {
            let json = try VersionedJSON.upgraded(data, to: PersistedAgentState().version, by: upgrade)
            return try JSONDecoder().decode(WithStoredMessages<PersistedAgentState>.self, from: json).value
        } catch {
            DebugLog.dropped(error)
            throw UserError(
                """
                \(file) is corrupt, so the agent cannot tell which orders it has already executed: restore the file \
                from a backup
                """
            )
        }
    }

    /// Version 1 has only the serial number and the digest of the last order.
    private static func upgrade(_ state: inout VersionedJSON.Object) {
        let (serial, taken) = (state["serial"] ?? 0, [state["taken"]].compactMap(\.self))
        state.addMissing(["lastStart": serial, "cancelledSerial": serial, "stops": taken, "acceptedOrders": taken])
        state.addMissing(["staged": [Any](), "stopsByOrder": VersionedJSON.Object()])
    }

    func write(to file: String) throws {
        try AtomicFile.write(try JSONEncoder().encode(WithStoredMessages(self)), to: file)
    }

    mutating func addFailure(_ name: String, _ reason: LocalizableMessage) {
        failures = (failures ?? []) + [RemoteSiteReport.WorkOrderFailure(order: name, reason: reason)]
    }

    private enum CodingKeys: String, CodingKey {
        case version, isNew, serial
        case lastOrderDigest = "taken"
        case lastStartSerial = "lastStart"
        case stopOrderDigests = "stops"
        case revocation
        case reportNumber = "report"
        case lastReportDigests = "reported"
        case cluster, maintenanceFailure
        case latestSeenTime = "latest"
        case rejectedDigests = "refused"
        case work
        case failures = "refusals"
        case findings, unsigned
        case fetchError = "deafness"
        case needsSnapshot = "needsPicture"
        case lastSnapshotRun = "pictured"
        case stagedOrders = "staged"
        case cancelledSerial, pausedSerial, stopsByOrder, acceptedOrders, facts, factsOccasion, monthsOccasion,
            notedIncidents
    }
}

extension PersistedAgentState {
    /// True if `order` has the last accepted serial number, but different content. That happens when two people write
    /// an instruction at the same time.
    func hasSerialConflict(_ order: WorkOrder, _ text: SignedDocument) -> Bool {
        guard let lastOrderDigest, order.serial == serial else { return false }
        return lastOrderDigest != text.digest
    }

    /// True if the agent must still execute this `pause`, `abort` or `revoke` instruction. An old instruction never
    /// stops newer work.
    ///
    /// - Parameter standing: the serial number of the active recurring maintenance, if any.
    func isPending(stop order: WorkOrder, _ text: SignedDocument, standing: Int?) -> Bool {
        if stopOrderDigests.contains(text.digest) { return false }
        if order.serial > serial { return true }
        return (order.action == .revoke ? standing : lastStartSerial).map { order.serial >= $0 } ?? false
    }

    /// Records that the agent has accepted this order (signed instruction), so that the same order is not executed
    /// again.
    mutating func markAccepted(_ order: WorkOrder, _ text: SignedDocument) {
        if order.serial > serial { (serial, lastOrderDigest) = (order.serial, text.digest) }
        if order.action.startsWork { lastStartSerial = order.serial }
        if order.action.isStopOrder { stopOrderDigests.insert(text.digest) }
        acceptedOrders = Array((acceptedOrders + [text.digest]).suffix(Self.maxAcceptedOrders))
        switch (order.action, order.recipient?.targetOrder) {
        case (.abort, nil): cancelledSerial = max(cancelledSerial, order.serial)
        case (.pause, nil): pausedSerial = max(pausedSerial ?? 0, order.serial)
        case (.abort, let target?), (.pause, let target?):
            if stopsByOrder[target] != .abort { stopsByOrder[target] = order.action }
        case (.resume, let target):
            pausedSerial = nil
            stopsByOrder = stopsByOrder.filter { $0.value == .abort || $0.key != target ?? $0.key }
        default: break
        }
    }
}

/// The ID of the last run, and the number of processes that have worked on it. A changed number means that the run was
/// resumed.
struct RunIDAndStartCount: Codable, Equatable {
    var run: String
    var sessionCount: Int

    private enum CodingKeys: String, CodingKey {
        case run
        case sessionCount = "hands"
    }
}
