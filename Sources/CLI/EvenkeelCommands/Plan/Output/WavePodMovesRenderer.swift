import ClusterModel
import PlanModel
import Reporting

/// Lists the pods of a wave in eviction order, each with its target node. Also lists the PDBs that cover these
/// evictions.
struct WavePodMovesRenderer {
    private let wave: Wave
    /// These pods are not recreated after their eviction. The user has explicitly accepted that.
    private let podsWithoutController: Set<PodID>
    private let terms: PlatformSpecificTerminology

    /// Creates the renderer for one wave.
    ///
    /// - Parameter terms: the words that the orchestrator uses for pods and PDBs, such as "task" in Swarm.
    init(_ wave: Wave, of plan: Plan, _ terms: PlatformSpecificTerminology) {
        (self.wave, self.terms) = (wave, terms)
        podsWithoutController = Set(
            plan.findings.filter { [.barePod, .awaitedPod].contains($0.rule) }.compactMap(\.pod)
        )
    }

    var lines: [String] {
        var table = TextTable([.left(terms.pod.uppercased()), .left("FROM"), .left("TO")])
        for move in wave.moves { table.add(["\(move.pod)", move.from, destination(move)].map { TextTable.Cell($0) }) }
        let moves = table.render(color: false).split(separator: "\n").map { "  \($0)" }
        let budgets = wave.budgets.map { use in
            "  \(use.budget)\(use.isDefault ? " (default)" : ""): \(use.evictions) of \(use.allowed * wave.rounds) "
                + "allowed evictions used, \(use.headroom(in: wave)) left"
        }
        return ["Wave \(wave.number): \(wave.nodes.joined(separator: ", "))"]
            + (moves.isEmpty ? ["  no \(terms.pod) moves"] : moves) + budgets
    }

    private func destination(_ move: PlannedPodMove) -> String {
        if move.to != move.from { return move.to }
        return podsWithoutController.contains(move.pod)
            ? "not recreated (waived)" : "waits for \(move.from) to return"
    }
}
