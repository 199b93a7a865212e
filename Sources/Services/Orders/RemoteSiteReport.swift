package import ClusterModel
package import Rollout

/// The status report of `evenkeel agent`. The agent sends the report out of a site that accepts no connections from
/// outside.
package struct RemoteSiteReport: Hashable, Sendable, Codable {
    package struct WorkOrderFailure: Hashable, Sendable, Codable {
        package var order: String
        package var reason: LocalizableMessage

        package init(order: String, reason: LocalizableMessage) { (self.order, self.reason) = (order, reason) }
    }

    /// The status of the last run, as in `evenkeel status --output json`.
    package struct Run: Hashable, Sendable, Codable {
        package var run: String
        package var state: RunState
        package var reason: LocalizableMessage?
        package var nodesDone: Int
        package var nodesTotal: Int
        /// The number of nodes that the run has cordoned and not yet uncordoned.
        package var nodesCordoned = 0
        package var stoppedBy: RunStopCause?
        /// The name of the scheduled maintenance that started the run.
        package var maintenance: String?
        /// The first few nodes and tasks that have failed. Nil unless the run has stopped before its end.
        package var failedNodes: [FailedNode]?

        package init(run: String, state: RunState, reason: LocalizableMessage?, nodesDone: Int, nodesTotal: Int) {
            (self.run, self.state, self.reason) = (run, state, reason)
            (self.nodesDone, self.nodesTotal) = (nodesDone, nodesTotal)
        }
    }

    package struct FailedNode: Hashable, Sendable, Codable {
        package var name: String
        /// True if every step that has begun on it has an `undo`.
        package var canBeUndone = false
        /// The whole reason, such as what the node has lost. Only with `orders.sendLogs`.
        package var failure: LocalizableMessage?
        /// The last lines of `evenkeel logs`. Only with `orders.sendLogs`.
        package var log: [String]?

        package init(name: String) { self.name = name }
    }

    package struct WorkOrderRevocation: Hashable, Sendable, Codable {
        package var standingOrderSerial: Int
        package var revokeOrderSerial: Int

        package init(standingOrderSerial: Int, revokeOrderSerial: Int) {
            self.standingOrderSerial = standingOrderSerial
            self.revokeOrderSerial = revokeOrderSerial
        }

        private enum CodingKeys: String, CodingKey {
            case standingOrderSerial = "standing"
            case revokeOrderSerial = "by"
        }
    }

    /// The availability of the workloads over the last 30 days.
    package struct AvailabilitySummary: Hashable, Sendable, Codable {
        package var at: Instant
        /// The share of the observed time in which nothing was down. Nil if too little was observed.
        package var availability: Double?
        package var objectives: [SLOResult]
        /// The share of the period that was observed.
        package var coverage: Double?

        package init(at: Instant, availability: Double?, objectives: [SLOResult]) {
            (self.at, self.availability, self.objectives) = (at, availability, objectives)
        }
    }

    /// The result of one availability objective (SLO). Workload names are left out, so that they are not sent outside.
    package struct SLOResult: Hashable, Sendable, Codable {
        package var target: Double
        package var availability: Double?
        /// Whether the availability objective is met. Nil if there are no measurements.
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
    private var version = 2
    package var site: String
    /// The report's sequence number. A report replaces an earlier one with the same number. A gap in the numbers means
    /// a lost report.
    package var number: Int
    package var at: Instant
    package var release: String
    package var clusterName: String
    /// The ID of the cluster. An order (a signed instruction for the agent) must have this ID in its `cluster` field.
    package var identity: String
    /// The serial number of the last order (a signed instruction) that the agent has accepted.
    package var serial: Int
    /// The serial number of the active order (a signed instruction) for recurring maintenance. Nil if there is none.
    package var standingOrderSerial: Int?
    /// When the instruction for recurring maintenance expires, or has expired. Nil if it never expires.
    package var standingOrderExpiry: Instant?
    /// Describes the cancellation of the recurring maintenance by a signed `revoke` instruction. Nil if the last
    /// recurring maintenance was not revoked.
    package var revocation: WorkOrderRevocation?
    /// The status of the scheduled maintenances. Nil if the agent has never run a scheduled maintenance.
    package var maintenance: AgentScheduledMaintenanceStatus?
    /// When the agent's client certificate expires. Nil if it has none.
    package var certificateExpiry: Instant?
    /// The reason why the agent cannot reach its cluster now.
    package var clusterError: String?
    package var run: Run?
    package var availability: AvailabilitySummary?
    /// The orders (signed instructions for the agent) that were rejected or have failed since the previous report.
    package var failures: [WorkOrderFailure] = []
    /// Informational messages of the agent. The reader of the report need not act on them.
    package var notes: [LocalizableMessage]?
    /// The orders (instructions for the agent) that need more signatures before the agent executes them.
    package var unsigned: [WorkOrderFailure]?
    /// The reason why the agent cannot fetch its orders (signed instructions) now.
    package var fetchError: String?
    /// The number of findings for each check of `evenkeel doctor`. The names of the affected objects are left out.
    package var findings: [String]?
    package var limits: SiteLimits?
    /// The site's `orders.silentAfter`.
    package var silentAfterSeconds: Int?
    package var facts: SiteFacts?
    /// The oldest first.
    package var stagedOrders: [StagedOrderProgress]?

    /// Nil if the agent must be renewed before it gets any other order.
    package var rules: SiteOrderRules?
    /// Nil if the site allows maintenance at any time.
    package var nextWindow: SiteWindow?
    /// The digests of the last orders that the agent has accepted.
    package var acceptedOrders: [String] = []

    /// False if a share is not between 0 and 1, which only a damaged file can have.
    package var hasValidShares: Bool {
        let recent = (availability?.objectives ?? []).flatMap { [$0.target, $0.availability] }
        let monthly = (facts?.objectives ?? []).flatMap { [$0.target, $0.availability] }
        // A sum of measured times can be a little too large.
        return (recent + monthly + [availability?.availability, availability?.coverage]).allSatisfy {
            abs($0 ?? 0) < 2
        }
    }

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
        case apiVersion, kind, version, site, number, at, release, clusterName, identity, serial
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
        case findings, limits, silentAfterSeconds, facts, stagedOrders, rules, acceptedOrders, nextWindow
    }
}
