import ClusterModel
import Rollout
import Testing

@testable import EvenkeelCommands

struct EvictionRefusalTests {
    @Test func `the refusals of each pod are recent for 30 seconds`() {
        var refusals = EvictionErrorDeduplicator()
        let answers = [("a", 0), ("a", 29), ("a", 30), ("b", 30)].map { name, second in
            let (pod, now) = (PodID(namespace: "shop", name: name), Instant(milliseconds: Int64(second) * 1000))
            return refusals.isRecent(
                .evictionRefused(node: "n", pod: pod, uid: name, reason: "PDB", retryAt: now),
                at: now
            )
        }
        #expect(answers == [true, true, false, true])
    }
}
