import ClusterModel
import PlanModel
import Rollout
import Testing

@testable import EvenkeelCommands

/// Tests the wave events that hooks receive while nodes of several planned waves are out at once.
struct PlannedWaveTrackerTests {
    private static let plan = [["a", "b"], ["c"]].enumerated().map { index, nodes in
        Wave(number: index + 1, rounds: 1, nodes: nodes, moves: [])
    }

    private static func waveEvents(of waves: PlannedWaveTracker, _ events: [RunEvent]) -> [String] {
        var waves = waves
        return events.flatMap { waves.translate($0) }.compactMap { event in
            switch event {
            case .waveAdmitted(let wave, _): "\(wave) starts"
            case .waveFinished(let wave): "\(wave) ends"
            default: nil
            }
        }
    }

    @Test func `each wave of the plan starts and ends once, though the run has only one`() {
        let events: [RunEvent] = [
            .waveAdmitted(wave: 1, healthy: []), .cordoned(node: "a"), .cordoned(node: "c"), .cordoned(node: "b"),
            .verified(node: "c"), .uncordoned(node: "c"), .recovered(node: "c"), .verified(node: "a"),
            .uncordoned(node: "a"), .verified(node: "b"), .uncordoned(node: "b"), .waveFinished(wave: 1),
        ]
        let whole = ["1 starts", "2 starts", "2 ends", "1 ends"]
        #expect(Self.waveEvents(of: PlannedWaveTracker(Self.plan), events) == whole)
        // A new process resumes after the eighth event.
        let start = Instant(milliseconds: 0)
        let past = events.prefix(8).map { TimestampedRunEvent(at: start, event: $0) }
        #expect(
            Self.waveEvents(of: PlannedWaveTracker(Self.plan, after: past), Array(events.dropFirst(8))) == [
                "1 ends"
            ]
        )
    }

    @Test func `a node that is uncordoned before its maintenance does not end a wave`() {
        let events: [RunEvent] = [.cordoned(node: "c"), .drained(node: "c"), .uncordoned(node: "c")]
        #expect(Self.waveEvents(of: PlannedWaveTracker(Self.plan), events) == ["2 starts"])
    }
}
