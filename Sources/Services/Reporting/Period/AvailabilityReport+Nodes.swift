import Availability
import ClusterModel

extension AvailabilityReport {
    package struct Node: Hashable, Sendable, Codable {
        package var node: String
        package var zone: String?
        /// The total seconds for which the node was cordoned, whether Evenkeel cordoned it or not.
        package var secondsOutOfService: Double
        package var maintenanceCount: Int
        package var failed: Int
        /// The availability of the node itself. A node is down while it is not Ready.
        package var figures: AvailabilityStatistics
        package var outages: [Outage]

        private enum CodingKeys: String, CodingKey {
            case node, zone, secondsOutOfService
            case maintenanceCount = "services"
            case failed, figures, outages
        }
    }

    package struct ZoneStatistics: Hashable, Sendable, Codable {
        package var zone: String
        package var nodes: Int
        package var secondsOutOfService: Double
        package var figures: AvailabilityStatistics
    }
}

extension AvailabilityHistory {
    /// Returns the report's entry for the node. Nil if `window` has no record of the node's existence or of a cordon.
    func node(_ name: String, in window: TimeRange) -> AvailabilityReport.Node? {
        let absences = outOfServiceIntervals(of: name)
        let out = absences.map(\.interval).union
        let begun = absences.filter { $0.isCounted && window.containsInstant($0.interval.start) }
        guard nodes[name].map({ $0.dataPoints.first.map { $0.at < window.end } ?? false }) ?? !out.isEmpty else {
            return nil
        }
        let away = out.compactMap { $0.intersection(window) }
        let exists = nodes[name]?.isWanted(in: window) ?? false
        if !exists, away.isEmpty { return nil }
        return AvailabilityReport.Node(
            node: name,
            zone: zones[name],
            secondsOutOfService: away.duration.seconds,
            maintenanceCount: begun.count,
            failed: begun.count(where: \.failed),
            figures: AvailabilityReport.AvailabilityStatistics(tally(ofNode: name, in: window)),
            outages: nodes[name].map { AvailabilityReport.outages(of: $0, in: window, maintenance(ofNode: name)) } ?? []
        )
    }

    /// Returns the node's availability figures for the time range `window`. Only the time in which the node existed is
    /// counted.
    func tally(ofNode name: String, in window: TimeRange) -> AvailabilityTotals {
        AvailabilityTotals(
            own: nodes[name],
            window: nodes[name]?.possibleLifetime(in: window, observed: observedIntervals) ?? window,
            maintenance: maintenance(ofNode: name),
            observedPeriods: observedIntervals
        )
    }

    func maintenance(ofNode name: String) -> [TimeRange] {
        outOfServiceIntervals(of: name).map { $0.maintenanceInterval.extended(by: VoluntaryDisruptions.clockTolerance) }
    }

    func zones(of nodes: [AvailabilityReport.Node], in window: TimeRange) -> [AvailabilityReport.ZoneStatistics] {
        var members: [String: [AvailabilityReport.Node]] = [:]
        for node in nodes { if let zone = node.zone { members[zone, default: []].append(node) } }
        return members.keys.sorted().map { zone(named: $0, members[$0, default: []], in: window) }
    }

    private func zone(
        named name: String,
        _ nodes: [AvailabilityReport.Node],
        in window: TimeRange
    ) -> AvailabilityReport.ZoneStatistics {
        // Sum whole milliseconds, so that rounding errors do not accumulate.
        let out = nodes.reduce(0.0) { $0 + ($1.secondsOutOfService * 1000).rounded() } / 1000
        let tally = nodes.reduce(AvailabilityTotals()) { $0 + self.tally(ofNode: $1.node, in: window) }
        return AvailabilityReport.ZoneStatistics(
            zone: name,
            nodes: nodes.count,
            secondsOutOfService: out,
            figures: AvailabilityReport.AvailabilityStatistics(tally)
        )
    }
}

extension TimeRange {
    func containsInstant(_ instant: Instant) -> Bool { start <= instant && instant < end }

    /// Returns the interval with its end moved later by `length`.
    func extended(by length: Duration) -> TimeRange { TimeRange(from: start, to: end + length) }
}
