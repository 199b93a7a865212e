import Availability
import ClusterModel
import Foundation
import Reporting
import Support

/// Renders the availability of the last thirty days as OpenMetrics, and caches the result. The cache lifetime is chosen
/// so that rendering takes at most 5 % of the time.
actor CachedAvailabilityMetrics {
    private static let period = Duration.seconds(30 * 86_400)
    private static let minCacheTime = Duration.seconds(5)

    private let location: JournalLocation
    private let time: any WallClock
    private var latest: (text: String, until: Instant)?

    /// - Parameters:
    ///   - journal: the journal's path. The health data is in the same folder.
    ///   - config: the settings file with the SLOs.
    init(journal: String, cluster: String, config: String?, time: some WallClock) {
        let folder = URL(fileURLWithPath: journal).deletingLastPathComponent().path
        location = JournalLocation(stateFolder: folder, clusterName: cluster, settingsPath: config)
        self.time = time
    }

    /// Returns the metrics, from the cache if it is still fresh.
    func text() async throws -> String {
        let now = time.now
        if let latest, now < latest.until { return latest.text }
        let objectives = try await location.objectives(of: try await location.settings())
        let period = ReportPeriod(TimeRange(from: now + (.zero - Self.period), to: now), name: "last 30d", zone: .gmt)
        let (history, chosen) = try await AvailabilityHistoryLoader(location, now: now).loadHistory(
            run: nil,
            in: period,
            zone: .gmt,
            lookingBack: objectives.map(\.objective.window).max()
        )
        let text = OpenMetricsReportRenderer.render(history.report(on: chosen, objectives: objectives))
        let done = time.now
        latest = (text, done + max(Self.minCacheTime, done.since(now) * 20))
        return text
    }
}
