import BackendAPI
import ClusterModel
import Rollout
import Support

enum ProbePodOutcome: Hashable, Sendable {
    case passed
    case failed(reason: LocalizableMessage, hasStarted: Bool)
    /// The reason is nil if the orchestrator has no probe pods.
    case unavailable(reason: LocalizableMessage?)
}

/// Checks that a node can run pods, by starting a test pod (the probe pod) on it.
extension RunExecutor {
    private static let shortestPollInterval: Duration = .milliseconds(200)
    private static let longestPollInterval: Duration = .seconds(2)
    /// How long to wait for the test pod before reading its Kubernetes Events. Reading them costs an extra API request.
    private static let explanationDelay: Duration = .seconds(3)
    /// How long after the first report of a rebooted kubelet an early probe pod may take to start.
    private static let earlyStartTimeout: Duration = .seconds(3)

    /// The timeout of a probe pod, except right after a maintenance. Then `timeouts.nodeReady` applies.
    var probeTimeoutInService: Duration { min(.seconds(60), stateMachine.spec.timeouts.nodeReady) }

    /// Starts a test pod on the cordoned node, and waits until it has the connections that it had before.
    ///
    /// - Returns: the journal events with the result of the test. Empty if the run no longer needs the result.
    func probe(_ node: String) async throws -> [RunEvent] {
        guard let probePods else { return [.probeUnavailable(node: node, reason: nil)] }
        if stateMachine.waitBesideProbe(on: node) != nil {
            if try await probeDuringOtherChecks(node, probePods) { return [.podStarted(node: node, pod: nil)] }
            guard stateMachine.wantsProbe(on: node) else { return [] }
        }
        var isVerifying: Bool { stateMachine.nodes[node]?.phase == .verifying && !stateMachine.isAborting }
        let outcome = try await withProbePod(
            on: node,
            timeout: isVerifying ? nil : probeTimeoutInService,
            while: { stateMachine.wantsProbe(on: node) },
            check: { try await lostConnection(of: $0, on: node) }
        )
        return switch outcome {
        case .passed: [.podStarted(node: node, pod: nil)]
        case .unavailable(let reason): [.probeUnavailable(node: node, reason: reason)]
        case .failed(let reason, let hasStarted):
            [.leftCordoned(node: node, reason: hasStarted ? reason : "no pod starts there: \(reason)")]
        case nil: []
        }
    }

    /// Tests the first maintained node at the end of its watch, because some faults begin late.
    func retest(_ node: String) async throws -> [RunEvent] {
        func isWanted() -> Bool { stateMachine.stopReason == nil && stateMachine.nodeUnderTest == node }
        let outcome = try await withProbePod(on: node, timeout: probeTimeoutInService / 2, while: isWanted) {
            try await lostConnection(of: $0, on: node)
        }
        if case .failed(let reason, _) = outcome, isWanted() {
            return [
                .nodeFailed(
                    node: node,
                    phase: .verifying,
                    reason: "was uncordoned, but fails its second test: \(reason)"
                )
            ]
        }
        guard outcome != nil else { return [] }
        // An unreachable pod fails the node by its own timeout, unless a person has cordoned the node.
        let isReached = try await reach(comparedPods(on: node), on: node)
        guard isWanted(), isReached || stateMachine.cluster?.node(node)?.unschedulable == true else { return [] }
        return [try await finalize(.firstNodeTested(node: node, pod: stateMachine.servingPod(on: node)?.id))]
    }

    /// Creates a probe pod, waits until it has started and passes `check`, and deletes it.
    ///
    /// - Parameter check: returns what is wrong with the started pod.
    /// - Returns: nil if the result is no longer wanted.
    func withProbePod(
        on node: String,
        timeout: @autoclosure () -> Duration?,
        while isWanted: () -> Bool,
        check: (PodID) async throws -> LocalizableMessage?
    ) async throws -> ProbePodOutcome? {
        guard let probePods else { return .unavailable(reason: nil) }
        guard isWanted() else { return nil }
        let pod: PodID
        switch try await probePods.createProbePod(on: node) {
        case .refused(let reason): return .unavailable(reason: LocalizableMessage(reason))
        case .created(let created): pod = created
        }
        let start = time.now
        var outcome: ProbePodOutcome?
        while isWanted() {
            let waited = time.now.since(start)
            let isSlow = stateMachine.isServerSlow
            let explains = waited >= Self.explanationDelay && !isSlow
            switch try await probePods.status(ofProbePod: pod, explain: explains) {
            case .started: outcome = try await check(pod).map { .failed(reason: $0, hasStarted: true) } ?? .passed
            case .removed(let reason): outcome = .unavailable(reason: LocalizableMessage(reason))
            case .waiting where isSlow: outcome = .failed(reason: Self.slowServerReason, hasStarted: false)
            case .waiting(let reason): outcome = .failed(reason: LocalizableMessage(reason), hasStarted: false)
            }
            guard case .failed(let reason, let hasStarted) = outcome,
                timeout().map({ start + waited < stateMachine.deadline(for: $0, since: start) }) ?? true
            else {
                break
            }
            outcome = nil
            if stateMachine.wantsProbe(on: node) {
                enqueue(.testPodPending(node: node, reason: reason, hasStarted: hasStarted))
            }
            let interval =
                explains && isLarge
                ? Self.longestPollInterval : min(max(Self.shortestPollInterval, waited / 8), Self.longestPollInterval)
            try await time.sleep(until: time.now + interval)
        }
        try await deleteProbePod(pod, on: node, probePods)
        return outcome
    }

    /// Creates the probe pod at once, and reads its result when the node has passed all other checks.
    ///
    /// A failure means nothing here. The pod may have come before the network plugin's agent, and the kubelet then
    /// retries only after 10 seconds or more. A new pod is faster.
    ///
    /// - Returns: true if the pod has started, and has its connections.
    private func probeDuringOtherChecks(_ node: String, _ probePods: any ProbePodAPI) async throws -> Bool {
        let creation = try await probePods.createProbePod(on: node)
        var deadline = time.now + Self.earlyStartTimeout
        while stateMachine.wantsProbe(on: node), let wait = stateMachine.waitBesideProbe(on: node) {
            if wait == .kubelet { deadline = time.now + Self.earlyStartTimeout }
            try await time.sleep(until: time.now + Self.shortestPollInterval)
        }
        guard case .created(let pod) = creation else { return false }
        var hasStarted = false
        while stateMachine.wantsProbe(on: node) {
            let status = try await probePods.status(ofProbePod: pod, explain: false)
            hasStarted = status == .started
            guard case .waiting = status, time.now < deadline else { break }
            try await time.sleep(until: time.now + Self.shortestPollInterval)
        }
        let hasPassed = hasStarted ? try await lostConnection(of: pod, on: node) == nil : false
        try await deleteProbePod(pod, on: node, probePods)
        return hasPassed
    }

    private func deleteProbePod(_ pod: PodID, on node: String, _ probePods: any ProbePodAPI) async throws {
        do { try await probePods.deleteProbePod(pod) } catch let error as ClusterAPIError {
            report(.notice("\(node): the probe pod \(pod) is left behind, and ends within an hour: \(error)"))
        }
    }
}
