package import ClusterModel
import Reporting

/// Renders the results of `evenkeel rehearse` as text: whether the plan fits in the maintenance window, which workloads
/// go down, and which changes would help.
package struct SimulationTextRenderer {
    package let report: SimulationReport
    /// The path of the plan file, quoted for a shell.
    package let planPath: String
    let command: String
    /// The durations and fault rates that the simulation assumed.
    package let assumptions: LocalizableMessage
    package let width: Int
    package let usesColor: Bool

    private static let maxWorkloads = 12

    /// Creates the renderer for a simulation report.
    ///
    /// - Parameters:
    ///   - planPath: the path of the plan file, quoted for a shell.
    ///   - command: the command line that repeats this simulation, without `--show-run`.
    package init(
        _ report: SimulationReport,
        planPath: String,
        command: String,
        assumptions: LocalizableMessage,
        width: Int,
        usesColor: Bool
    ) {
        (self.report, self.planPath, self.assumptions, self.width) = (report, planPath, assumptions, width)
        self.command = command
        self.usesColor = usesColor
    }

    package var text: String {
        // Repeat the first line of the summary at the end. After a long simulation, the user often sees only the last
        // lines in the terminal.
        [summary, fittingPrefix, affectedWorkloads, nodeFailures, badUpdate, changes, footer, Array(summary.prefix(1))]
            .filter { !$0.isEmpty }.map {
                $0.joined(separator: "\n")
            }
            .joined(separator: "\n\n")
    }

    // MARK: Parts

    private var summary: [String] {
        let count = report.nodes == 1 ? "1 node" : "\(report.nodes) nodes"
        let goal = report.window.map { "within \(Self.duration($0))" } ?? "unattended"
        var lines = [
            "\(Self.percent(report.fits)) of \(report.runs) simulated runs complete maintenance on \(count) \(goal)."
        ]
        if let median = report.median, let ninetieth = report.p90 {
            lines.append(
                "Duration of finished runs: median \(Self.duration(median)), 90th percentile \(Self.duration(ninetieth))."
            )
        }
        if report.halted > 0 {
            lines += wrap(
                "\(Self.percent(report.halted)) of runs halt and need attention. Most common reason: \(report.reason ?? "the run waits indefinitely")"
            )
        }
        if report.nodesReliablyDone < report.nodes {
            let when = report.window == nil ? "before the run stops" : "before the window closes"
            lines.append(
                """
                In 95 % of simulated runs, maintenance finishes on at least \(report.nodesReliablyDone) of \(count) \
                \(when).
                """
            )
        }
        return lines
    }

    private var fittingPrefix: [String] {
        guard let part = report.fittingPrefix else { return [] }
        return [
            "To finish in time, stop after wave \(part.wave):  evenkeel run \(planPath) --until-wave \(part.wave)",
            "This completes \(part.nodes.counted("node")) within the window in \(Self.percent(part.finishRate)) of runs. Continue later with `evenkeel resume`.",
        ]
    }

    private var badUpdate: [String] {
        badUpdateResult.map { ["If the update breaks every node:", "  \($0)"] } ?? []
    }

    var badUpdateResult: LocalizableMessage? {
        guard let bad = report.badUpdate else { return nil }
        if bad.unnoticed > 0 { return "The bad update goes undetected in \(bad.unnoticed) of \(bad.runs) runs." }
        let nodes: LocalizableMessage = bad.median == 1 ? "1 node is" : "\(bad.median) nodes are"
        return bad.worst > bad.median
            ? """
            The run halts automatically. Typically, \(nodes) out of service by then (\(bad.worst) in the worst \
            case).
            """
            : "The run halts automatically. By then \(nodes) out of service."
    }

    var affectedWorkloads: [String] {
        guard !report.workloads.isEmpty else { return ["No workload was down in any run."] }
        var table = TextTable([
            .left("WORKLOAD", mayShrink: true), .right("DOWN IN"), .right("LONGEST"), .right("RUN"),
        ])
        for entry in report.workloads.prefix(Self.maxWorkloads) {
            table.add([
                .init(entry.workload), .init("\(Self.percent(entry.share)) of runs"), .init(Self.duration(entry.worst)),
                .init("\(entry.worstRun)"),
            ])
        }
        let rest = report.workloads.count - Self.maxWorkloads
        let end = rest > 0 ? ["and \(rest) more"] : ["All other workloads stay up."]
        return ["Affected workloads:"] + lines(table) + end
    }

    private var nodeFailures: [String] {
        guard let deaths = report.nodeFailures, deaths.cases > 0 else { return [] }
        let scope =
            deaths.cases == deaths.possible
            ? "all \(deaths.cases) possible cases simulated"
            : "\(deaths.cases) of \(deaths.possible) possible cases simulated"
        return ["If another node fails during the run (\(scope)):"] + nodeFailureResults.map { "  \($0)" }
            + outagesByNodeFailures.flatMap { wrap("\($0)", indent: "    ") }
    }

    var nodeFailureResults: [LocalizableMessage] {
        guard let deaths = report.nodeFailures, deaths.cases > 0 else { return [] }
        return [
            """
            The run finishes in \(deaths.cases - deaths.halted) of the simulated cases and halts safely in \
            \(deaths.halted).
            """,
            deaths.causedOutages.isEmpty
                ? "No replicated workload goes down."
                : """
                Whether the run finishes or halts, a replicated workload goes down in \(deaths.casesWithOutage) \
                of the cases:
                """,
        ]
    }

    var outagesByNodeFailures: [LocalizableMessage] {
        (report.nodeFailures?.causedOutages ?? []).prefix(5).map { harm in
            "\(harm.workload) is down for \(Self.duration(harm.seconds)) if \(harm.node) fails just after \(harm.after) is cordoned"
        }
    }

    var changes: [String] {
        guard !report.changes.isEmpty else { return [] }
        var table = TextTable([.left("WITH", mayShrink: true), .right("FINISHED"), .right("90TH PERCENTILE")])
        for change in changesWithBaseline {
            table.add([
                .init(change.change.description), .init("\(Self.percent(change.finishRate)) of runs"),
                .init(change.p90.map { "up to \(Self.duration($0))" } ?? "-"),
            ])
        }
        return ["Suggested improvements:"] + lines(table)
    }

    /// The current plan, followed by the suggested changes.
    var changesWithBaseline: [SimulationReport.SuggestedChange] {
        let now = SimulationReport.SuggestedChange(
            change: "the current plan",
            finishRate: report.fits,
            median: report.median,
            p90: report.p90
        )
        return [now] + report.changes
    }

    private var footer: [String] {
        let runNumber = report.workloads.first?.worstRun ?? 1
        return wrap("This is a simulation. \(assumptions)")
            + ["View a run:  \(command) --show-run \(runNumber)"]
    }

    // MARK: Text

    private func lines(_ table: TextTable) -> [String] {
        table.render(width: width, color: usesColor).split(separator: "\n").map { "  \($0)" }
    }

    private func wrap(_ text: String, indent: String = "") -> [String] {
        TextWrapper.lines(text, width: min(width, 100), first: indent, rest: indent)
    }

    static func duration(_ seconds: Double) -> String {
        DurationFormatter.text(.seconds(seconds < 60 ? seconds.rounded() : (seconds / 60).rounded() * 60))
    }

    /// Formats a fraction as a percentage. Rounds down, so that 100 % means every run.
    static func percent(_ share: Double) -> LocalizableMessage {
        // Add a tiny value before rounding down. In floating point, `0.57 * 100` is slightly below 57, and would
        // otherwise become 56.
        let hundredths = share * 100 + 1e-6
        if share > 0, hundredths < 1 { return "less than 1 %" }
        return "\(Int(hundredths.rounded(.down))) %"
    }
}
