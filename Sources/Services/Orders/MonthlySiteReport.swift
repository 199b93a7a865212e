import Availability
package import ClusterModel
import Foundation
package import Reporting
import Support

/// The report and the evidence of one month, as they travel from a site to the desk.
///
/// The desk renders the pages itself, from the figures. So no text of a site can become markup or a formula.
package struct MonthlySiteReport: Codable {
    /// The evidence of a month whose figures lack it, as the site has rendered it.
    package struct RenderedEvidence: Codable {
        /// By language.
        package var pages: [String: String]
        package var table: String
    }

    package static let version = 3

    private var version = Self.version
    package private(set) var site: String
    package private(set) var month: String
    package private(set) var at: Instant
    /// False if the month had not ended.
    package private(set) var isComplete: Bool
    package private(set) var figures: AvailabilityReport
    package private(set) var renderedEvidence: RenderedEvidence?

    package static let fileSuffix = ".report"

    package static func fileName(of month: String) -> String { month + fileSuffix }

    package init(_ evidence: AvailabilityReport, of site: String, in period: ReportPeriod, at now: Instant) {
        (self.site, month, at, isComplete) = (site, period.name, now, now >= period.interval.end)
        figures = evidence
    }

}
