package import ClusterModel

/// What a site tells those who may not enter it.
package struct SiteReport: Hashable, Sendable, Codable {
    package struct OrderFailure: Hashable, Sendable, Codable {
        package var order: String
        package var reason: String

        package init(order: String, reason: String) { (self.order, self.reason) = (order, reason) }
    }

    /// How the last run stands, as `evenkeel status --output json` has it.
    package struct Run: Hashable, Sendable, Codable {
        package var run: String
        package var state: String
        package var reason: String?
        package var nodesDone: Int
        package var nodesTotal: Int
        /// Nodes that it has cordoned and not given back; nil in reports of older releases.
        package var nodesCordoned: Int?
        /// Why no process is at work on it: `window`, `service`, `crash`, `person` or `failure`.
        package var stoppedBy: String?
        /// The entry of the standing order that has started it.
        package var maintenance: String?

        package init(run: String, state: String, reason: String?, nodesDone: Int, nodesTotal: Int) {
            (self.run, self.state, self.reason) = (run, state, reason)
            (self.nodesDone, self.nodesTotal) = (nodesDone, nodesTotal)
        }
    }

    package struct Revocation: Hashable, Sendable, Codable {
        /// The serial numbers of the standing order, and of the order that has revoked it.
        package var standingOrderSerial: Int
        package var revokeOrderSerial: Int

        private enum CodingKeys: String, CodingKey {
            case standingOrderSerial = "standing"
            case revokeOrderSerial = "by"
        }
    }

    /// What the users of the workloads have had over the last thirty days.
    package struct AvailabilitySummary: Hashable, Sendable, Codable {
        package var at: Instant
        /// Of all workloads together, 0 to 1; nil where nobody has looked.
        package var availability: Double?
        package var objectives: [ObjectiveResult]
        /// How much of the time somebody looked, 0 to 1; nil in reports of older releases.
        package var coverage: Double?

        package init(at: Instant, availability: Double?, objectives: [ObjectiveResult]) {
            (self.at, self.availability, self.objectives) = (at, availability, objectives)
        }
    }

    /// One promise of the site's settings; names of workloads stay at the site.
    package struct ObjectiveResult: Hashable, Sendable, Codable {
        package var target: Double
        package var availability: Double?
        /// Nil where nothing was observed.
        package var isMet: Bool?

        package init(target: Double, availability: Double?, isMet: Bool?) {
            (self.target, self.availability, self.isMet) = (target, availability, isMet)
        }

        private enum CodingKeys: String, CodingKey {
            case target, availability
            case isMet = "kept"
        }
    }

    package var apiVersion = "evenkeel/v1"
    package var kind = "SiteReport"
    package var site: String
    /// A report replaces the one with the same number. A gap is a report that was lost.
    package var number: Int
    package var at: Instant
    package var release: String
    package var clusterName: String
    /// What orders name as `cluster`.
    package var identity: String
    /// Of the last order that was taken.
    package var serial: Int
    /// Of the order by which the site maintains itself; nil for none.
    package var standingOrderSerial: Int?
    /// When that order ends, or has ended; nil for never.
    package var standingOrderExpiry: Instant?
    /// The last standing order was revoked.
    package var revocation: Revocation?
    /// Nil where the site has never maintained itself.
    package var maintenance: MaintenanceStatusReport?
    /// When the agent's client certificate ends; nil where it has none.
    package var certificateExpiry: Instant?
    /// Why the agent cannot reach its cluster at the moment.
    package var clusterError: String?
    package var run: Run?
    package var availability: AvailabilitySummary?
    /// What was refused or has failed since the report before.
    package var failures: [OrderFailure] = []
    /// What is good to know, and needs nobody.
    package var notes: [String]?
    /// Orders that more people must sign.
    package var unsigned: [OrderFailure]?
    /// Why the site gets no orders at the moment.
    package var fetchError: String?
    /// The cluster's health, without names: how often each check has found something.
    package var findings: [String]?

    package init(
        site: String,
        number: Int,
        at: Instant,
        release: String,
        clusterName: String,
        identity: String,
        serial: Int
    ) {
        (self.site, self.number, self.at, self.release) = (site, number, at, release)
        (self.clusterName, self.identity, self.serial) = (clusterName, identity, serial)
    }

    private enum CodingKeys: String, CodingKey {
        case apiVersion, kind, site, number, at, release, clusterName, identity, serial
        case standingOrderSerial = "standing"
        case standingOrderExpiry = "standingUntil"
        case revocation, maintenance
        case certificateExpiry = "certificateEnds"
        case clusterError = "clusterTrouble"
        case run
        case availability = "service"
        case failures = "refusals"
        case notes, unsigned
        case fetchError = "deafness"
        case findings
    }
}
