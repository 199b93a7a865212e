import ClusterModel
import Testing

@testable import Rollout

/// Tests the next action for a node in each run mode.
struct NodeActionTests {
    private static let modes: [RunPauseOrStopMode] = [.normal, .pause, .stop, .stopSoon]

    private func progress(in phase: NodePhase) -> NodeProgress {
        let reached = NodePhase.allCases.prefix { $0 != phase } + [phase]
        var progress = NodeProgress(stepCount: 1)
        (progress.isAdmitted, progress.isCordoned) = (reached.contains(.admitted), reached.contains(.draining))
        (progress.isDrained, progress.stepsDone) = (
            reached.contains(.inMaintenance), reached.contains(.verifying) ? 1 : 0
        )
        (progress.isVerified, progress.hasReturned) = (reached.contains(.returning), reached.contains(.returned))
        progress.hasRecovered = reached.contains(.recovered)
        if phase == .failed { progress.failure = NodeProgress.Failure(phase: .returned, reason: "not Ready") }
        if phase == .skipped { progress.skipCode = .other }
        #expect(progress.phase == phase)
        return progress
    }

    @Test(arguments: [NodePhase.draining, .inMaintenance, .verifying, .returning], modes)
    func `a node with a started step is never simply uncordoned`(phase: NodePhase, mode: RunPauseOrStopMode) {
        var progress = progress(in: phase)
        progress.stepBegan = true
        #expect(NodeAction.next(progress, on: mode) != .release)
    }

    @Test(arguments: [NodePhase.admitted, .draining, .inMaintenance], [RunPauseOrStopMode.pause, .stop, .stopSoon])
    func `on a pause or stop, a node without a started step is uncordoned at once`(
        phase: NodePhase,
        mode: RunPauseOrStopMode
    ) {
        let progress = progress(in: phase)
        #expect(NodeAction.next(progress, on: mode) == .release)
    }

    @Test(arguments: NodePhase.allCases)
    func `an abort applies to a node in every phase`(phase: NodePhase) {
        let progress = progress(in: phase)
        #expect(NodeAction.next(progress, on: .abort) == .rollBack)
    }
}
