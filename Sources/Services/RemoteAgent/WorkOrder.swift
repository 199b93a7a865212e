package import ClusterModel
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
        /// Sets up recurring maintenance. The agent performs the maintenance in each maintenance window, until a later
        /// order replaces or revokes this order. Such an order is also called a standing order.
        case maintain
        /// Ends the recurring maintenance that a `maintain` order has set up.
        case revoke

        /// True for an order (signed instruction) to pause, abort or revoke. Such an order starts no work, so the agent
        /// executes it even after its expiry time.
        package var isStopOrder: Bool { stopsRun || self == .revoke }

        var stopsRun: Bool { self == .pause || self == .abort }

        /// True if this order (signed instruction) starts work. A pause or abort order that was issued earlier does not
        /// stop that work.
        var startsWork: Bool { [.run, .resume, .maintain].contains(self) }
    }

    package var apiVersion = "evenkeel/v1"
    package var kind = "Order"
    /// The serial number of this order (signed instruction), which increases with each order. An agent never accepts
    /// the same number twice, except for pause, abort and revoke orders.
    package var serial: Int
    package var action: Action
    /// The ID of the target cluster of this order (signed instruction). The reports of the cluster's agent show this ID
    /// in their field `identity`.
    package var cluster: String
    /// The agent accepts this order (signed instruction) only between `notBefore` and `notAfter`. Pause, abort and
    /// revoke orders do not expire.
    package var notBefore: Instant?
    package var notAfter: Instant
    /// The text of the plan file, including its playbook. Set only if the action is `run`.
    package var plan: String?
    /// The recurring maintenances to set up. Set only if the action is `maintain`.
    package var standing: RecurringWorkOrder?
    /// When the recurring maintenance of a `maintain` order ends. Nil if it never ends, and for other actions.
    package private(set) var until: Instant?
    /// The files that come with the order. For the action `run`, these are the files that the playbook uploads. For
    /// `renew` (a self-update of the agent), this is the new executable. Nil if there are none.
    package var files: [WorkOrderAttachment]?
    /// The Evenkeel executable that must execute the plan. The order includes this file, because the agent may have
    /// another Evenkeel version. Set only if the action is `run`.
    package var program: WorkOrderAttachment?
    /// For a self-update of the agent: the time limit, in seconds, for the new executable to send its first report. If
    /// no report is sent in time, the agent keeps the old executable.
    package var trialSeconds: Int?
    /// A free-text explanation for people.
    package var note: String?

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
        (self.serial, self.action, self.cluster) = (serial, action, cluster)
        (self.notBefore, self.notAfter, self.plan, self.note) = (notBefore, notAfter, plan, note)
        self.files = files
    }

    /// The `apiVersion` of orders (signed instructions) that set an end time for recurring maintenance, in the field
    /// `until`. Older agents do not know that field, and would repeat the maintenance forever. The new `apiVersion`
    /// makes them reject the order.
    fileprivate static let versionWithEnd = "evenkeel/v2"

    /// Sets the end time of the recurring maintenance that this `maintain` order requests.
    package mutating func setExpiry(at moment: Instant) {
        (until, notAfter, apiVersion) = (moment, min(notAfter, moment), Self.versionWithEnd)
    }

    /// Describes how long the order is valid.
    package var validityText: String {
        if action.isStopOrder { return "valid until a later order starts work" }
        guard action == .maintain else { return "valid until \(notAfter)" }
        return "valid until \(until.map { "\($0)" } ?? "it is revoked"), if the site takes it before \(notAfter)"
    }
}

/// The reason why the agent rejects an order (a signed instruction), in one line.
package struct WorkOrderRejectedError: Error, Hashable, Sendable, CustomStringConvertible {
    package var description: String
    /// True if the reason for the rejection may go away, so that the agent may accept the same order (signed
    /// instruction) later.
    package var isTemporary: Bool

    package init(_ description: String, isTemporary: Bool = false) {
        (self.description, self.isTemporary) = (description, isTemporary)
    }

    /// Creates the error for an order whose serial number was already used.
    ///
    /// - Parameter last: the serial number of the last accepted order.
    init(usedSerial last: Int) {
        self.init("its serial number was used already: make the order again with `--serial \(last + 1)`")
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

    /// All files that come with the order.
    package var allFiles: [WorkOrderAttachment] { (files ?? []) + [program].compactMap { $0 } }

    /// How far the agent's clock may go backwards. The agent remembers the latest time that it has seen. If the clock
    /// is behind that time by more than this tolerance, the agent treats the clock as wrong.
    private static let clockTolerance = Duration.seconds(300)

    /// Checks that the agent may accept this order (signed instruction). For pause, abort and revoke orders, the serial
    /// number is not checked here: `PersistedAgentState.isPending` does that.
    ///
    /// - Throws: `WorkOrderRejectedError`.
    package func validate(_ context: ValidationContext) throws(WorkOrderRejectedError) {
        guard ["evenkeel/v1", Self.versionWithEnd].contains(apiVersion), kind == "Order" else {
            throw WorkOrderRejectedError("is an order of a newer release: renew Evenkeel at the site")
        }
        if serial <= context.lastSerial, !action.isStopOrder {
            throw WorkOrderRejectedError(usedSerial: context.lastSerial)
        }
        if cluster != context.cluster {
            throw WorkOrderRejectedError("is for another cluster (\(cluster), and this is \(context.cluster))")
        }
        if context.now + Self.clockTolerance < context.latestSeenTime, !action.isStopOrder {
            throw WorkOrderRejectedError(
                "the clock here says \(context.now), and it was \(context.latestSeenTime) before: set it right, or start the agent once with "
                    + "--trust-clock if it is right now",
                isTemporary: true
            )
        }
        if context.now >= notAfter, !action.isStopOrder { throw WorkOrderRejectedError("has expired at \(notAfter)") }
        if let notBefore, context.now < notBefore {
            throw WorkOrderRejectedError("is not valid before \(notBefore)", isTemporary: true)
        }
        if action == .run, plan == nil { throw WorkOrderRejectedError("has no plan in it") }
        if action == .renew, files?.count != 1 { throw WorkOrderRejectedError("has no program in it") }
        if let file = allFiles.first(where: { !$0.isValid }) {
            throw WorkOrderRejectedError("names an odd file: \(file.path)")
        }
    }
}
