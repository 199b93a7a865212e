import ClusterModel
import Planning

/// The last answers of the user's probes and of the load balancer.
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
    var round: (start: Instant, end: Instant)?
    var answers: [ServiceObservation: ServiceObservation.Answer] = [:]
    /// For each observation: the start of the last round in which it worked.
    var passedAt: [ServiceObservation: Instant] = [:]
    var failures: [Failure] = []
    /// When the last wave or task ended.
    var lastChangeAt = Instant(milliseconds: 0)
}

/// Requires that the user's probes and the balancer's servers work again, if they are in the baseline.
extension RunStateMachine {
    /// An older answer is not used for a decision.
    private static let maxAnswerAge: Duration = .seconds(30)

    var comparesServices: Bool { recorded.baseline?.services != nil }

    private var hasRecentAnswers: Bool {
        session.services.round.map { now.since($0.end) <= Self.maxAnswerAge } ?? false
    }

    /// The failures that have no excuse, the oldest first.
    var serviceFailures: [ServiceAnswers.Failure] {
        guard hasRecentAnswers else { return [] }
        return session.services.failures.filter {
            $0.excuse == nil && $0.observation.node.map(isBackInService) != false
        }
    }

    /// The nodes in service that a failure can be blamed on: they have not recovered yet, or they test the playbook.
    var nodesOnTrial: [String] {
        (currentWave?.nodes.filter { nodes[$0]?.phase == .returned } ?? []).filter(isBackInService) + nodesBeingTested
    }

    /// Returns nil if all services have worked in a round that began at `start` or later. ``WatchServices`` has the
    /// deadlines.
    func awaitServices(since start: Instant) -> Decision? {
        guard comparesServices else { return nil }
        guard hasRecentAnswers, session.services.round.map({ $0.start >= start }) == true else {
            let reason = UncordonBlocker.servicesNotAsked.text()
            return .wait(
                Wait(reason, since: max(start, startOfWait(for: reason)), deadline: nil),
                doing: [.observeServices]
            )
        }
        return serviceFailures.first.map { .wait(Wait($0.text, since: $0.unexcusedSince, deadline: nil)) }
    }

    /// Returns a probe that has not worked since the node's last step. Its servers can work only after the uncordon.
    func serviceBlocker(of progress: NodeProgress) -> UncordonBlocker? {
        guard let stepEnd = progress.lastStepEnd,
            recorded.baseline?.services?.contains(where: { $0.node == nil }) == true
        else { return nil }
        guard session.services.round.map({ $0.start >= stepEnd }) == true else { return .servicesNotAsked }
        let failure = session.services.failures.first { failure in
            failure.observation.node == nil && failure.excuse == nil
                && session.services.passedAt[failure.observation].map { $0 < stepEnd } ?? true
        }
        return failure.map { .serviceFails($0.text, until: deadline(of: $0)) }
    }

    /// A service can need as long again to recover as the pods and machines behind it were away.
    func deadline(of failure: ServiceAnswers.Failure) -> Instant {
        guard failure.hasData else { return deadline(for: spec.timeouts.nodeReady, since: failure.unexcusedSince) }
        let recovery = min(failure.settledAt.since(failure.since), Self.maxRestartDelay)
        return min(
            deadline(for: lossTimeout + recovery, since: failure.settledAt),
            deadline(for: spec.timeouts.recover, since: failure.unexcusedSince)
        )
    }

    /// Describes a backend of the balancer that would lose its last working server with these nodes. Nil if there is none.
    ///
    /// A backend that has servers on no other node is left out, because no order of the nodes would keep it up.
    func backendLosingItsServers(with leaving: [String]) -> LocalizableMessage? {
        func isOut(_ node: String?) -> Bool {
            node.map { leaving.contains($0) || nodes[$0]?.needsUncordon == true } ?? false
        }
        let servers = session.services.answers.filter { $0.key.kind == .balancerServer }
        return Dictionary(grouping: servers, by: \.key.service).compactMap { backend, servers in
            let working = servers.filter { $0.value == .works }.map(\.key.node)
            guard let node = leaving.first(where: { working.contains($0) }), working.allSatisfy(isOut),
                servers.contains(where: { $0.key.node.map(leaving.contains) != true })
            else { return nil }
            return "\(node) has the last server of \(backend) that works in the load balancer"
        }.min()
    }

    mutating func track(_ answers: [ServiceObservation: ServiceObservation.Answer], askedAt start: Instant) {
        let isContinued = session.services.round.map { start.since($0.end) <= Self.maxAnswerAge } ?? false
        let (earlier, onTrial) = (isContinued ? session.services.failures : [], nodesOnTrial)
        (session.services.round, session.services.answers) = ((start, now), answers)
        var failures: [ServiceAnswers.Failure] = []
        for observation in recorded.baseline?.services ?? [] {
            if answers[observation] == .works { session.services.passedAt[observation] = start }
            guard let (text, hasData) = answers[observation]?.failure(of: observation) else { continue }
            if let node = observation.node {
                let isAskedBeforeUncordon = nodes[node].map { $0.phase == .returned && start < $0.phaseStartedAt }
                guard onTrial.contains(node), isAskedBeforeUncordon == false else { continue }
            }
            let (known, excuse) = (earlier.first { $0.observation == observation }, excuse(for: observation))
            let isSettled = excuse == nil && known?.hasData == hasData && !isAnythingStarting
            failures.append(
                ServiceAnswers.Failure(
                    observation: observation,
                    text: text,
                    hasData: hasData,
                    excuse: excuse,
                    since: known?.since ?? now,
                    unexcusedSince: known.flatMap { $0.excuse == nil ? $0.unexcusedSince : nil } ?? now,
                    settledAt: isSettled ? known?.settledAt ?? now : now
                )
            )
        }
        session.services.failures = failures.sorted { $0.unexcusedSince < $1.unexcusedSince }
    }

    /// Returns why a probe is expected to fail now. The run goes on then, because only that ends the outage.
    private func excuse(for probe: ServiceObservation) -> LocalizableMessage? {
        guard probe.kind == .probe, let cluster else { return nil }
        if let down = shortfall(in: cluster), down.healthy == 0 { return "\(down.workload) has no healthy pod" }
        if nodes[probe.source]?.needsUncordon == true {
            return "it is sent from \(probe.source), which is out of service"
        }
        // A probe that has worked since a node's drain does not need that node.
        let passedAt = session.services.passedAt[probe] ?? Instant(milliseconds: 0)
        let out = recorded.cordonedNodes.filter { recorded.drainedAt[$0].map { passedAt < $0 } ?? true }
        guard let node = out.first else { return nil }
        let staysOnItsNodes = cluster.workloads.keys.contains { id in
            "\(id.namespace)/\(id.name)" == probe.service && (!id.keepsReplicas || recorded.waitingForNode[id] != nil)
        }
        let backends = Dictionary(grouping: recorded.baseline?.services?.filter { $0.node != nil } ?? [], by: \.service)
        let isBackendOut = backends.values.contains { $0.allSatisfy { $0.node.map(out.contains) == true } }
        return staysOnItsNodes || isBackendOut ? "it might need \(node), which is out of service" : nil
    }

    private var isAnythingStarting: Bool {
        guard let cluster, shortfall(in: cluster, nodesAreOut: true) == nil else { return true }
        return currentWave?.nodes.contains { isPerforming(on: $0) || waitBesideProbe(on: $0) != nil } ?? false
    }
}

extension ServiceObservation.Answer {
    fileprivate func failure(of observation: ServiceObservation) -> (text: LocalizableMessage, hasData: Bool)? {
        switch self {
        case .works: nil
        case .fails(let reason): ("\(observation.title) worked before the maintenance, and fails: \(reason)", true)
        case .noData(let reason): ("\(observation.title) has no answer yet: \(reason)", false)
        }
    }
}
