import PlanModel

/// Renders the explanation of why the plan does not drain a node in an earlier wave.
struct WaveAssignmentExplanationRenderer {
    private let explanation: NodeWaveAssignmentExplanation

    init(_ explanation: NodeWaveAssignmentExplanation) { self.explanation = explanation }

    func text(_ style: TextLayoutOptions) -> String {
        var style = style
        style.isVerbose = true
        let obstacles = [DrainObstacleRenderer(explanation.findings).lines(style)]
        let effects = PlanWarningsRenderer(explanation.findings, isVerbose: true).paragraphs(style)
        let findings = (obstacles + effects).filter { !$0.isEmpty }.map { $0.joined(separator: "\n") }
        if explanation.assignments.isEmpty { return ([notPlannedText] + findings).joined(separator: "\n\n") }
        return (explanation.assignments.map(text) + findings)
            .joined(separator: "\n\n")
    }

    private var notPlannedText: String {
        if let why = explanation.skipReason { return "\(explanation.node) stays in service: \(why)." }
        if explanation.isMaintainedMachine {
            return
                "\(explanation.node) is an external host, so it is not in a wave. External hosts are handled one at a time, before the nodes."
        }
        let isBlocked = explanation.findings.contains { $0.severity == .obstacle }
        return "\(explanation.node) \(isBlocked ? "cannot be drained:" : "is not in any wave.")"
    }

    private func text(_ assignment: NodeWaveAssignmentExplanation.AssignedWave) -> String {
        let goal = assignment.version.map { " (upgrade to \($0))" } ?? ""
        let headline = "\(explanation.node) is in wave \(assignment.wave)\(goal): \(assignment.reason)"
        if assignment.earlier.isEmpty { return headline + "\n  It cannot be moved to an earlier wave." }
        return ([headline, "Why not earlier:"] + grouped(assignment.earlier)).joined(separator: "\n")
    }

    /// Renders, for each earlier wave, why the node cannot be drained in that wave. Consecutive waves with the same
    /// explanation share a line.
    private func grouped(_ alternatives: [NodeWaveAssignmentExplanation.AlternativeWave]) -> [String] {
        var groups: [(first: Int, last: Int, text: String)] = []
        for alternative in alternatives {
            let text = text(alternative.verdict)
            if let last = groups.last, last.text == text {
                groups[groups.count - 1].last = alternative.wave
            } else {
                groups.append((alternative.wave, alternative.wave, text))
            }
        }
        return groups.map { group in
            let waves = group.first == group.last ? "wave \(group.first)" : "waves \(group.first) to \(group.last)"
            return "  \(waves): \(group.text)"
        }
    }

    private func text(_ verdict: NodeWaveAssignmentExplanation.WaveFeasibility) -> String {
        switch verdict {
        case .forbidden(let rule, let why): "\(why) [\(rule.rawValue)]"
        case .possible(nil): "also possible"
        case .possible(let cost?): "also possible, and the plan would need \(text(cost))"
        }
    }

    private func text(_ cost: NodeWaveAssignmentExplanation.ExtraWavesAndEvictions) -> String {
        let parts = [(cost.waves, "wave"), (cost.rounds, "round"), (cost.evictions, "eviction")].filter { $0.0 != 0 }
        let differences = parts.map { count, noun in
            "\(abs(count)) \(noun)\(abs(count) == 1 ? "" : "s") \(count > 0 ? "more" : "fewer")"
        }
        let total = differences.isEmpty ? "the same number of waves and evictions" : differences.joined(separator: ", ")
        if cost.nodesLeftOut <= 0 { return total }
        return
            "\(total), and \(cost.nodesLeftOut) other node\(cost.nodesLeftOut == 1 ? "" : "s") would be blocked"
    }
}
