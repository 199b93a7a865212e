/// Tracks the new tasks that replace a service's tasks on one host.
///
/// Do not update the service during the replacement. An update keeps only one task per replica, and ignores health
/// (SwarmKit, `manager/orchestrator/update/updater.go`). So it could stop the old task that still serves traffic.
struct TaskReplacementProgress {
    private let oldTasks: [SwarmTask]
    private let newTasks: [SwarmTask]

    /// Finds a service's tasks on `host`, and the new tasks that replace them on other hosts.
    ///
    /// - Parameter tasks: the tasks of one service.
    init(_ tasks: [SwarmTask], from host: String) {
        let present = tasks.filter { $0.isLive && !$0.isStopping && $0.slot > 0 }
        oldTasks = present.filter { $0.node == host }
        let slots = Set(oldTasks.map(\.slot))
        newTasks = present.filter { $0.node != host && slots.contains($0.slot) }
    }

    /// True if a new task exists but is not yet running and healthy.
    var isPending: Bool { newTasks.contains { $0.state < .running } }

    /// True while a new task is starting. Updating the service at that time could stop the old task. After the new task
    /// has failed, an update is safe, because Swarm keeps the old task.
    var isUnsafeToUpdate: Bool { newTasks.contains(where: Self.isStarting) }

    /// True if, on any host, a replacement task is starting while the old task still serves traffic. Updating the
    /// service now could stop the old task.
    static func isUnsafeToUpdate(_ tasks: [SwarmTask]) -> Bool {
        Set(tasks.compactMap(\.node)).contains { TaskReplacementProgress(tasks, from: $0).isUnsafeToUpdate }
    }

    /// True if a task is starting on another host than `host`. The old task might already be gone.
    static func isStarting(_ tasks: [SwarmTask], besides host: String) -> Bool {
        tasks.contains { $0.node != host && isStarting($0) }
    }

    private static func isStarting(_ task: SwarmTask) -> Bool {
        task.state < .running && task.desiredState == .running && task.node != nil
    }
}
