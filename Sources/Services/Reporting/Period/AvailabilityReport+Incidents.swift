package import Availability

extension AvailabilityReport {
    /// Outages that overlap or touch. All times and figures are limited to the report's period.
    package struct Incident: Hashable, Sendable, Codable {
        /// The time at which the incident began, in UTC, as `20261012-031405`. `evenkeel history note` takes it.
        package var id: String
        package var from: String
        package var to: String
        /// The time in which at least one of the outages was observed.
        package var seconds: Double
        /// The part of `seconds` in which all that was down was planned.
        package var secondsPlanned: Double
        /// The part of `seconds` in which all that was down is excluded by notes.
        package var secondsExcluded: Double
        /// True if all of the incident was planned.
        package var planned: Bool
        /// True if notes exclude all of the incident.
        package var excluded: Bool
        /// True if the end of every outage was observed.
        package var over: Bool
        /// What was down, as `NAMESPACE/NAME`, in the order of the outages. In a report on one node, that node.
        package var affected: [String]
        /// The different reasons of the outages, the earliest first. It has `unknown` only if no reason is known.
        package var reasons: [OutageReason]
        /// The different notes on the outages.
        package var notes: [Note]
        /// The outages, the earliest first.
        package var outages: [IncidentOutage]
        /// The downtime of each name in `affected`. Objectives add up these times.
        package var downtimes: [IncidentDowntime]
    }

    package struct IncidentDowntime: Hashable, Sendable, Codable {
        package var affected: String
        package var seconds: Double
        /// The part of `seconds` that is planned, and not excluded.
        package var secondsPlanned: Double
        package var secondsExcluded: Double
    }

    package struct IncidentOutage: Hashable, Sendable, Codable {
        /// The workload as `NAMESPACE/NAME`, or the node.
        package var affected: String
        /// What shows when the outage began.
        package var source: OutageStartSource
        /// The name of the probe, if `source` is a probe.
        package var probe: String?
        package var from: String
        package var to: String
        package var seconds: Double
        package var planned: Bool
        package var excluded: Bool
        package var reasons: [OutageReason]
        package var note: Note?
    }

    /// What people wrote about an outage, with all corrections applied.
    package struct Note: Hashable, Sendable, Codable {
        package var cause: String?
        /// What was done about the outage.
        package var action: String?
        package var ticket: String?
        /// True if the contract does not count the outage.
        package var excluded: Bool
        /// The author of the exclusion. Nil if the outage is not excluded.
        package var excludedBy: String?
        /// The author of the last change.
        package var author: String
        /// The time of the last change.
        package var at: String
    }

    /// The headline of a report. A second in which several workloads were down counts once.
    package struct Overall: Hashable, Sendable, Codable {
        package var secondsObserved: Double
        package var secondsUnobserved: Double
        /// The observed share of the period. Nil if the period has no length.
        package var coverage: Double?
        /// The figures with every outage.
        package var measured: IncidentTotals
        /// The figures without the outages that notes exclude. Nil if there are no such outages.
        package var afterExclusions: IncidentTotals?
        package var secondsExcluded: Double
    }

    package struct IncidentTotals: Hashable, Sendable, Codable {
        package var incidents: Int
        package var incidentsPlanned: Int
        package var incidentsUnplanned: Int
        /// The time in which anything was down.
        package var secondsDown: Double
        package var secondsDownPlanned: Double
        package var secondsDownUnplanned: Double
        /// The share of the observed time in which nothing was down. Nil if too little of the period was observed.
        package var availability: Double?
        /// The mean length of the incidents that ended in the period, including their time before it.
        package var mttr: Double?
        package var secondsLongest: Double?
    }

    /// One calendar day in the report's time zone. The first and the last day are limited to the period.
    package struct Day: Hashable, Sendable, Codable {
        /// The day, as `2026-10-12`.
        package var date: String
        /// 1 for Monday, up to 7 for Sunday.
        package var weekday: Int
        package var secondsObserved: Double
        package var secondsUnobserved: Double
        /// True if enough of the day was observed to call a day without downtime a good day.
        package var known: Bool
        /// The time in which anything was down, including planned and excluded time.
        package var secondsDown: Double
        package var secondsDownPlanned: Double
        package var secondsExcluded: Double
        /// The IDs of the incidents that have downtime on this day.
        package var incidents: [String]
        /// The number of node maintenances that began on this day.
        package var maintenances: Int
    }

    /// What one run or manual drain did in the period.
    package struct MaintenanceSummary: Hashable, Sendable, Codable {
        package enum Kind: String, Hashable, Sendable, Codable, CaseIterable {
            case upgrade, maintenance, replacement, drain
        }

        /// The ID of the entry in `runs`, which has the state and the details.
        package var run: String
        package var kind: Kind
        /// The target version of an upgrade.
        package var version: String?
        /// The playbook's file name, without its folder and extension.
        package var playbook: String?
        package var from: String
        package var to: String
        /// The nodes that were taken out of service in the period, and are back.
        package var nodesDone: [String]
        /// The nodes that were taken out of service in the period, and have failed or are not back.
        package var nodesNotDone: [String]
        /// The time in which anything was down because of this work.
        package var secondsDown: Double
    }
}
