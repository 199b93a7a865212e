import Availability
import ClusterModel
package import Config
package import Foundation
package import Monitoring
package import Reporting
import Support

/// Loads what runs and `evenkeel watch` have recorded in a period, and computes its report.
package struct PeriodReportOperation: Sendable {
    private let location: JournalLocation
    private let settings: Settings
    private let period: ReportPeriod?
    private let zone: TimeZone
    /// The run whose time is reported if there is no period. Nil for the last run.
    package var runID: String?
    /// A pattern of `NAMESPACE/NAME`, in which `*` stands for any characters.
    package var workload: String?
    package var node: String?
    package var prometheus = PrometheusHistoryReader()

    package init(_ location: JournalLocation, _ settings: Settings, period: ReportPeriod?, zone: TimeZone) {
        (self.location, self.settings, self.period, self.zone) = (location, settings, period, zone)
    }

    package func run(in context: OperationContext) async throws -> AvailabilityReport {
        let now = context.time.now
        let objectives = try await location.objectives(of: settings)
        let loader = AvailabilityHistoryLoader(location, now: now, prometheus: prometheus)
        let longestWindow = objectives.map(\.objective.window).max() ?? .zero
        var (history, chosen) = try await loader.loadHistory(
            run: period == nil ? .some(runID) : nil,
            in: period,
            zone: zone,
            lookingBack: max(longestWindow, (period?.interval.duration ?? .zero) * 2.1)
        )
        history.recipient = AvailabilityReportRecipient(
            customer: settings.report.customer,
            contract: settings.report.contract
        )
        let report = history.report(on: chosen, after: period.map(\.previous), about: scope, objectives: objectives)
        if node ?? workload != nil, report.nodes.isEmpty, report.workloads.isEmpty, report.probes.isEmpty {
            let (all, _) = try await loader.loadHistory(
                run: nil,
                in: chosen,
                zone: zone,
                lookingBack: chosen.interval.duration,
                withAllRuns: true
            )
            let names = ReportFilterValidator(in: [history, all], upTo: now)
            if let node { try names.check(node: node) }
            if let workload { try names.check(workload: workload) }
        }
        return report
    }

    private var scope: ReportScope {
        if let node { return .node(node) }
        return ReportScope(workload: workload)
    }
}

extension ReportScope {
    package init(workload pattern: String?) {
        let pattern = pattern.map { GlobPattern($0) }
        self = pattern.map { pattern in .workloads { pattern.matches("\($0.namespace)/\($0.name)") } } ?? .everything
    }
}
