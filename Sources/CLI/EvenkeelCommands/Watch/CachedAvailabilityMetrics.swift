import Availability
import ClusterModel
import Foundation
import Reporting
import Support

/// The last thirty days as OpenMetrics, drawn up anew so seldom that it takes a twentieth of the time at most.
actor CachedAvailabilityMetrics {
    private static let period = Duration.seconds(30 * 86_400)
    private static let minCacheTime = Duration.seconds(5)

    private let location: JournalLocation
    private let time: any WallClock
    private var latest: (text: String, until: Instant)?

    /// - Parameters:
    ///   - journal: The record of runs that the observations lie beside.
    ///   - config: The settings file, for its objectives.
    init(journal: String, cluster: String, config: String?, time: some WallClock) {
        let folder = URL(fileURLWithPath: journal).deletingLastPathComponent().path
        location = JournalLocation(state: folder, clusterName: cluster, config: config)
        self.time = time
    }

    /// The page as it is now, or was a short time ago.
    func text() async throws -> String {
        let now = time.now
        if let latest, now < latest.until { return latest.text }
        let objectives = try await location.objectives(of: try await location.settings())
        let period = ReportPeriod(Interval(from: now + (.zero - Self.period), to: now), name: "last 30d", zone: .gmt)
        let (history, chosen) = try await AvailabilityHistoryLoader(location, now: now).loadHistory(
            run: nil,
            in: period,
            zone: .gmt,
            lookingBack: objectives.map(\.objective.window).max()
        )
        let text = PeriodMetricsRenderer.render(history.report(on: chosen, objectives: objectives))
        let done = time.now
        latest = (text, done + max(Self.minCacheTime, done.since(now) * 20))
        return text
    }
}
