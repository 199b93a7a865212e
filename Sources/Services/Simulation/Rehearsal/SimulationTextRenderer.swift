import ClusterModel
import Reporting

/// A rehearsal as a person reads it: whether it fits, who will notice, and what would help.
package struct SimulationTextRenderer {
    package let report: SimulationReport
    /// The plan's file.
    package let plan: String
    let command: String
    /// What the times were taken from.
    package let assumptions: String
    package let width: Int
    package let usesColor: Bool

    private static let mostWorkloads = 12

    /// - Parameters:
    ///   - plan: its file, as a shell reads it.
    ///   - command: what plays these nights again, before the number of one.
    package init(
        _ report: SimulationReport,
        plan: String,
        command: String,
        assumptions: String,
        width: Int,
        usesColor: Bool
    ) {
        (self.report, self.plan, self.assumptions, self.width) = (report, plan, assumptions, width)
        self.command = command
        self.usesColor = usesColor
    }

    package var text: String {
        // Who has waited for minutes sees the end of it.
        [answer, part, users, deaths, badUpdate, changes, assumed, Array(answer.prefix(1))].filter { !$0.isEmpty }.map {
            $0.joined(separator: "\n")
        }
        .joined(separator: "\n\n")
    }

    // MARK: Parts

    private var answer: [String] {
        let count = report.nodes == 1 ? "1 node" : "\(report.nodes) nodes"
        let goal = report.window.map { "within \(Self.length($0))" } ?? "without help"
        var lines = ["\(Self.percent(report.fits)) of \(report.nights) simulated runs finish \(count) \(goal)."]
        if let median = report.median, let ninetieth = report.ninetieth {
            lines.append(
                "Half of the finished runs take up to \(Self.length(median)), nine in ten up to \(Self.length(ninetieth))."
            )
        }
        if report.halted > 0 {
            lines += wrap(
                "In \(Self.percent(report.halted)) the run stops and waits for you. Mostly: \(report.reason ?? "it waits without end")"
            )
        }
        if report.surelyDone < report.nodes {
            let place = report.window == nil ? "in the end" : "when the time is over"
            lines.append("At least \(report.surelyDone) of \(count) are done \(place), in 95 of 100 runs.")
        }
        return lines
    }

    private var part: [String] {
        guard let part = report.part else { return [] }
        return [
            "To be done in time, end after wave \(part.wave):  evenkeel run \(plan) --until-wave \(part.wave)",
            "That finishes \(part.nodes.counted("node")) in time, in \(Self.percent(part.fits)) of runs. Later, `evenkeel resume` continues.",
        ]
    }

    var badUpdate: [String] {
        guard let bad = report.badUpdate else { return [] }
        let nodes = bad.usual == 1 ? "1 node is" : "\(bad.usual) nodes are"
        var lines = ["If the update is bad for every node:"]
        if bad.unnoticed > 0 {
            return lines + ["  The run does not notice it in \(bad.unnoticed) of \(bad.nights) runs."]
        }
        let worst = bad.worst > bad.usual ? ", at most \(bad.worst)" : ""
        lines.append("  The run stops by itself. By then \(nodes) out of service\(worst).")
        if bad.worst > 1 { lines.append("  With `evenkeel plan … --canary 1` it is 1 node.") }
        return lines
    }

    var users: [String] {
        guard !report.workloads.isEmpty else { return ["No workload was down in any run."] }
        var table = TextTable([
            .left("WORKLOAD", mayShrink: true), .right("DOWN IN"), .right("LONGEST"), .right("RUN"),
        ])
        for entry in report.workloads.prefix(Self.mostWorkloads) {
            table.add([
                .init(entry.workload), .init("\(Self.percent(entry.share)) of runs"), .init(Self.length(entry.worst)),
                .init("\(entry.night)"),
            ])
        }
        let rest = report.workloads.count - Self.mostWorkloads
        let end = rest > 0 ? ["and \(rest) more"] : ["All other workloads stay up."]
        return ["Who notices:"] + lines(table) + end
    }

    var deaths: [String] {
        guard let deaths = report.deaths, deaths.cases > 0 else { return [] }
        let scope =
            deaths.cases == deaths.possible
            ? "every node at every stage, \(deaths.cases) cases" : "\(deaths.cases) of \(deaths.possible) cases"
        var lines = ["If another node fails during the run (\(scope)):"]
        lines.append(
            "  The run finishes in \(deaths.cases - deaths.halted) cases, and stops safely in \(deaths.halted)."
        )
        if deaths.harms.isEmpty { return lines + ["  No workload with several pods goes down."] }
        lines.append("  Workloads with several pods go down in \(deaths.harmful) cases:")
        for harm in deaths.harms.prefix(5) {
            lines += wrap(
                "\(harm.workload) for \(Self.length(harm.seconds)), if \(harm.node) fails when \(harm.after) has just left",
                indent: "    "
            )
        }
        return lines
    }

    var changes: [String] {
        guard !report.changes.isEmpty else { return [] }
        var table = TextTable([.left("WITH", mayShrink: true), .right("FINISHED"), .right("NINE IN TEN")])
        for change in withPresent {
            table.add([
                .init(change.change), .init("\(Self.percent(change.fits)) of runs"),
                .init(change.ninetieth.map { "up to \(Self.length($0))" } ?? "-"),
            ])
        }
        return ["What would help:"] + lines(table)
    }

    /// What would help, after the plan as it is.
    var withPresent: [SimulationReport.SuggestedChange] {
        let now = SimulationReport.SuggestedChange(
            change: "the plan as it is",
            fits: report.fits,
            median: report.median,
            ninetieth: report.ninetieth
        )
        return [now] + report.changes
    }

    private var assumed: [String] {
        let night = report.workloads.first?.night ?? 1
        return wrap("This is a simulation. \(assumptions)")
            + ["See one run:  \(command) --show-run \(night)"]
    }

    // MARK: Words

    private func lines(_ table: TextTable) -> [String] {
        table.render(width: width, color: usesColor).split(separator: "\n").map { "  \($0)" }
    }

    private func wrap(_ text: String, indent: String = "") -> [String] {
        TextWrapper.lines(text, width: min(width, 100), first: indent, rest: indent)
    }

    static func length(_ seconds: Double) -> String {
        DurationFormatter.text(.seconds(seconds < 60 ? seconds.rounded() : (seconds / 60).rounded() * 60))
    }

    /// Never 100 where one night was otherwise.
    static func percent(_ share: Double) -> String {
        // A share that stands for 57 % may lie a hair below it.
        let hundredths = share * 100 + 1e-6
        if share > 0, hundredths < 1 { return "less than 1 %" }
        return "\(Int(hundredths.rounded(.down))) %"
    }
}
