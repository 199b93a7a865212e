package import ClusterModel
package import Config
import Foundation

/// An instruction (an order) for `evenkeel agent`. The agent runs at a site that accepts no connections from outside.
/// People write and sign the order elsewhere, and the agent fetches it.
package struct WorkOrder: Hashable, Sendable, Codable {
    package enum Action: String, Hashable, Sendable, Codable, CaseIterable {
        /// Executes the plan.
        case run
        case pause, resume, abort
        /// Checks the cluster's health and reports it.
        case check
        /// Replaces the agent's executable with the one in the order.
        case renew
        /// Sets up maintenance that repeats in every maintenance window, until a later instruction replaces or revokes
        /// it.
        case maintain
        /// Ends the recurring maintenance that a `maintain` order has set up.
        case revoke
        /// Adds a note to an incident.
        case note
        /// Lets a run continue without some nodes. They then count as done.
        case skip
        /// Runs the `undo` scripts of failed nodes.
        case undo

        /// True for pause, abort and revoke. These actions start no work, so the agent executes them even after they
        /// expire.
        package var isStopOrder: Bool { stopsRun || self == .revoke }

        package var stopsRun: Bool { self == .pause || self == .abort }

        package var needsNodes: Bool { self == .skip || self == .undo }

        /// True for the actions that stop, continue or change the work of an earlier order.
        package var hasTarget: Bool { stopsRun || self == .resume || needsNodes }

        /// True if the agent executes a run for this action.
        package var executesRun: Bool { [.run, .resume, .skip].contains(self) }

        /// True if this action starts work. The agent then ignores older instructions to pause or abort.
        package var startsWork: Bool { [.run, .resume, .maintain].contains(self) }
    }

    package var apiVersion: String
    package var kind = "Order"
    /// A number that increases with each instruction. The agent accepts each number only once, except for pause, abort
    /// and revoke.
    package var serial: Int
    package var action: Action { incidentNote == nil ? storedAction : .note }
    /// A signed order cannot be rewritten, and some have a note under the action `check`.
    private var storedAction: Action
    /// The ID of the target cluster, as shown in the `identity` field of the agent's reports.
    package var cluster: String
    /// The earliest time at which the agent accepts this instruction.
    package var notBefore: Instant?
    package var notAfter: Instant
    /// The text of the plan file, including its playbook. Set only if the action is `run`.
    package var plan: String?
    /// The recurring maintenances to set up. Set only if the action is `maintain`.
    package var standing: RecurringWorkOrder?
    /// When the recurring maintenance of a `maintain` order ends. Nil if it never ends, and for other actions.
    package private(set) var until: Instant?
    /// The attached files: the playbook's uploads for the action `run`, or the agent's new executable for `renew`.
    package var files: [WorkOrderAttachment]?
    /// The Evenkeel executable that must execute the plan. It is attached because the agent might have another version.
    package var program: WorkOrderAttachment?
    /// How many seconds the new executable has to send its first report after a self-update. If it is late, the agent
    /// keeps the old executable.
    package var trialSeconds: Int?
    /// A free-text explanation for people.
    package var note: String?
    /// The sites of the order. Nil in an order that names only its cluster. With several sites, `serial` and `cluster`
    /// count only after `resolved(at:cluster:)`.
    package internal(set) var sites: [OrderRecipient]?
    /// Takes the place of `sites` in the signed text of an order for several sites.
    var sealedSites: SealedRecipients?
    /// True if the order was made for a group of sites. It stays true in the part that one site sees.
    package var isForGroup: Bool?
    /// The number of stages, where `sites` does not show all of them.
    var stages: Int?
    /// By the desk's clock. Nil in an order that names only its cluster.
    package var madeAt: Instant?
    /// Takes the place of `plan` in an order with stages.
    package var staged: StagedWork?
    /// The nodes of `skip` and `undo`.
    package var nodes: [String]?
    package private(set) var incidentNote: IncidentNoteSettings?

    private enum CodingKeys: String, CodingKey {
        case apiVersion, kind, serial
        case storedAction = "action"
        case cluster, notBefore, notAfter, plan, standing, until, files, program, trialSeconds, note
        case sites, sealedSites, isForGroup, stages, madeAt, staged, nodes, incidentNote
    }

    package init(
        serial: Int,
        action: Action,
        cluster: String,
        notBefore: Instant? = nil,
        notAfter: Instant,
        plan: String? = nil,
        files: [WorkOrderAttachment]? = nil,
        note: String? = nil
    ) {
        (self.serial, storedAction, self.cluster) = (serial, action, cluster)
        (self.notBefore, self.notAfter, self.plan, self.note) = (notBefore, notAfter, plan, note)
        (self.files, apiVersion) = (files, action == .renew ? Self.versions[0] : Self.versions[3])
    }

    /// A new order has the last one. Only `renew` has the first, because a closed site gets a new agent by no other way.
    private static let versions = ["evenkeel/v1", "evenkeel/v2", "evenkeel/v3", "evenkeel/v4"]

    package mutating func attach(_ note: IncidentNoteSettings) { (incidentNote, storedAction) = (note, .note) }

    /// An agent that cannot read the sealed sites of a `renew` for several sites must say so.
    mutating func requireLatestVersion() { apiVersion = Self.versions[3] }

    /// Sets the end time of the recurring maintenance that this `maintain` order requests.
    package mutating func setExpiry(at moment: Instant) {
        (until, notAfter) = (moment, min(notAfter, moment))
    }

    /// Describes how long the order is valid.
    package var validityText: String {
        if action.isStopOrder { return "valid until a later order starts" }
        guard action == .maintain else { return "valid until \(notAfter)" }
        return """
            valid until \(until.map { "\($0)" } ?? "it is revoked"), provided that the site accepts the order before \
            \(notAfter)
            """
    }
}

/// The reason why the agent rejects an order (a signed instruction), in one line.
package struct WorkOrderRejectedError: Error, Hashable, Sendable, CustomStringConvertible {
    package var message: LocalizableMessage
    package var description: String { "\(message)" }
    /// True if the agent might accept the same instruction later.
    package var isTemporary: Bool

    package init(_ message: LocalizableMessage, isTemporary: Bool = false) {
        (self.message, self.isTemporary) = (message, isTemporary)
    }

    /// Creates the error for an order whose serial number was already used.
    ///
    /// - Parameter last: the serial number of the last accepted order.
    package init(usedSerial last: Int) {
        self.init("the order's serial number was already used; recreate the order with `--serial \(last + 1)`")
    }
}

extension WorkOrder {
    /// The facts about the agent and its cluster that are needed to validate an order (a signed instruction).
    package struct ValidationContext: Hashable, Sendable {
        /// The serial number of the last accepted order. 0 before the first.
        package var lastSerial: Int
        package var cluster: String
        package var now: Instant
        /// The latest clock time that the agent has seen. Used to detect a clock that was set back.
        package var latestSeenTime: Instant

        package init(lastSerial: Int, cluster: String, now: Instant, latestSeenTime: Instant) {
            (self.lastSerial, self.cluster, self.now, self.latestSeenTime) = (lastSerial, cluster, now, latestSeenTime)
        }
    }

    package static let defaultTrialSeconds = 600

    /// The executable that replaces the agent's own.
    package var newProgram: WorkOrderAttachment? { action == .renew ? files?.first : program }

    /// All files that come with the order.
    package var allFiles: [WorkOrderAttachment] { (files ?? []) + [program].compactMap { $0 } }

    /// How far the agent's clock may go backwards before the agent treats the clock as wrong.
    package static let clockTolerance = Duration.seconds(300)

    /// Nil unless the clock was set back.
    package static func clockProblem(now: Instant, latestSeen: Instant) -> LocalizableMessage? {
        guard now + clockTolerance < latestSeen else { return nil }
        return
            "the local clock (\(now)) is behind the latest time that the agent has seen (\(latestSeen)); correct the "
            + "clock or, if it is already correct, start the agent once with --trust-clock"
    }

    /// Checks that the agent may accept this instruction. For pause, abort and revoke, `PersistedAgentState.isPending`
    /// checks the serial number instead.
    package func validate(_ context: ValidationContext) throws(WorkOrderRejectedError) {
        guard Self.versions.contains(apiVersion), kind == "Order" else {
            throw WorkOrderRejectedError("the order requires a newer Evenkeel release; upgrade Evenkeel at the site")
        }
        // Other orders may pass a staged order while it waits. `StagedOrderRecord` keeps it from running twice.
        if serial <= context.lastSerial, staged == nil, !action.isStopOrder {
            throw WorkOrderRejectedError(usedSerial: context.lastSerial)
        }
        if cluster != context.cluster {
            throw WorkOrderRejectedError("the order is for cluster \(cluster), but this cluster is \(context.cluster)")
        }
        if let problem = Self.clockProblem(now: context.now, latestSeen: context.latestSeenTime), !action.isStopOrder {
            throw WorkOrderRejectedError(problem, isTemporary: true)
        }
        if context.now >= notAfter, !action.isStopOrder {
            throw WorkOrderRejectedError("the order expired at \(notAfter)")
        }
        if let notBefore, staged == nil, context.now < notBefore {
            throw WorkOrderRejectedError("the order is not valid until \(notBefore)", isTemporary: true)
        }
        try validateContent()
    }

    /// Checks what every site requires.
    package func validateContent() throws(WorkOrderRejectedError) {
        if action == .run, plan == nil, staged == nil { throw WorkOrderRejectedError("the order contains no plan") }
        if staged != nil && (action != .run || plan != nil || sites == nil) || action.needsNodes && nodes?.first == nil
        {
            throw WorkOrderRejectedError("the order is incomplete or malformed")
        }
        if action == .renew, files?.count != 1 { throw WorkOrderRejectedError("the order contains no binary") }
        if let file = allFiles.first(where: { !$0.isValid }) {
            throw WorkOrderRejectedError("the order lists an invalid file (\(file.path))")
        }
    }
}
