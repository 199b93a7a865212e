/// The tables of the HTML report.
extension HTMLReportPage {
    private static let maxRows = 60

    var objectives: HTMLMarkup {
        if report.objectives.isEmpty {
            return "<p class=\"soft\">\(page.localize("No objective is set for these workloads."))</p>"
        }
        let rows = report.objectives.enumerated().map { index, objective -> HTMLMarkup in
            let path = "objectives.\(index)"
            let other = objective.plannedCounts ? objective.withoutPlanned : objective.withPlanned
            let (word, style) =
                objective.isMet.map { $0 ? ("✓ kept", "good") : ("✗ not kept", "bad") } ?? ("not known", "plain")
            return """
                <th scope="row" class="l" translate="no">\(objective.workload)</th><td class="l">\(page.badge(word, style))</td>\
                <td>\(page.percent(objective.target, at: path + ".target"))\
                <span class="sub">\(page.localize(objective.plannedCounts ? "maintenance counted" : "maintenance excluded"))</span></td>\
                <td class="wrap">\(page.percent(objective.availability, at: path + ".availability"))\
                <span class="sub">\(page.localize(objective.plannedCounts ? "without maintenance" : "with maintenance")) \
                \(page.percent(other.availability, at: path + (objective.plannedCounts ? ".withoutPlanned" : ".withPlanned") + ".availability"))\
                </span></td><td>\(page.coverage(objective.coverage, at: path + ".coverage"))</td>\
                <td>\(bar(objective.counted.spentShare ?? 0)) \
                \(page.figure(.fraction(objective.counted.spentShare), at: path + ".counted.spentShare"))</td>\
                <td>\(page.duration(objective.counted.secondsLeft, at: path + ".counted.secondsLeft"))<span class="sub">\
                \(page.localize("Allowed")) \(page.duration(objective.counted.secondsAllowed, at: path + ".counted.secondsAllowed"))</span></td>
                """
        }
        let heads = ["Objective", "", "Target", "Availability", "Observed", "Error budget: spent", "Left"]
        return page.table("Objectives", heads, left: 2, rows)
    }

    private func bar(_ share: Double) -> HTMLMarkup {
        """
        <svg class="bar" viewBox="0 0 100 8" aria-hidden="true"><rect class="track" width="100" height="8" rx="4"/>\
        <rect class="\(share > 1 ? "over" : "spent")" width="\(min(100, max(0, share * 100)))" height="8" rx="4"/></svg>
        """
    }

    /// The downtime of each workload and of the cluster's API.
    var workloads: HTMLMarkup {
        let affected = Array(report.workloads.enumerated().filter { $0.element.figures.wasAffected })
        let unseen = report.workloadsWithoutData
        let isSeen = unseen < report.workloads.count
        var notes: [String] = []
        if affected.isEmpty {
            notes.append(isSeen ? "No workload was down or below a budget." : "No data of workloads.")
        }
        if !affected.isEmpty, affected.count + unseen < report.workloads.count {
            notes.append("All other workloads stayed healthy, as far as health checks tell.")
        }
        let unknown: HTMLMarkup =
            unseen > 0 && isSeen
            ? "<p class=\"soft small\">\(page.localize("Workloads without data: …", page.untranslated("\(unseen)")))</p>"
            : ""
        return """
            \(affected.isEmpty ? "" : page.table("Downtime by workload", ReportColumns.workloads, Array(affected.prefix(Self.maxRows)), of: "workloads"))\
            \(page.truncatedTableNote(affected.count > Self.maxRows))\(notes.map(page.note).joined)\(unknown)\
            \(controlPlane)
            """
    }

    /// The availability of the cluster's API. Empty if the API was not observed.
    private var controlPlane: HTMLMarkup {
        guard let api = report.controlPlane, api.figures.secondsObserved > 0 else { return "" }
        let rows = [(offset: 0, element: api)]
        return page.table("Control plane", ReportColumns.api, rows, of: "controlPlane", isList: false)
    }

    /// All outages of the period with their causes, the longest first.
    var outages: HTMLMarkup {
        let all = report.workloads.enumerated().flatMap { position, workload in
            workload.outages.enumerated().map { ("workloads.\(position).outages.\($0)", workload.workload, $1) }
        }.sorted { ($1.2.seconds, $0.2.from) < ($0.2.seconds, $1.2.from) }
        if all.isEmpty { return "" }
        let rows = all.map { path, workload, outage -> HTMLMarkup in
            """
            <th scope="row" class="l" translate="no">\(workload)</th>\
            <td class="l">\(page.duration(outage.seconds, at: path + ".seconds"))</td><td class="l">\(page.time(outage.from))</td>\
            <td class="l">\(outage.over ? page.time(outage.to) : "\(page.localize("still down when last seen"))")</td>\
            <td class="l wrap"><span class="\(outage.planned ? "soft" : "warn")">\(page.localize(outage.planned ? "planned" : "unplanned"))</span>\
            \(reason(outage))</td>
            """
        }
        let heads = ["Workload", "Lasted", "Began", "Ended", "Why"]
        return "<h3>\(page.localize("All outages"))</h3>\(page.table("All outages", heads, left: 5, rows))"
    }

    private func reason(_ outage: AvailabilityReport.Outage) -> HTMLMarkup {
        if let cause = outage.cause {
            return
                ": \(page.localize("… moved a pod from …", page.untranslated(cause.run), page.untranslated(cause.node)))"
        }
        if let task = outage.duringTask {
            return ": \(page.localize("… was working on …", page.untranslated(task.run), page.untranslated(task.task)))"
        }
        guard let nodes = outage.nodesNotReady else { return "" }
        return ": \(page.localize("… was not Ready", page.untranslated(nodes.joined(separator: ", "))))"
    }

    /// The runs and manual drains of the period.
    var runs: HTMLMarkup {
        if report.runs.isEmpty { return "<p>\(page.localize("No node was taken out of service."))</p>" }
        let rows = report.runs.enumerated().map { position, run -> HTMLMarkup in
            let path = "runs.\(position)"
            let notReady = [false, true].map { run.nodesNotReady?.summary(inMaintenance: $0).map(page.translate) }
            let outcome = [
                run.reason.map(page.translate), run.skippedText, run.unfinishedNodesText,
                run.unprovenNodesText.map(page.translate),
            ]
            let remarks = (outcome + notReady).compactMap(\.self)
            return """
                <th scope="row" class="l">\(page.translate(run.title))<span class="sub" translate="no">\(run.id), \(run.startedBy)</span>\
                \(remarks.map { "<span class=\"sub\" translate=\"no\">\($0)</span>" as HTMLMarkup }.joined)</th>\
                <td class="l">\(page.badge(run.stateLabel, run.state == .finished ? "good" : run.state == .running ? "plain" : "bad"))</td>\
                <td class="l">\(page.time(run.startedAt))</td>\
                <td>\(page.count(run.returned, at: path + ".returned")) / \(page.count(run.nodes, at: path + ".nodes"))</td>\
                <td>\(page.duration(run.seconds, at: path + ".seconds"))</td>\
                <td>\(page.count(run.evictions, at: path + ".evictions"))</td>
                """
        }
        return page.table("What was done", ["Work", "", "Began", "Nodes", "Took", "Pods moved"], left: 3, rows)
    }

    var notices: HTMLMarkup {
        let rows = report.runs.flatMap { run in
            (run.notices ?? []).map { notice -> HTMLMarkup in
                """
                <th scope="row" class="l">\(page.untranslated(notice.step))<span class="sub" translate="no">\(run.id)</span></th>\
                <td class="l" style="white-space:normal">\(page.untranslated(notice.text))</td>\
                <td class="l" style="white-space:normal">\(page.untranslated(notice.nodes.joined(separator: ", ")))</td>
                """
            }
        }
        if rows.isEmpty { return "" }
        let table = page.table("Notices of steps", ["Step", "Notice", "Nodes"], left: 3, rows)
        return "<h3>\(page.localize("Notices of steps"))</h3>\(table)"
    }

    var nodes: HTMLMarkup {
        let moved = report.nodes.enumerated()
            .filter { $0.element.secondsOutOfService > 0 || $0.element.figures.outages > 0 }
        if moved.isEmpty { return "" }
        let (listed, isTruncated) = page.limitEntries(moved) {
            max($0.element.secondsOutOfService, $0.element.figures.secondsDown)
        }
        return
            "<h3>\(page.localize("Nodes"))</h3>\(page.table("Nodes", ReportColumns.nodes, listed, of: "nodes"))\(page.truncatedTableNote(isTruncated))"
    }

    /// The steps that run once, and the machines that are no Nodes.
    var tasks: HTMLMarkup {
        let rows = report.runs.enumerated().flatMap { position, run in
            (run.tasks ?? []).enumerated().map { row(of: $1, in: run, at: "runs.\(position).tasks.\($0)") }
        }
        if rows.isEmpty { return "" }
        let title = "Other machines, and steps that run once"
        let table = page.table(title, ["Work", "State", "Step", "Began", "Took"], left: 4, rows)
        return "<h3>\(page.localize(title))</h3>\(table)"
    }

    private func row(of task: BetweenWavesTaskSummary, in run: AvailabilityReport.Run, at path: String) -> HTMLMarkup {
        let style = task.state == .done ? "good" : task.needsAttention ? "bad" : "plain"
        let note = [run.id, task.reason.map(page.translate)].compactMap(\.self).joined(separator: ": ")
        let began: HTMLMarkup = task.startedAt.map(page.time) ?? ""
        let took: HTMLMarkup = task.startedAt == nil ? "" : page.duration(task.seconds, at: path + ".seconds")
        return """
            <th scope="row" class="l">\(page.untranslated(task.label))<span class="sub" translate="no">\(note)</span></th>\
            <td class="l">\(page.badge(task.state.label, style))</td>\
            <td class="l wrap">\(page.untranslated(task.stepsText))</td><td class="l">\(began)</td><td>\(took)</td>
            """
    }

    /// A table that compares two measurements of availability: by external probes, and by the readiness of the pods.
    var probes: HTMLMarkup {
        report.probes.isEmpty
            ? ""
            : page.table("Seen from outside", ReportColumns.probes, Array(report.probes.enumerated()), of: "probes")
    }

    var steps: HTMLMarkup {
        report.steps.isEmpty
            ? "" : page.table("Durations by step", ReportColumns.steps, Array(report.steps.enumerated()), of: "steps")
    }
}

extension HTMLPageFormatter {
    /// Keeps a table short: with more than 60 entries, returns only the 20 with the longest duration.
    func limitEntries<Entry>(_ entries: [Entry], by length: (Entry) -> Double) -> (entries: [Entry], omits: Bool) {
        let (most, longest) = (60, 20)
        guard entries.count > most else { return (entries, false) }
        return (Array(entries.sorted { length($0) > length($1) }.prefix(longest)), true)
    }

    /// Renders a note that the table lists only the longest entries, if `isTruncated` is true.
    func truncatedTableNote(_ isTruncated: Bool) -> HTMLMarkup {
        isTruncated ? note("These are the longest. The rest is in this file as JSON.") : ""
    }

    /// Renders a note that the chart is incomplete, if `isTruncated` is true.
    func truncatedChartNote(_ isTruncated: Bool) -> HTMLMarkup {
        isTruncated ? note("The rest is in this file as JSON.") : ""
    }
}
