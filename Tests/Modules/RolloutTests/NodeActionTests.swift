import Testing

@testable import Rollout

/// What becomes of a node next, whatever people want of the run.
struct NodeActionTests {
    private static let modes: [RunMode] = [.normal, .pause, .stop, .stopSoon]

    @Test(arguments: [NodePhase.draining, .inMaintenance, .verifying, .returning], modes)
    func `no node that is half done goes back to service as it is`(phase: NodePhase, mode: RunMode) {
        var progress = NodeProgress()
        (progress.phase, progress.stepBegan) = (phase, true)
        #expect(NodeAction.next(progress, on: mode) != .release)
    }

    @Test(arguments: [NodePhase.admitted, .draining, .inMaintenance], [RunMode.pause, .stop, .stopSoon])
    func `an untouched node goes back at once where nothing new is to start`(phase: NodePhase, mode: RunMode) {
        var progress = NodeProgress()
        progress.phase = phase
        #expect(NodeAction.next(progress, on: mode) == .release)
    }

    @Test(arguments: NodePhase.allCases)
    func `an abort looks at every node that the run has`(phase: NodePhase) {
        var progress = NodeProgress()
        progress.phase = phase
        #expect(NodeAction.next(progress, on: .abort) == .rollBack)
    }
}
