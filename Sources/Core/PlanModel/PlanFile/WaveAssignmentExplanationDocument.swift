/// The JSON output of `evenkeel plan --explain NODE --output json`.
///
/// For each earlier wave, it says why the node cannot be in it (`rule`, `why`), or what moving it there would add
/// (`cost`).
package struct WaveAssignmentExplanationDocument: Hashable, Sendable, Encodable {
    struct AssignedWaveEntry: Hashable, Encodable {
        var wave: Int
        var version: String?
        var reason: String
        var earlier: [AlternativeWaveEntry]
    }

    struct AlternativeWaveEntry: Hashable, Encodable {
        var wave: Int
        var possible: Bool
        var rule: NodeWaveAssignmentExplanation.BlockingRule?
        var why: String?
        var cost: NodeWaveAssignmentExplanation.ExtraWavesAndEvictions?
    }

    private let apiVersion = "evenkeel/v1"
    private let kind = "Explanation"
    private var node: String
    private var waves: [AssignedWaveEntry]
    private var findings: [PlanFileFinding]
    private var passedOver: String?

    package init(_ explanation: NodeWaveAssignmentExplanation) {
        node = explanation.node
        waves = explanation.assignments.map { assignment in
            AssignedWaveEntry(
                wave: assignment.wave,
                version: assignment.version.map { "\($0)" },
                reason: assignment.reason,
                earlier: assignment.earlier.map(AlternativeWaveEntry.init)
            )
        }
        findings = explanation.findings.map(PlanFileFinding.init)
        passedOver = explanation.skipReason
    }
}

extension WaveAssignmentExplanationDocument.AlternativeWaveEntry {
    fileprivate init(_ alternative: NodeWaveAssignmentExplanation.AlternativeWave) {
        wave = alternative.wave
        switch alternative.verdict {
        case .forbidden(let blockingRule, let reason):
            possible = false
            rule = blockingRule
            why = reason
        case .possible(let extraCost):
            possible = true
            cost = extraCost
        }
    }
}
