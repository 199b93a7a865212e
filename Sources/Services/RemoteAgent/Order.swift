package import ClusterModel
import Foundation

/// What a site is to do, written where nobody can reach that site from.
package struct Order: Hashable, Sendable, Codable {
    package enum Action: String, Hashable, Sendable, Codable, CaseIterable {
        /// Carries the plan out.
        case run
        case pause, resume, abort
        /// Looks at the cluster's health and reports it.
        case check
        /// Replaces the agent's program by the one that comes with the order.
        case renew
        /// Does a maintenance in each window, until another order says otherwise.
        case maintain
        /// Ends what the last order to `maintain` has begun.
        case revoke

        /// Such an order starts nothing, so it is followed also when it comes late.
        package var isStopOrder: Bool { stopsRun || self == .revoke }

        var stopsRun: Bool { self == .pause || self == .abort }

        /// An earlier order to pause or abort cannot have meant the work of such an order.
        var startsWork: Bool { [.run, .resume, .maintain].contains(self) }
    }

    package var apiVersion = "evenkeel/v1"
    package var kind = "Order"
    /// Rises from order to order: a site never takes one again.
    package var serial: Int
    package var action: Action
    /// What tells the cluster from all others; see `identity` in a site's reports.
    package var cluster: String
    /// A site takes the order only between these moments. One that only stops has no end.
    package var notBefore: Instant?
    package var notAfter: Instant
    /// The plan file's text, with its playbook in it; only to `run`.
    package var plan: String?
    /// Only to `maintain`.
    package var standing: ScheduledMaintenanceAgentOrder?
    /// Only to `maintain`: when the standing order ends by itself; nil for never.
    package private(set) var until: Instant?
    /// What the plan's playbook brings to the nodes; to `renew`, the new program; nil for nothing.
    package var files: [AgentOrderAttachment]?
    /// Only to `run`: the release of Evenkeel that carries the plan out, where the site may not have it yet.
    package var program: AgentOrderAttachment?
    /// Seconds in which a new program must report.
    package var trialSeconds: Int?
    /// Why, for people.
    package var note: String?

    package init(
        serial: Int,
        action: Action,
        cluster: String,
        notBefore: Instant? = nil,
        notAfter: Instant,
        plan: String? = nil,
        files: [AgentOrderAttachment]? = nil,
        note: String? = nil
    ) {
        (self.serial, self.action, self.cluster) = (serial, action, cluster)
        (self.notBefore, self.notAfter, self.plan, self.note) = (notBefore, notAfter, plan, note)
        self.files = files
    }

    /// Older agents would pass over `until` and never stop. They refuse this version.
    fileprivate static let versionWithEnd = "evenkeel/v2"

    /// Gives a standing order its end.
    package mutating func setExpiry(at moment: Instant) {
        (until, notAfter, apiVersion) = (moment, min(notAfter, moment), Self.versionWithEnd)
    }

    /// How long the order counts, for people.
    package var validityText: String {
        if action.isStopOrder { return "valid until a later order starts work" }
        guard action == .maintain else { return "valid until \(notAfter)" }
        return "valid until \(until.map { "\($0)" } ?? "it is revoked"), if the site takes it before \(notAfter)"
    }
}

/// Why a site does not follow an order, in one line.
package struct AgentOrderRejectedError: Error, Hashable, Sendable, CustomStringConvertible {
    package var description: String
    /// The same order may be good at another time.
    package var isTemporary: Bool

    package init(_ description: String, isTemporary: Bool = false) {
        (self.description, self.isTemporary) = (description, isTemporary)
    }

    /// - Parameter last: that of the last order.
    init(usedSerial last: Int) {
        self.init("its serial number was used already: make the order again with `--serial \(last + 1)`")
    }
}

extension Order {
    /// What a site knows when an order comes.
    package struct ValidationContext: Hashable, Sendable {
        /// Of the last order that was taken; 0 before the first.
        package var lastSerial: Int
        package var cluster: String
        package var now: Instant
        /// The latest moment that this site has ever seen.
        package var latestSeenTime: Instant

        package init(lastSerial: Int, cluster: String, now: Instant, latestSeenTime: Instant) {
            (self.lastSerial, self.cluster, self.now, self.latestSeenTime) = (lastSerial, cluster, now, latestSeenTime)
        }
    }

    package static let defaultTrialSeconds = 600

    /// All files that come with it.
    package var allFiles: [AgentOrderAttachment] { (files ?? []) + [program].compactMap { $0 } }

    /// So far a clock may be set back without being wrong.
    private static let clockTolerance = Duration.seconds(300)

    /// Of an order that only stops, the agent's record judges the serial number; see `AgentRecord.awaits`.
    ///
    /// - Throws: `OrderRefusal`.
    package func validate(_ site: ValidationContext) throws(AgentOrderRejectedError) {
        guard ["evenkeel/v1", Self.versionWithEnd].contains(apiVersion), kind == "Order" else {
            throw AgentOrderRejectedError("is an order of a newer release: renew Evenkeel at the site")
        }
        if serial <= site.lastSerial, !action.isStopOrder {
            throw AgentOrderRejectedError(usedSerial: site.lastSerial)
        }
        if cluster != site.cluster {
            throw AgentOrderRejectedError("is for another cluster (\(cluster), and this is \(site.cluster))")
        }
        if site.now + Self.clockTolerance < site.latestSeenTime, !action.isStopOrder {
            throw AgentOrderRejectedError(
                "the clock here says \(site.now), and it was \(site.latestSeenTime) before: set it right, or start the agent once with "
                    + "--trust-clock if it is right now",
                isTemporary: true
            )
        }
        if site.now >= notAfter, !action.isStopOrder { throw AgentOrderRejectedError("has expired at \(notAfter)") }
        if let notBefore, site.now < notBefore {
            throw AgentOrderRejectedError("is not valid before \(notBefore)", isTemporary: true)
        }
        if action == .run, plan == nil { throw AgentOrderRejectedError("has no plan in it") }
        if action == .renew, files?.count != 1 { throw AgentOrderRejectedError("has no program in it") }
        if let file = allFiles.first(where: { !$0.isValid }) {
            throw AgentOrderRejectedError("names an odd file: \(file.path)")
        }
    }
}
