/// The progress of the new tasks that replace a service's tasks on one host.
///
/// On each service update, Swarm keeps one task per replica, healthy or not, and stops the others (SwarmKit,
/// `manager/orchestrator/update/updater.go`). While a new task is starting, its replica has two tasks. So an update at
/// that time could stop the old task, which is the one that serves traffic.
struct TaskReplacementProgress {
    private let oldTasks: [SwarmTask]
    private let newTasks: [SwarmTask]

    /// - Parameter tasks: the tasks of one service.
    init(_ tasks: [SwarmTask], from host: String) {
        let present = tasks.filter { $0.isLive && !$0.isStopping && $0.slot > 0 }
        oldTasks = present.filter { $0.node == host }
        let slots = Set(oldTasks.map(\.slot))
        newTasks = present.filter { $0.node != host && slots.contains($0.slot) }
    }

    /// True if a new task exists but is not yet running and healthy.
    var isPending: Bool { newTasks.contains { $0.state < .running } }

    /// True if a new task is starting, so that a service update could stop the old task. A failed new task that waits
    /// for a retry is no such risk: in an update, Swarm keeps the running task instead.
    var isUnsafeToUpdate: Bool { newTasks.contains(where: Self.isStarting) }

    /// True if a new task is starting while its old task still serves, on any host.
    static func isUnsafeToUpdate(_ tasks: [SwarmTask]) -> Bool {
        Set(tasks.compactMap(\.node)).contains { TaskReplacementProgress(tasks, from: $0).isUnsafeToUpdate }
    }

    /// True if any of the tasks is starting on a host other than `host`, even if the task that it replaces is already
    /// gone.
    static func isStarting(_ tasks: [SwarmTask], besides host: String) -> Bool {
        tasks.contains { $0.node != host && isStarting($0) }
    }

    private static func isStarting(_ task: SwarmTask) -> Bool {
        task.state < .running && task.desiredState == .running && task.node != nil
    }
}
