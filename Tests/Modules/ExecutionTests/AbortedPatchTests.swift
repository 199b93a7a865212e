import Execution
import PlanModel
import Rollout
import Testing

struct AbortedPatchTests {
    private static func updates(_ targets: [String: [String]]) -> PlannedUpdates? {
        PlannedUpdates(byNode: targets.mapValues { $0.map { PackageUpdate(String($0.prefix(1)), from: nil, to: $0) } })
    }

    /// The run was to install `a1` and `b1` on three nodes, and has failed on the first.
    @Test(arguments: [
        (["failed": ["b1"], "second": ["a1", "b1"], "third": ["a1", "b1"]], true),
        (["second": ["a1"], "third": ["a1", "b1"]], true),
        (["failed": ["b1"]], true),
        (["other": ["a1", "c1"]], true),
        ([:], true),
        (["failed": ["b1"], "second": ["a2", "b1"], "third": ["a2", "b1"]], false),
        (["second": ["b1"], "third": ["b1"]], false),
        (["failed": ["a2", "b1"]], false),
        (["other": ["c1"]], false),
    ])
    func `a patch is the same while a node would get it again, or the updates are unknown`(
        pending: [String: [String]],
        isRepeated: Bool
    ) throws {
        var run = UnattendedRunSummary(id: "run-1", state: .aborted)
        (run.playbookDigest, run.cordonedNodes) = ("digest", ["failed"])
        run.updates = Self.updates(["failed": ["a1", "b1"], "second": ["a1", "b1"], "third": ["a1", "b1"]])
        #expect(try #require(AbortedPatch(run)).isRepeated(by: Self.updates(pending)) == isRepeated)
    }
}
