import BackendAPI
import ClusterModel

/// Finds the problems that a swarm has now, or would have during maintenance of its hosts.
struct SwarmHealthChecks {
    private(set) var problems: [HealthProblem] = []
    private let state: SwarmState
    private let placement: SwarmPlacementRules

    /// Runs the health checks on the state of a swarm.
    ///
    /// - Parameter isRunActive: if true, a run's temporary changes are not reported as problems.
    init(_ state: SwarmState, nodes: [Node], isRunActive: Bool) {
        self.state = state
        placement = SwarmPlacementRules(nodes, state)
        checkManagers()
        checkHosts()
        for service in state.services.sorted(by: { $0.name < $1.name }) where service.mode != .job {
            checkService(at: service)
        }
        if !isRunActive { checkLeftoverChanges() }
    }

    private mutating func add(
        _ check: String,
        _ severity: HealthProblem.Severity,
        _ subject: String,
        _ message: String,
        fix: String
    ) {
        problems.append(HealthProblem(check, severity, subject, message, fix: fix))
    }

    private func name(_ host: SwarmNode) -> String { state.hosts.name(of: host.id) ?? host.id }

    private mutating func checkManagers() {
        let managers = state.nodes.filter(\.isManager)
        let toleratedFailures = (managers.count - 1) / 2
        if toleratedFailures == 0 {
            add(
                "managers",
                .warning,
                "",
                "the swarm has only \(managers.count.counted("manager")), so losing a manager would make the swarm unmanageable",
                fix: "run three managers for high availability: `docker node promote HOST`"
            )
        } else if managers.count.isMultiple(of: 2) {
            add(
                "managers",
                .note,
                "",
                "\(managers.count) managers provide no more fault tolerance than \(managers.count - 1)",
                fix: "promote another host to manager, or demote a manager"
            )
        }
        let unavailable = managers.filter { !$0.isReady }.map(name).sorted()
        if !unavailable.isEmpty, unavailable.count >= toleratedFailures {
            add(
                "managers",
                .broken,
                unavailable.joined(separator: ", "),
                "the swarm has \(managers.count) managers, with \(unavailable.count) down, so it cannot tolerate another manager failure",
                fix:
                    "restore the unavailable managers, or replace them: `evenkeel plan replace \(unavailable[0]) --with HOST --delete-node`"
            )
        }
        if state.hasAutolock {
            add(
                "autolock",
                .note,
                "",
                "autolock is on, so each manager must be unlocked after a reboot",
                fix: "have the unlock key ready for `docker swarm unlock`"
            )
        }
    }

    private mutating func checkHosts() {
        for host in state.nodes where host.availability != .active && host.labels[SwarmNode.ownerLabel] == nil {
            add(
                "closed-host",
                .note,
                name(host),
                """
                the host accepts no tasks because its availability is set to \u{201C}\(host.availability.rawValue)\u{201D}
                """,
                fix: "activate the host when it is ready: `docker node update --availability active \(host.hostName)`"
            )
        }
        let versions = Set(state.nodes.map(\.engineVersion)).sorted()
        if versions.count > 1 {
            add(
                "engine-versions",
                .note,
                "",
                "the hosts run \(versions.count) different engine versions: \(versions.joined(separator: ", "))",
                fix: "upgrade all hosts to the same version, for example with `playbooks/docker-upgrade.yaml`"
            )
        }
    }

    private mutating func checkService(at service: SwarmService) {
        if let update = service.blockingUpdate {
            add(
                "update",
                service.updateState.hasSuffix("paused") ? .broken : .note,
                service.name,
                "\(update.words), and the service's tasks cannot move off a host until it completes",
                fix: update.fix
            )
        }
        guard case .replicated(let replicas) = service.mode, replicas > 0 else { return }
        let tasks = state.tasks.filter { $0.service == service.id && $0.isLive && !$0.isStopping }
        checkMissingTasks(service, replicas, tasks)
        let hosts = Set(tasks.compactMap(\.node))
        if tasks.count > 1, let only = hosts.first, hosts.count == 1, placement.allowsSeveralHosts(service) {
            add(
                "crowded-service",
                .warning,
                service.name,
                "all \(tasks.count) tasks run on \(state.hosts.name(of: only) ?? only), so the service goes down if that host fails",
                fix: """
                    rebalance the tasks with `docker service update --force \(service.name)`, which restarts them one \
                    at a time
                    """
            )
        }
    }

    private mutating func checkMissingTasks(_ service: SwarmService, _ replicas: Int, _ tasks: [SwarmTask]) {
        let running = tasks.count { $0.state == .running }
        if running >= replicas { return }
        let errorText = tasks.first { !$0.errorMessage.isEmpty }.map { ": \($0.errorMessage)" } ?? ""
        // Swarm might not replace missing tasks if the service's restart policy limits restarts.
        let hasUnreplacedTasks = tasks.count < replicas && !service.alwaysReplacesStoppedTasks
        add(
            "missing-tasks",
            .broken,
            service.name,
            "\(running) of \(replicas) tasks are healthy\(errorText)",
            fix: hasUnreplacedTasks
                ? "run `docker service update --force \(service.name)` to restart the failed tasks, which Swarm no longer retries"
                : "check `docker service ps --no-trunc \(service.name)`"
        )
    }

    /// Reports the temporary changes to hosts and services that an unfinished run has not reverted.
    private mutating func checkLeftoverChanges() {
        let advice = "continue with `evenkeel resume`, or undo with `evenkeel abort`"
        var fixes: [(subject: String, fix: String)] = []
        for host in state.nodes {
            guard let owner = host.labels[SwarmNode.ownerLabel] else { continue }
            let name = name(host)
            fixes.append((name, "\(advice), or run `evenkeel uncordon \(name) --owner \(ShellQuoting.quoted(owner))`"))
        }
        fixes.sort { $0.subject < $1.subject }
        for name in state.services.filter({ TemporarySwarmServiceDrainEdits.isApplied(on: $0.spec) }).map(\.name)
            .sorted()
        {
            fixes.append((name, "\(advice); if a manual drain left these changes, the next run reverts them"))
        }
        for (subject, fix) in fixes {
            let message = "temporary changes from an earlier Evenkeel run or drain were not reverted"
            add("left-behind", .warning, subject, message, fix: fix)
        }
    }
}
