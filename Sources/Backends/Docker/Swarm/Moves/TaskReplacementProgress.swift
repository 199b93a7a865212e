/// How far the new tasks are that take over from those on a host.
///
/// With each update of a service, the engine keeps one task of each replica and stops the others, whether the one it keeps is
/// healthy or not (`manager/orchestrator/update/updater.go` of SwarmKit). So nobody may write while a new task is on its way:
/// the one that serves might be stopped.
struct TaskReplacementProgress {
    private let oldTasks: [SwarmTask]
    private let newTasks: [SwarmTask]

    /// - Parameter tasks: those of one service.
    init(_ tasks: [SwarmTask], from host: String) {
        let present = tasks.filter { $0.isLive && !$0.isStopping && $0.slot > 0 }
        oldTasks = present.filter { $0.node == host }
        let slots = Set(oldTasks.map(\.slot))
        newTasks = present.filter { $0.node != host && slots.contains($0.slot) }
    }

    /// A new task is there, or will be in a moment, and nobody knows yet whether it gets healthy.
    var isPending: Bool { newTasks.contains { $0.state < .running } }

    /// The same, but for tasks that have failed and wait for their next try: the engine prefers those that run to them.
    var isUnsafeToUpdate: Bool { newTasks.contains(where: Self.isStarting) }

    /// Whether a new task is on its way while the old one serves, whichever host that leaves.
    static func isUnsafeToUpdate(_ tasks: [SwarmTask]) -> Bool {
        Set(tasks.compactMap(\.node)).contains { TaskReplacementProgress(tasks, from: $0).isUnsafeToUpdate }
    }

    /// Whether any new task is on its way on another host, also where the old one has gone by now.
    static func isStarting(_ tasks: [SwarmTask], besides host: String) -> Bool {
        tasks.contains { $0.node != host && isStarting($0) }
    }

    private static func isStarting(_ task: SwarmTask) -> Bool {
        task.state < .running && task.desiredState == .running && task.node != nil
    }
}
