import ClusterModel
import Rollout
import Testing

struct LargeRunCopyTests {
    private let now = Instant(milliseconds: 0)

    @Test func `an event is saved before its own node is changed again, and delays no other node`() {
        var unsaved = UnsavedRunEvents()
        let mayWait = [RunEvent.verified(node: "a"), .rebooting(node: "b", step: 0, bootID: "1"), .finished].map {
            unsaved.add($0, at: now)
        }
        #expect(mayWait == [true, false, false] && unsaved.dueAt == now + .seconds(3))
        #expect(unsaved.mustBeSaved(before: .uncordon(node: "a")) && !unsaved.mustBeSaved(before: .uncordon(node: "c")))
    }

    @Test func `a finished step is saved without a delay`() {
        var unsaved = UnsavedRunEvents()
        _ = unsaved.add(
            .stepFinished(node: "a", step: 0, report: PlaybookStepResult(name: "patch", outcome: .done)),
            at: now
        )
        _ = unsaved.add(.drained(node: "b"), at: now)
        #expect(unsaved.dueAt == now)
    }
}
