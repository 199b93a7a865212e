import ArgumentParser
import Foundation
import Operations
import Reporting
import Support

struct ReportCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "report",
        abstract: """
            Report what was done and its impact on users: availability, downtime, MTTR, error budgets and time out of \
            service.
            """,
        discussion: """
            The report is based on data recorded on this host during runs and by `evenkeel watch`. If you specify no \
            period, it covers a single run: by default the latest on this host or, if there is none, the run stored in \
            the cluster. SLOs are read from the config file.

              evenkeel report
              evenkeel report --run run-20260731090000-3fa9c1 --output json
              evenkeel report --month 2026-10 --time-zone Asia/Seoul \\
                --output html > october.html
              evenkeel report --month 2026-10 --prometheus http://prometheus:9090 \\
                --query 'shop/web=up{job="web"}'
              evenkeel report --last 30d --workload 'shop/*' --output csv
              evenkeel report --month 2026-10 --evidence --output csv

            Exit codes: 0 success, 1 failed, 64 usage error.
            """
    )

    @OptionGroup var records: JournalLocationOptions

    @OptionGroup var lookup: RunLookupOptions

    @Option(name: .customLong("run"), help: "The run ID. Defaults to the latest run.")
    var runID: String?

    @OptionGroup var period: ReportPeriodOptions

    @Option(
        name: .customLong("workload"),
        help: "Include only this workload, as NAMESPACE/NAME; * is a wildcard. Repeatable."
    )
    var workloads: [String] = []

    @Flag(
        help: """
            Include all workloads. By default, if `report.customer` is set in the config file, only workloads with an SLO \
            are included.
            """
    )
    var allWorkloads = false

    @Option(name: .customLong("node"), help: "Include only this node. Repeatable.")
    var nodes: [String] = []

    @OptionGroup(title: "Prometheus") var prometheus: PrometheusOptions

    @Option(help: "Output format. html is a self-contained, printable page; openmetrics is for Prometheus.")
    var output: ReportFormat = .text

    @Option(help: "With --output csv: print only this type of row, with its own columns.")
    var table: CSVReportTable?

    @Flag(help: "Print audit evidence for each node: time, operator, approver, versions and result.")
    var evidence = false

    @Flag(help: "Include only the customer-facing pages, without run IDs or usernames. For html and markdown.")
    var noAppendix = false

    @Option(help: "The language of the HTML or Markdown report: en or ko.")
    var language: ReportLanguage = .en

    mutating func validate() throws {
        if runID != nil, period.isSet {
            throw ValidationError("--run cannot be used with --month, --last or --from/--to")
        }
        if noAppendix, output != .html, output != .markdown {
            throw ValidationError("--no-appendix requires --output html or --output markdown")
        }
        if evidence, !workloads.isEmpty || table ?? .evidence != .evidence || output == .openmetrics || noAppendix {
            throw ValidationError(
                "--evidence cannot be used with --workload, --table, --no-appendix or --output openmetrics"
            )
        }
        if allWorkloads, !workloads.isEmpty {
            throw ValidationError("--all-workloads and --workload cannot be used together")
        }
        if let table, output != .csv { throw ValidationError("--table \(table.rawValue) requires --output csv") }
        if !workloads.isEmpty, !nodes.isEmpty { throw ValidationError("--workload and --node cannot be used together") }
        if let workload = workloads.last, !workload.contains(where: { "/*?".contains($0) }) {
            throw ValidationError(
                "--workload '\(workload)' must have the form NAMESPACE/NAME, for example shop/\(workload)"
            )
        }
    }

    func run() async throws {
        try await CommandErrorHandler.reporting {
            let (context, zone) = (OperationContext.terminal, try period.zone())
            let inCluster = period.isSet ? nil : try await lookup.runInCluster(runID, unlessAt: records.location)
            if let inCluster {
                Console.printNote(
                    "evenkeel: showing the copy of \(inCluster.id) stored in the cluster; health data and the latest evictions are available only on the original host (\(inCluster.user))"
                )
            }
            if evidence || period.isSet || !workloads.isEmpty || !nodes.isEmpty || output.needsPeriodReport
                || prometheus.isSet
            {
                let report = try await periodReport(in: zone, inCluster, context)
                Console.writeOutput(
                    try output.render(
                        report,
                        language: language,
                        table: evidence ? .evidence : table,
                        hasAppendix: !noAppendix
                    )
                )
            } else {
                let report = try await RunReportLoader.report(on: runID, at: records.location, inCluster, in: context)
                try report.show(as: output == .json ? .json : .text)
            }
        }
    }

    private func periodReport(
        in zone: TimeZone,
        _ inCluster: RunInCluster?,
        _ context: OperationContext
    ) async throws -> AvailabilityReport {
        let requested = try period.period(zone, now: context.time.now)
        let settings = try await records.location.settings()
        var operation = PeriodReportOperation(records.location, settings, period: requested, zone: zone)
        (operation.runID, operation.workloads, operation.nodes) = (runID, workloads, nodes)
        operation.runInCluster = inCluster
        operation.hasEvidence = evidence || table == .evidence
        operation.isForCustomer = !allWorkloads
        operation.prometheus = try prometheus.historyReader(settings)
        return try await operation.run(in: context)
    }
}
