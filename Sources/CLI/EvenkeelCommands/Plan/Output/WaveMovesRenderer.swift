import ClusterModel
import Planning
import Reporting

/// Where each pod of a wave can go, in the order in which they leave, and every budget that is spent.
struct WaveMovesRenderer {
    private let wave: Wave
    /// Pods that nothing recreates, as somebody has accepted.
    private let lost: Set<PodID>
    private let terms: OrchestratorWording

    /// - Parameter terms: what the readers call things.
    init(_ wave: Wave, of plan: Plan, _ terms: OrchestratorWording) {
        (self.wave, self.terms) = (wave, terms)
        lost = Set(plan.findings.filter { $0.rule == .barePod }.compactMap(\.pod))
    }

    var lines: [String] {
        var table = TextTable([.left(terms.pod.uppercased()), .left("FROM"), .left("TO")])
        for move in wave.moves { table.add(["\(move.pod)", move.from, destination(move)].map { TextTable.Cell($0) }) }
        let moves = table.render(color: false).split(separator: "\n").map { "  \($0)" }
        let budgets = wave.budgets.map { use in
            "  uses \(use.budget)\(use.isDefault ? " (default)" : ""): \(use.evictions) of \(use.allowed * wave.rounds), "
                + "\(use.headroom(in: wave)) left"
        }
        return ["Wave \(wave.number): \(wave.nodes.joined(separator: ", "))"]
            + (moves.isEmpty ? ["  no \(terms.pod) moves"] : moves) + budgets
    }

    private func destination(_ move: PlannedMove) -> String {
        if move.to != move.from { return move.to }
        return lost.contains(move.pod) ? "nowhere: nothing recreates it (waived)" : "waits for \(move.from)"
    }
}
