import Availability
import ClusterModel
import Foundation
import Monitoring
import Operations
import Reporting
import Support

/// The metrics of `evenkeel watch` and of a run: the present state, and the availability of the last thirty days.
struct CachedAvailabilityMetrics: Sendable {
    private static let period = Duration.seconds(30 * 86_400)

    private let live: LiveMetrics
    private let availability: CachedText

    /// - Parameters:
    ///   - journal: the journal's path. The health data is in the same folder.
    ///   - config: the settings file with the SLOs.
    init(journal: String, cluster: String, config: String?, time: some WallClock) {
        let folder = URL(fileURLWithPath: journal).deletingLastPathComponent().path
        let location = JournalLocation(stateFolder: folder, clusterName: cluster, settingsPath: config)
        live = LiveMetrics(cluster: cluster, time: time) { journal }
        availability = CachedText(time: time) { try await Self.render(location, now: $0) }
    }

    /// - Parameter watch: nil unless this process is `evenkeel watch`.
    func text(of watch: LiveClusterState? = nil) async throws -> String {
        let present = try await live.families(of: watch)
        return present + (try await availability.text())
    }

    private static func render(_ location: JournalLocation, now: Instant) async throws -> String {
        let objectives = try await location.objectives(of: try await location.settings())
        let period = ReportPeriod(TimeRange(from: now + (.zero - Self.period), to: now), name: "last 30d", zone: .gmt)
        let (history, chosen) = try await AvailabilityHistoryLoader(location, now: now).loadHistory(
            run: nil,
            in: period,
            zone: .gmt,
            lookingBack: objectives.map(\.objective.window).max()
        )
        return OpenMetricsReportRenderer.render(history.report(on: chosen, objectives: objectives))
    }
}
