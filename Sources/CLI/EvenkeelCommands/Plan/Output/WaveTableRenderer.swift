import ClusterModel
import Planning
import Reporting

/// Renders the waves of a plan as a table. If there are many, the middle ones are folded into one row.
struct WaveTableRenderer {
    private let plan: Plan
    private let terms: OrchestratorWording
    private let style: TextLayoutOptions

    /// A table with more rows than this is shortened to its first and last rows.
    private static let maxRows = 16
    private static let (first, last) = (7, 4)

    /// Creates the table for a plan's waves.
    ///
    /// - Parameter terms: the words that the orchestrator uses for pods and PDBs, such as "task" in Swarm.
    init(_ plan: Plan, _ terms: OrchestratorWording, _ style: TextLayoutOptions) {
        self.plan = plan
        self.terms = terms
        self.style = style
    }

    var lines: [String] {
        if plan.waves.isEmpty { return [] }
        let showsVersion = Set(plan.waves.map(\.version)).count > 1
        var columns: [TextTable.Column] = [.right("WAVE")]
        if showsVersion { columns.append(.left("TO")) }
        columns += [
            .left("NODES"), .right("\(terms.pod.uppercased())S"),
            .left("TIGHTEST \(terms.limit.uppercased())", mayShrink: true),
        ]
        var table = TextTable(columns)
        let rows = waveGroups
        let isFolded = !style.isVerbose && rows.count > Self.maxRows
        let width = max(24, style.width - 56 - (showsVersion ? 9 : 0))
        for (index, run) in rows.enumerated() {
            if isFolded, index == Self.first {
                table.add(fold(rows[Self.first..<(rows.count - Self.last)], showsVersion))
            }
            if isFolded, (Self.first..<(rows.count - Self.last)).contains(index) { continue }
            for (line, nodes) in names(run, width).enumerated() {
                let wave = run[0]
                var cells = [line > 0 ? "" : numbers(run)]
                if showsVersion { cells.append(line > 0 ? "" : wave.version.map { "\($0)" } ?? "") }
                let pods = run.reduce(0) { $0 + $1.moves.count }
                cells += [nodes, line > 0 ? "" : "\(pods)", line > 0 ? "" : tightestLimit(of: wave)]
                table.add(cells.map { TextTable.Cell($0) })
            }
        }
        return table.render(width: style.width, color: style.usesColor).split(separator: "\n").map(String.init)
    }

    /// The waves of each table row. Consecutive similar waves share a row if each has one node and no evictions.
    private var waveGroups: [[Wave]] {
        var runs: [[Wave]] = []
        for wave in plan.waves {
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
        let canary = wave.isCanary ? "canary, watched for \(soak)" : nil
        let tightest = wave.budgets.min { ($0.headroom(in: wave), $0.budget) < ($1.headroom(in: wave), $1.budget) }
        let budget = tightest.map { "\($0.budget): \($0.allowed.counted(terms.pod)) at a time" }
        let notes = [canary, budget].compactMap(\.self)
        if !notes.isEmpty { return notes.joined(separator: "; ") }
        return wave.moves.isEmpty && wave.nodes.count == 1 && wave.reason == Wave.controlPlaneReason ? wave.reason : "-"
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
