import Testing

@testable import Rollout

/// Tests the next action for a node in each run mode.
struct NodeActionTests {
    private static let modes: [RunPauseOrStopMode] = [.normal, .pause, .stop, .stopSoon]

    @Test(arguments: [NodePhase.draining, .inMaintenance, .verifying, .returning], modes)
    func `a node with a started step is never simply uncordoned`(phase: NodePhase, mode: RunPauseOrStopMode) {
        var progress = NodeProgress()
        (progress.phase, progress.stepBegan) = (phase, true)
        #expect(NodeAction.next(progress, on: mode) != .release)
    }

    @Test(arguments: [NodePhase.admitted, .draining, .inMaintenance], [RunPauseOrStopMode.pause, .stop, .stopSoon])
    func `on a pause or stop, a node without a started step is uncordoned at once`(
        phase: NodePhase,
        mode: RunPauseOrStopMode
    ) {
        var progress = NodeProgress()
        progress.phase = phase
        #expect(NodeAction.next(progress, on: mode) == .release)
    }

    @Test(arguments: NodePhase.allCases)
    func `an abort applies to a node in every phase`(phase: NodePhase) {
        var progress = NodeProgress()
        progress.phase = phase
        #expect(NodeAction.next(progress, on: .abort) == .rollBack)
    }
}
