import ClusterModel

/// The reasons why a service's tasks cannot be moved now. Each reason comes with advice for the user.
struct SwarmServiceEvictionRisks {
    private(set) var risks: [EvictionRisk] = []

    init(_ service: SwarmService, _ affinity: [NodeSelectorTerm], _ nodes: [Node]) {
        if service.mode == .job, !service.alwaysReplacesStoppedTasks {
            add(
                "\(service.name) is a job that Swarm does not restart once it is stopped",
                "add --jobs wait:30m so that the drain waits for the job to finish"
            )
        }
        guard case .replicated(let replicas) = service.mode else { return }
        // Never move tasks during an unfinished update by a user or another tool. The move would continue that update,
        // and replace working tasks with possibly broken ones.
        if let update = service.blockingUpdate {
            let why: LocalizableMessage = "\(update.words), and moving a task would resume that rollout"
            risks.append(.immovable(why: why, fix: LocalizableMessage(update.fix)))
        }
        let eligibleNodes = nodes.filter { node in affinity.isEmpty || affinity.contains { $0.matches(node) } }
        guard TaskMoveStrategy(of: service) == .stay || eligibleNodes.count <= 1 else { return }
        if !service.alwaysReplacesStoppedTasks {
            add(
                """
                the restart policy of \(service.name) may prevent it from starting again after it is stopped in place \
                for the maintenance
                """,
                "set the service's restart condition to `any`, with unlimited attempts"
            )
        }
        if replicas > 1, eligibleNodes.count > 1 {
            let data = service.mounts.first(where: \.mayLeaveDataBehind)?.source
            add(
                data.map {
                    "\(service.name) stores data in \($0) on its current host, and a replacement on another host would start without that data"
                }
                    ?? """
                    \(service.name) is configured to stay on its host but has several tasks, so Swarm would start a \
                    replacement elsewhere
                    """,
                "to allow the move anyway, label the service \(TaskMoveStrategy.label)=start-first; otherwise create one service per host"
            )
        }
    }

    private mutating func add(_ why: LocalizableMessage, _ fix: LocalizableMessage) {
        risks.append(.forbidden(why: why, fix: fix))
    }
}
