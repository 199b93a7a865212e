import ClusterModel

/// Warnings about a swarm that users should read before the maintenance of its hosts.
struct SwarmWarnings {
    private(set) var notes: [SnapshotWarning] = []

    init(_ state: SwarmState, _ placement: SwarmPlacementRules) {
        if state.hasAutolock {
            notes.append(
                .remark(
                    "autolock is on, so a rebooted manager counts as down until it is unlocked",
                    fix:
                        "be ready to run `docker swarm unlock` on each manager after it reboots, or turn off autolock during the maintenance",
                    isWarning: true
                )
            )
        }
        let moving = state.services.filter { service in
            service.isReplicated && TaskMoveStrategy(of: service) != .stay && placement.allowsSeveralHosts(service)
        }
        warnAboutHealthChecks(of: moving, state)
        warnAboutUninspectedImages(of: moving.filter { state.images[$0.image] == nil })
        warnAboutRollbacks(of: moving)
        for service in state.services.sorted(by: { $0.name < $1.name }) { warnAboutLabels(of: service) }
    }

    /// Formats services for a message: `web`, or `web and 2 other services`.
    private static func list(_ services: [SwarmService]) -> String? {
        let names = services.map(\.name).sorted()
        guard let first = names.first else { return nil }
        return names.count == 1 ? first : "\(first) and \((names.count - 1).counted("other service"))"
    }

    /// Warns about services without a health check. Swarm then stops an old task before the new one can serve.
    private mutating func warnAboutHealthChecks(of services: [SwarmService], _ state: SwarmState) {
        let unchecked = services.filter { !($0.hasHealthCheck ?? state.images[$0.image]?.hasHealthCheck ?? false) }
        guard let names = Self.list(unchecked) else { return }
        let isUnsure = unchecked.contains { $0.hasHealthCheck == nil && state.images[$0.image] == nil }
        notes.append(
            .remark(
                "\(names) \(unchecked.count == 1 ? "has" : "have") no health check\(isUnsure ? " in the service spec" : ""), "
                    + "so a move stops the old task before the new one is ready, and requests may fail",
                fix:
                    "unless the image defines one, add a health check to each service: `docker service update --health-cmd COMMAND \(unchecked[0].name)`",
                isWarning: true
            )
        )
    }

    private mutating func warnAboutUninspectedImages(of services: [SwarmService]) {
        guard let names = Self.list(services) else { return }
        notes.append(
            .remark(
                "could not check whether anonymous volumes are used by \(names), because the image is not on the "
                    + "manager; data in anonymous volumes is lost when a task moves",
                fix: "on the manager, run `docker pull \(services[0].image)`, and plan again",
                isWarning: true
            )
        )
    }

    /// Warns that `docker service rollback` will no longer restore the user's previous version. Docker keeps only one
    /// earlier version of a service, and Evenkeel moves tasks by updating the service.
    private mutating func warnAboutRollbacks(of services: [SwarmService]) {
        let services = services.filter(\.hasEarlierVersion)
        guard let names = Self.list(services) else { return }
        notes.append(
            .remark(
                "`docker service rollback` will not work for \(names) after the drain, because moving a task counts "
                    + "as an update and Docker keeps only the previous spec",
                fix:
                    "before the drain, save the PreviousSpec shown by `docker service inspect \(services[0].name)`; "
                    + "to roll back later, redeploy that spec",
                isWarning: true
            )
        )
    }

    /// Warns about Evenkeel labels with an invalid value, which have no effect.
    private mutating func warnAboutLabels(of service: SwarmService) {
        let moves = TaskMoveStrategy.allCases.map(\.rawValue).joined(separator: ", ")
        if let value = service.labels[TaskMoveStrategy.label], TaskMoveStrategy(rawValue: value) == nil {
            warnAboutLabel(TaskMoveStrategy.label, value, of: service, "one of \(moves)")
        }
        if let value = service.labels[SwarmServiceMapper.budgetLabel], CountOrPercent(value) == nil {
            warnAboutLabel(
                SwarmServiceMapper.budgetLabel,
                value,
                of: service,
                "a number or a percentage, for example 1 or 25%"
            )
        }
    }

    private mutating func warnAboutLabel(_ label: String, _ value: String, of service: SwarmService, _ known: String) {
        notes.append(
            .remark(
                "the label \(label)=\(value) on \(service.name) is invalid and has no effect",
                fix: "on \(service.name), set the label to \(known)",
                isWarning: true
            )
        )
    }
}

extension SwarmService {
    var image: String { template["ContainerSpec"]["Image"].text }

    /// Nil if the service neither defines nor disables a health check. The image's health check then applies.
    var hasHealthCheck: Bool? { Self.isHealthCheckEnabled(template["ContainerSpec"]["Healthcheck"]) }

    /// Reads the `Healthcheck` object of a service or an image. False for `NONE`, and nil if nothing is set.
    static func isHealthCheckEnabled(_ check: JSONValue) -> Bool? {
        let test = check["Test"].strings
        return test.isEmpty ? nil : test != ["NONE"]
    }
}
