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
    /// Patterns of `NAMESPACE/NAME`, in which `*` stands for any characters.
    package var workloads: [String] = []
    package var nodes: [String] = []
    /// Takes the place of `runID` if this computer lacks that run.
    package var runInCluster: RunInCluster?
    package var hasEvidence = false
    /// True to limit the report to the configured customer's workloads: those in `workloads`, or by default those
    /// with an objective.
    package var isForCustomer = false
    package var prometheus = PrometheusHistoryReader()

    package init(_ location: JournalLocation, _ settings: Settings, period: ReportPeriod?, zone: TimeZone) {
        (self.location, self.settings, self.period, self.zone) = (location, settings, period, zone)
    }

    package func run(in context: OperationContext) async throws -> AvailabilityReport {
        let now = context.time.now
        let objectives = try await location.objectives(of: settings)
        let loader = AvailabilityHistoryLoader(location, now: now, prometheus: prometheus)
        let longestWindow = objectives.map(\.objective.window).max() ?? .zero
        var history: AvailabilityHistory
        let chosen: ReportPeriod
        if let runInCluster {
            let run = try await RunReportLoader.report(on: nil, at: location, runInCluster, in: context)
            (history, chosen) = (run.history, run.period(in: zone))
        } else {
            (history, chosen) = try await loader.loadHistory(
                run: period == nil ? .some(runID) : nil,
                in: period,
                zone: zone,
                lookingBack: max(longestWindow, (period?.interval.duration ?? .zero) * 2.1)
            )
        }
        history.recipient = AvailabilityReportRecipient(
            customer: settings.report.customer,
            contract: settings.report.contract,
            vendor: settings.report.vendor
        )
        var report = history.report(on: chosen, after: period.map(\.previous), about: scope, objectives: objectives)
        if hasEvidence { report.evidence = history.evidence(in: chosen, about: scope) }
        if isForCustomer, settings.report.customer != nil, nodes.isEmpty, !(objectives.isEmpty && workloads.isEmpty) {
            if workloads.isEmpty {
                let contracted = ReportScope.split(by: objectives).contracted
                let own = history.report(
                    on: chosen,
                    after: period.map(\.previous),
                    about: contracted,
                    objectives: objectives
                )
                report = CustomerReportFilter.completing(own, from: report)
            }
            CustomerReportFilter(for: report).apply(to: &report)
        }
        let shown = report.workloads.map(\.workload) + report.probes.map(\.workload)
        let absentWorkloads = workloads.filter { pattern in !shown.contains { GlobPattern(pattern).matches($0) } }
        let absentNodes = nodes.filter { name in
            !report.nodes.contains { $0.node == name } && report.evidence?.contains { $0.node == name } != true
        }
        if absentWorkloads.isEmpty, absentNodes.isEmpty { return report }
        let (all, _) = try await loader.loadHistory(
            run: nil,
            in: chosen,
            zone: zone,
            lookingBack: chosen.interval.duration,
            withAllRuns: true
        )
        let names = ReportFilterValidator(in: [history, all], upTo: now)
        let problems =
            absentNodes.compactMap(names.problem(ofNode:)) + absentWorkloads.compactMap(names.problem(ofWorkload:))
        if let problem = problems.first { throw UserError(problem, isUsageError: true) }
        return report
    }

    private var scope: ReportScope { nodes.isEmpty ? ReportScope(workloads: workloads) : .nodes(nodes.withoutRepeats) }
}

extension ReportScope {
    /// Without a pattern, the scope is the whole cluster.
    package init(workloads patterns: [String]) {
        let patterns = patterns.map { GlobPattern($0) }
        self =
            patterns.isEmpty
            ? .everything : .workloads { id in patterns.contains { $0.matches("\(id.namespace)/\(id.name)") } }
    }
}
