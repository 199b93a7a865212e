import ClusterModel
import Operations
import PlanModel
import Reporting

/// Renders the waves of a plan as a table. If there are many, the middle ones are folded into one row.
struct WaveTableRenderer {
    private let plan: Plan
    private let terms: PlatformSpecificTerminology
    private let style: TextLayoutOptions

    /// A table with more rows than this is shortened to its first and last rows.
    private static let maxRows = 16
    private static let shownRows = (first: 7, last: 4)
    /// How many rows are shown at the start and end of a long section. Run-once steps and other work between waves
    /// separate the sections. That work is never hidden.
    private static let shownRowsOfSection = (first: 3, last: 1)
    /// A plan with updates needs a part of the screen for them.
    private static let maxRowsBesideUpdates = 4
    private static let shownRowsBesideUpdates = (first: 2, last: 1)
    /// A placeholder in the rows for work between waves. The real text replaces it after the columns are aligned.
    private static let workMark = "*"

    /// Creates the table for a plan's waves.
    ///
    /// - Parameter terms: the words that the orchestrator uses for pods and PDBs, such as "task" in Swarm.
    init(_ plan: Plan, _ terms: PlatformSpecificTerminology, _ style: TextLayoutOptions) {
        var expected = plan
        expected.waves = plan.expectedWaves
        self.plan = expected
        self.terms = terms
        self.style = style
    }

    var lines: [String] {
        let sequence = PlanExecutionOutline(plan)
        let showsVersion = sequence.hasSeveralVersions
        if plan.waves.isEmpty { return linesWithoutWaves(sequence.sections.flatMap(\.work), showsVersion) }
        var columns: [TextTable.Column] = [.right("WAVE")]
        if showsVersion { columns.append(.left("TO")) }
        columns += [
            .left("NODES"), .right("\(terms.pod.uppercased())S"),
            .left("TIGHTEST \(terms.limit.uppercased())", mayShrink: true),
        ]
        var table = TextTable(columns)
        let groups = sequence.sections.map { waveGroups($0.waves) }
        let hasUpdates = plan.updates != nil
        let isLong = !style.isVerbose && groups.joined().count > (hasUpdates ? Self.maxRowsBesideUpdates : Self.maxRows)
        let shown =
            hasUpdates ? Self.shownRowsBesideUpdates : groups.count == 1 ? Self.shownRows : Self.shownRowsOfSection
        var workByRow: [Int: String] = [:]
        for (section, rows) in zip(sequence.sections, groups) {
            for work in section.work {
                workByRow[table.rows.count] = style.localize(work.text)
                let version = showsVersion ? [work.version.map { "\($0)" } ?? ""] : []
                table.add((["-"] + version + [Self.workMark]).map { TextTable.Cell($0) })
            }
            let isFolded = isLong && rows.count > shown.first + shown.last + 1
            let hidden = isFolded ? shown.first..<(rows.count - shown.last) : 0..<0
            for (index, run) in rows.enumerated() {
                if isFolded, index == hidden.lowerBound { table.add(fold(rows[hidden], showsVersion)) }
                if !hidden.contains(index) { for cells in cells(of: run, showsVersion) { table.add(cells) } }
            }
        }
        let lines = table.render(width: style.width, color: style.usesColor).split(separator: "\n").map(String.init)
        // Some rows describe work between two waves. Their text spans the remaining columns, so that a long name does
        // not widen the table.
        return lines.enumerated().flatMap { index, line -> [String] in
            guard let text = workByRow[index - 1] else { return [line] }
            return wrapped(text, after: String(line.dropLast(Self.workMark.count)))
        }
    }

    private func linesWithoutWaves(_ work: [PlanExecutionOutline.StepBetweenWaves], _ showsVersion: Bool) -> [String] {
        if work.isEmpty { return [] }
        return ["Sequence"]
            + work.flatMap { work -> [String] in
                let version = showsVersion ? work.version.map { "\($0)  " } : nil
                return wrapped(style.localize(work.text), after: "    " + (version ?? ""))
            }
    }

    private func wrapped(_ text: String, after start: String) -> [String] {
        let indent = String(repeating: " ", count: start.count + 2)
        return TextWrapper.lines(text, width: style.width, first: start, rest: indent)
    }

    /// Returns the rows for a group of waves. The names of the nodes might need several rows.
    private func cells(of run: [Wave], _ showsVersion: Bool) -> [[TextTable.Cell]] {
        let (wave, pods) = (run[0], run.reduce(0) { $0 + $1.moves.count })
        let width = max(24, style.width - 56 - (showsVersion ? 9 : 0))
        return names(run, width).enumerated().map { line, nodes in
            var cells = [line > 0 ? "" : numbers(run)]
            if showsVersion { cells.append(line > 0 ? "" : wave.version.map { "\($0)" } ?? "") }
            cells += [nodes, line > 0 ? "" : "\(pods)", line > 0 ? "" : tightestLimit(of: wave)]
            return cells.map { TextTable.Cell($0) }
        }
    }

    /// Groups waves into table rows. Consecutive waves share a row if each has one node, no evictions, and the same
    /// explanation text.
    private func waveGroups(_ waves: [Wave]) -> [[Wave]] {
        var runs: [[Wave]] = []
        for wave in waves {
            if let last = runs.last?.last, isAlike(last, wave) {
                runs[runs.count - 1].append(wave)
            } else {
                runs.append([wave])
            }
        }
        return runs
    }

    private func isAlike(_ one: Wave, _ other: Wave) -> Bool {
        [one, other].allSatisfy { $0.nodes.count == 1 && $0.moves.isEmpty && !$0.isCanary }
            && one.reason == other.reason && one.version == other.version
    }

    private func numbers(_ run: [Wave]) -> String {
        run.count == 1 ? "\(run[0].number)" : "\(run[0].number)-\(run[run.count - 1].number)"
    }

    /// Wraps the node names to `width` columns. A long list is cut to one line, unless `--verbose` is set.
    private func names(_ run: [Wave], _ width: Int) -> [String] {
        let nodes = run.flatMap(\.nodes)
        let all = TextWrapper.list(nodes, width: width, indent: "")
        if all.count == 1 || style.isVerbose || nodes.count <= 3 { return all }
        let count = "\(nodes.count): "
        return TextWrapper.list(nodes, width: width, indent: count, maxLines: 1) { _ in "…" }
    }

    private func tightestLimit(of wave: Wave) -> String {
        let soak = plan.policy.canary.map { DurationFormatter.text($0.soak) } ?? ""
        let canary = wave.isCanary ? "canary, observed for \(soak)" : nil
        let tightest = wave.budgets.min { ($0.headroom(in: wave), $0.budget) < ($1.headroom(in: wave), $1.budget) }
        let budget = tightest.map { "\($0.budget): \($0.allowed.counted(terms.pod)) at a time" }
        let notes = [canary, budget].compactMap(\.self)
        if !notes.isEmpty { return notes.joined(separator: "; ") }
        let isControlPlane = [Wave.controlPlaneReason, Wave.laterControlPlaneReason].contains(wave.reason)
        return wave.moves.isEmpty && isControlPlane ? wave.reason : "-"
    }

    private func fold(_ runs: ArraySlice<[Wave]>, _ showsVersion: Bool) -> [TextTable.Cell] {
        let waves = runs.flatMap(\.self)
        let nodes = waves.reduce(0) { $0 + $1.nodes.count }
        let pods = waves.reduce(0) { $0 + $1.moves.count }
        let names = "\(nodes.counted("node")) in waves \(waves[0].number) to \(waves[waves.count - 1].number)"
        return (["…"] + (showsVersion ? [""] : []) + [names, "\(pods)", "(all waves: --verbose)"]).map {
            TextTable.Cell($0)
        }
    }
}

extension DisruptionBudgetUsage {
    /// Returns how many more evictions the PDB would allow in this wave.
    func headroom(in wave: Wave) -> Int { allowed * wave.rounds - evictions }
}
