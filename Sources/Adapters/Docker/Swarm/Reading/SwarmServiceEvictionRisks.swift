import ClusterModel

/// The reasons why a service's tasks cannot be moved now. Each reason comes with advice for the user.
struct SwarmServiceEvictionRisks {
    private(set) var risks: [EvictionRisk] = []

    init(_ service: SwarmService, _ affinity: [NodeSelectorTerm], _ nodes: [Node]) {
        if service.mode == .job, !service.alwaysReplacesStoppedTasks {
            add(
                "\(service.name) is a job that Swarm does not start again once it was stopped",
                "let the drain wait until it has ended: --jobs wait:30m"
            )
        }
        guard case .replicated(let replicas) = service.mode else { return }
        // Never move tasks during an unfinished update by a user or another tool. The move would continue that update,
        // and replace working tasks with possibly broken ones.
        if let update = service.blockingUpdate {
            let why: LocalizableMessage = "\(update.words), and any change of the service would go on with it"
            risks.append(.immovable(why: why, fix: LocalizableMessage(update.fix)))
        }
        let eligibleNodes = nodes.filter { node in affinity.isEmpty || affinity.contains { $0.matches(node) } }
        guard TaskMoveStrategy(of: service) == .stay || eligibleNodes.count <= 1 else { return }
        if !service.alwaysReplacesStoppedTasks {
            add(
                "\(service.name) stays with its host, and its restart policy may not start it again afterwards",
                "set its restart condition to any, without a limit of attempts"
            )
        }
        if replicas > 1, eligibleNodes.count > 1 {
            let data = service.mounts.first(where: \.mayLeaveDataBehind)?.source
            add(
                data.map { "\(service.name) keeps data in \($0) of its host: on another host it starts without that" }
                    ?? "\(service.name) is to stay with its host, but Swarm starts one of several tasks elsewhere",
                "label the service \(TaskMoveStrategy.label)=start-first if that will do, or make a service for each host"
            )
        }
    }

    private mutating func add(_ why: LocalizableMessage, _ fix: LocalizableMessage) {
        risks.append(.forbidden(why: why, fix: fix))
    }
}
