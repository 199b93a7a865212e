import Availability
import ClusterModel
import Foundation
import Reporting
import Support

/// The last thirty days as OpenMetrics, drawn up anew so seldom that it takes a twentieth of the time at most.
actor CachedAvailabilityMetrics {
    private static let period = Duration.seconds(30 * 86_400)
    private static let freshness = Duration.seconds(5)

    private let place: JournalLocation
    private let time: any WallClock
    private var latest: (text: String, until: Instant)?

    /// - Parameters:
    ///   - journal: The record of runs that the observations lie beside.
    ///   - config: The settings file, for its objectives.
    init(journal: String, cluster: String, config: String?, time: some WallClock) {
        let folder = URL(fileURLWithPath: journal).deletingLastPathComponent().path
        place = JournalLocation(state: folder, clusterName: cluster, config: config)
        self.time = time
    }

    /// The page as it is now, or was a short time ago.
    func text() async throws -> String {
        let now = time.now
        if let latest, now < latest.until { return latest.text }
        let objectives = try await place.objectives(of: try await place.settings())
        let period = ReportPeriod(Interval(from: now + (.zero - Self.period), to: now), name: "last 30d", zone: .gmt)
        let (ledger, chosen) = try await AvailabilityHistoryLoader(place, now: now).ledger(
            run: nil,
            in: period,
            zone: .gmt,
            lookingBack: objectives.map(\.objective.window).max()
        )
        let text = PeriodMetricsRenderer.render(ledger.report(on: chosen, objectives: objectives))
        let done = time.now
        latest = (text, done + max(Self.freshness, done.since(now) * 20))
        return text
    }
}
