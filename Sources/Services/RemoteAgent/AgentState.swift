import ClusterModel
import Foundation
import Support

/// What an agent must not forget, kept before it acts.
///
/// Another release may read it after the agent was renewed: new values are optional, and none changes its meaning.
struct AgentState: Codable {
    /// An order that was taken and has not come to its end.
    struct OrderInProgress: Codable {
        /// The name of its file.
        var name: String
        var order: Order
        /// How the last run stood before.
        var runBefore: LastRunIDAndSessionCount?
        /// Only older releases set it: the agent had to end, and the run came to its halt for that alone.
        var isInterrupted: Bool?

        private enum CodingKeys: String, CodingKey {
            case name, order
            case runBefore = "before"
            case isInterrupted
        }
    }

    /// No orders were fetched yet.
    var isNew: Bool?
    /// Of the last order that was taken.
    var serial = 0
    /// The digest of what was signed in it.
    var lastOrderDigest: String?
    /// The serial number of the last order that has started work.
    var lastStartSerial: Int?
    /// The digests of what was signed in the orders that only stop, and that were taken.
    var stopOrderDigests: Set<String>?
    /// The last standing order that was revoked, until another one is taken.
    var revocation: SiteReport.Revocation?
    /// Of the last report.
    var reportNumber = 0
    /// What the last report had in it.
    var lastReportDigests: LastAgentReportHashes?
    /// The cluster as it was at the last look.
    var cluster: AgentClusterInfo?
    /// Why the standing maintenance could not do all that was due at the last look.
    var maintenanceFailure: String?
    /// The latest moment that was ever seen here.
    var latestSeenTime = Instant(milliseconds: 0)
    /// Digests of orders that were refused.
    var rejectedDigests: Set<String> = []
    var work: OrderInProgress?
    /// What was refused or has failed since the last report.
    var failures: [SiteReport.OrderFailure]?
    /// The cluster's findings, where an order asked for them since the last report.
    var findings: [String]?
    /// Orders that more people must sign.
    var unsigned: [SiteReport.OrderFailure]?
    /// Why no orders could be fetched at the last look.
    var fetchError: String?
    /// A run could not even begin: a new plan needs the cluster as it is now.
    var needsSnapshot: Bool?
    /// The stopped run that the last snapshot was for, also where it could not be taken.
    var lastSnapshotRun: LastRunIDAndSessionCount?

    static func read(from file: String) throws -> AgentState {
        guard let data = FileManager.default.contents(atPath: file) else {
            var record = AgentState()
            (record.isNew, record.lastStartSerial, record.stopOrderDigests) = (true, 0, [])
            return record
        }
        do {
            var record = try JSONDecoder().decode(AgentState.self, from: data)
            // An older release has kept only its last order.
            record.lastStartSerial = record.lastStartSerial ?? record.serial
            record.stopOrderDigests = record.stopOrderDigests ?? Set([record.lastOrderDigest].compactMap(\.self))
            return record
        } catch {
            DebugLog.dropped(error)
            throw UserError(
                "\(file): is damaged: without it an old order could be taken again; restore it from a backup"
            )
        }
    }

    func write(to file: String) throws {
        try AtomicFile.write(try JSONEncoder().encode(self), to: file)
    }

    mutating func addFailure(_ name: String, _ reason: String) {
        failures = (failures ?? []) + [SiteReport.OrderFailure(order: name, reason: reason)]
    }

    private enum CodingKeys: String, CodingKey {
        case isNew, serial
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
    }
}

extension AgentState {
    /// Whether the last order had this one's serial number, and was another: two people may have made them at once.
    func hasSerialConflict(_ order: Order, _ text: SignedDocument) -> Bool {
        guard let lastOrderDigest, order.serial == serial else { return false }
        return lastOrderDigest != text.digest
    }

    /// Whether an order that only stops is still to be followed. Each is followed once, also if its serial number was used,
    /// but never against the work of a newer order.
    ///
    /// - Parameter standing: the serial number of the standing order; nil for none.
    func isPending(stop order: Order, _ text: SignedDocument, standing: Int?) -> Bool {
        if stopOrderDigests?.contains(text.digest) == true { return false }
        if order.serial > serial { return true }
        return (order.action == .revoke ? standing : lastStartSerial).map { order.serial >= $0 } ?? false
    }

    /// Marks the order as used, so that it cannot be replayed.
    mutating func markAccepted(_ order: Order, _ text: SignedDocument) {
        if order.serial > serial { (serial, lastOrderDigest) = (order.serial, text.digest) }
        if order.action.startsWork { lastStartSerial = order.serial }
        if order.action.isStopOrder { stopOrderDigests?.insert(text.digest) }
    }
}

/// The last run, and how many processes have worked on it. Another number says that it was resumed since.
struct LastRunIDAndSessionCount: Codable, Equatable {
    var run: String
    var sessionCount: Int

    private enum CodingKeys: String, CodingKey {
        case run
        case sessionCount = "hands"
    }
}
