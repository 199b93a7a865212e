import ClusterModel
import PlanModel

/// The last answers of the user's probes and of the load balancer. Those of the baseline must work again.
struct ServiceAnswers: Sendable {
    /// An observation of the baseline that does not work now.
    struct Failure: Sendable {
        var observation: ServiceObservation
        var text: LocalizableMessage
        /// False if Evenkeel could not ask.
        var hasData: Bool
        /// Why the service is expected to be down.
        var excuse: LocalizableMessage?
        var since: Instant
        var unexcusedSince: Instant
        /// The last time at which a pod or a machine was still starting.
        var settledAt: Instant
    }

    /// When the last round of answers began and ended.
    private(set) var round: (start: Instant, end: Instant)?
    private var answers: [ServiceObservation: ServiceObservation.Answer] = [:]
    /// For each observation: the start of the last round in which it worked.
    private var passedAt: [ServiceObservation: Instant] = [:]
    private(set) var failures: [Failure] = []
    /// When the last wave or task ended.
    private(set) var lastChangeAt = Instant(milliseconds: 0)

    /// Requires new answers, because a wave or a task has begun or ended.
    mutating func expire(at instant: Instant) { lastChangeAt = instant }

    /// An older answer is not used for a decision.
    private static let maxAnswerAge: Duration = .seconds(30)

    func comparesServices(in run: RunView) -> Bool { run.recorded.baseline?.services != nil }

    private func hasRecentAnswers(in run: RunView) -> Bool {
        round.map { run.now.since($0.end) <= Self.maxAnswerAge } ?? false
    }

    /// The failures that have no excuse, the oldest first.
    func serviceFailures(in run: RunView) -> [ServiceAnswers.Failure] {
        guard hasRecentAnswers(in: run) else { return [] }
        return failures.filter {
            $0.excuse == nil && $0.observation.node.map(run.isBackInService) != false
        }
    }

    /// The nodes in service that a failure can be blamed on: they have not recovered yet, or they test the playbook.
    func nodesOnTrial(in run: RunView) -> [String] {
        (run.currentWave?.nodes.filter { run.nodes[$0]?.phase == .returned } ?? []).filter(run.isBackInService)
            + PlaybookTest.nodesBeingTested(in: run)
    }

    /// Returns nil if all services have worked in a round that began at `start` or later. ``WatchServices`` has the
    /// deadlines.
    func awaitServices(since start: Instant, in run: RunView) -> Decision? {
        guard comparesServices(in: run) else { return nil }
        guard hasRecentAnswers(in: run), round.map({ $0.start >= start }) == true else {
            let reason = UncordonBlocker.servicesNotAsked.text()
            return .wait(
                Wait(reason, since: max(start, run.startOfWait(for: reason)), deadline: nil),
                doing: [.observeServices]
            )
        }
        return serviceFailures(in: run).first.map { .wait(Wait($0.text, since: $0.unexcusedSince, deadline: nil)) }
    }

    /// Returns a probe that has not worked since the node's last step. Its servers can work only after the uncordon.
    func serviceBlocker(of progress: NodeProgress, in run: RunView) -> UncordonBlocker? {
        guard let stepEnd = progress.lastStepEnd,
            run.recorded.baseline?.services?.contains(where: { $0.node == nil }) == true
        else { return nil }
        guard round.map({ $0.start >= stepEnd }) == true else { return .servicesNotAsked }
        let failure = failures.first { failure in
            failure.observation.node == nil && failure.excuse == nil
                && passedAt[failure.observation].map { $0 < stepEnd } ?? true
        }
        return failure.map { .serviceFails($0.text, until: deadline(of: $0, in: run)) }
    }

    /// A service can need as long again to recover as the pods and machines behind it were away.
    func deadline(of failure: ServiceAnswers.Failure, in run: RunView) -> Instant {
        guard failure.hasData else {
            return run.deadline(for: run.spec.timeouts.nodeReady, since: failure.unexcusedSince)
        }
        let recovery = min(failure.settledAt.since(failure.since), FailingPods.maxRestartDelay)
        return min(
            run.deadline(for: run.lossTimeout + recovery, since: failure.settledAt),
            run.deadline(for: run.spec.timeouts.recover, since: failure.unexcusedSince)
        )
    }

    /// Describes a backend of the balancer that would lose its last working server with these nodes. Nil if there is none.
    ///
    /// A backend that has servers on no other node is left out, because no order of the nodes would keep it up.
    func backendLosingItsServers(with leaving: [String], in run: RunView) -> LocalizableMessage? {
        func isOut(_ node: String?) -> Bool {
            node.map { leaving.contains($0) || run.nodes[$0]?.needsUncordon == true } ?? false
        }
        let servers = answers.filter { $0.key.kind == .balancerServer }
        return Dictionary(grouping: servers, by: \.key.service).compactMap { backend, servers in
            let working = servers.filter { $0.value == .works }.map(\.key.node)
            guard let node = leaving.first(where: { working.contains($0) }), working.allSatisfy(isOut),
                servers.contains(where: { $0.key.node.map(leaving.contains) != true })
            else { return nil }
            return "\(node) is the last healthy server in load balancer backend \(backend)"
        }.min()
    }

    mutating func track(
        _ answers: [ServiceObservation: ServiceObservation.Answer],
        askedAt start: Instant,
        in run: RunView
    ) {
        let isContinued = round.map { start.since($0.end) <= Self.maxAnswerAge } ?? false
        let (earlier, onTrial) = (isContinued ? self.failures : [], nodesOnTrial(in: run))
        (round, self.answers) = ((start, run.now), answers)
        var failures: [ServiceAnswers.Failure] = []
        for observation in run.recorded.baseline?.services ?? [] {
            if answers[observation] == .works { passedAt[observation] = start }
            guard let (text, hasData) = answers[observation]?.failure(of: observation) else { continue }
            if let node = observation.node {
                let isAskedBeforeUncordon = run.nodes[node].map { $0.phase == .returned && start < $0.phaseStartedAt }
                guard onTrial.contains(node), isAskedBeforeUncordon == false else { continue }
            }
            let (known, excuse) = (earlier.first { $0.observation == observation }, excuse(for: observation, in: run))
            let isSettled = excuse == nil && known?.hasData == hasData && !isAnythingStarting(in: run)
            failures.append(
                ServiceAnswers.Failure(
                    observation: observation,
                    text: text,
                    hasData: hasData,
                    excuse: excuse,
                    since: known?.since ?? run.now,
                    unexcusedSince: known.flatMap { $0.excuse == nil ? $0.unexcusedSince : nil } ?? run.now,
                    settledAt: isSettled ? known?.settledAt ?? run.now : run.now
                )
            )
        }
        self.failures = failures.sorted { $0.unexcusedSince < $1.unexcusedSince }
    }

    /// Returns why a probe is expected to fail now. The run goes on then, because only that ends the outage.
    private func excuse(for probe: ServiceObservation, in run: RunView) -> LocalizableMessage? {
        guard probe.kind != .balancerServer, let cluster = run.cluster else { return nil }
        if let selector = probe.selector {
            let namespace = probe.service.prefix { $0 != "/" }
            let hasPod = cluster.snapshot.pods.contains { pod in
                pod.isHealthy && pod.id.namespace == namespace && selector.allSatisfy { pod.labels[$0.key] == $0.value }
            }
            if !hasPod { return "\(probe.service) has no healthy pod" }
        }
        if let down = run.shortfall(in: cluster), down.healthy == 0 { return "\(down.workload) has no healthy pod" }
        if run.nodes[probe.source]?.needsUncordon == true {
            return "the check runs on \(probe.source), which is out of service"
        }
        // A probe that has worked since a node's drain does not need that node.
        let passedAt = passedAt[probe] ?? Instant(milliseconds: 0)
        let out = run.recorded.cordonedNodes.filter { run.recorded.drainedAt[$0].map { passedAt < $0 } ?? true }
        guard let node = out.first else { return nil }
        let staysOnItsNodes = cluster.workloads.keys.contains { id in
            "\(id.namespace)/\(id.name)" == probe.service
                && (!id.keepsReplicas || run.recorded.waitingForNode[id] != nil)
        }
        let backends = Dictionary(
            grouping: run.recorded.baseline?.services?.filter { $0.node != nil } ?? [],
            by: \.service
        )
        let isBackendOut = backends.values.contains { $0.allSatisfy { $0.node.map(out.contains) == true } }
        // The node might have announced the address, or be the address.
        return staysOnItsNodes || isBackendOut || probe.kind == .externalAddress
            ? "it depends on \(node), which is out of service" : nil
    }

    private func isAnythingStarting(in run: RunView) -> Bool {
        guard let cluster = run.cluster, run.shortfall(in: cluster, nodesAreOut: true) == nil else { return true }
        return run.currentWave?.nodes.contains {
            run.isPerforming(on: $0) || PodStartCheck.waitBesideProbe(on: $0, in: run) != nil
        } ?? false
    }
}

extension ServiceObservation.Answer {
    fileprivate func failure(of observation: ServiceObservation) -> (text: LocalizableMessage, hasData: Bool)? {
        switch self {
        case .works: nil
        case .fails(let reason):
            ("\(observation.title) is failing (\(reason)), although it worked before maintenance", true)
        case .noData(let reason): ("\(observation.title) has not been verified yet, because \(reason)", false)
        }
    }
}
