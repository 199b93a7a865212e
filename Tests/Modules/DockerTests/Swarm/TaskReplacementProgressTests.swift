import Testing

@testable import Docker

struct TaskReplacementProgressTests {
    /// A task, by default of the first replica.
    private func task(_ host: String?, _ state: String, wanted: String = "running", slot: Int64 = 1) -> SwarmTask {
        SwarmTask(
            json: .object([
                "ID": .string("\(host ?? "-") \(state)"), "Slot": .integer(slot), "NodeID": .string(host ?? ""),
                "Status": .object(["State": .string(state)]), "DesiredState": .string(wanted),
            ])
        )
    }

    @Test func `a service update is risky while a new task starts`() {
        let progress = TaskReplacementProgress([task("w1", "running"), task("w2", "starting")], from: "w1")
        #expect(progress.isPending && progress.isUnsafeToUpdate)
    }

    @Test func `a move can be reverted while a failed task waits for its retry`() {
        let progress = TaskReplacementProgress(
            [task("w1", "running"), task("w2", "ready", wanted: "ready")],
            from: "w1"
        )
        #expect(progress.isPending && !progress.isUnsafeToUpdate)
    }

    @Test func `a move can be reverted while its new task has no host`() {
        let progress = TaskReplacementProgress([task("w1", "running"), task(nil, "pending")], from: "w1")
        #expect(progress.isPending && !progress.isUnsafeToUpdate)
    }

    @Test(
        arguments: [
            [("w2", "running", 1)], [("w2", "starting", 2)], [],
        ] as [[(String, String, Int64)]]
    )
    func `a running replacement, another replica, or no new task is no risk`(others: [(String, String, Int64)]) {
        let tasks = others.map { task($0.0, $0.1, slot: $0.2) }
        let progress = TaskReplacementProgress([task("w1", "running")] + tasks, from: "w1")
        #expect(!progress.isPending && !progress.isUnsafeToUpdate)
    }

    @Test func `a starting task counts on every host except the drained one`() {
        let tasks = [
            task("w1", "running"), task("w2", "starting", slot: 2), task("w3", "ready", wanted: "ready", slot: 3),
        ]
        #expect(TaskReplacementProgress.isStarting(tasks, besides: "w1"))
        #expect(!TaskReplacementProgress.isStarting(tasks, besides: "w2"))
    }

    @Test func `a change for one host is not reverted while a task is leaving another host`() {
        let gone = [task("w3", "running")]
        #expect(
            TaskReplacementProgress.isUnsafeToUpdate(
                gone + [task("w2", "running", slot: 2), task("w4", "starting", slot: 2)]
            )
        )
        #expect(!TaskReplacementProgress.isUnsafeToUpdate(gone + [task("w4", "starting", slot: 2)]))
    }
}
