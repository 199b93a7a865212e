import BackendAPI
import ClusterModel
import Rollout
import Support

/// Checks that a cordoned node can start pods, by starting a test pod (the probe pod) on it.
extension RunExecutor {
    private static let shortestPollInterval: Duration = .milliseconds(200)
    private static let longestPollInterval: Duration = .seconds(2)
    /// How long to wait for the test pod before reading its Kubernetes Events. Reading them costs an extra API request.
    private static let explanationDelay: Duration = .seconds(3)
    /// The timeout for starting the test pod after an undo or an abort. Otherwise `timeouts.nodeReady` applies.
    private static let undoTimeout: Duration = .seconds(60)
    /// How long after the first report of a rebooted kubelet an early probe pod may take to start.
    private static let earlyStartTimeout: Duration = .seconds(3)

    /// Starts a test pod on the node, and waits until the pod has started.
    ///
    /// - Returns: the journal events with the result of the test. Empty if the run no longer needs the result.
    func probe(_ node: String) async throws -> [RunEvent] {
        guard let probePods else { return [.probeUnavailable(node: node, reason: nil)] }
        if stateMachine.waitBesideProbe(on: node) != nil {
            if try await probeDuringOtherChecks(node, probePods) { return [.podStarted(node: node, pod: nil)] }
            guard stateMachine.wantsProbe(on: node) else { return [] }
        }
        switch try await probePods.createProbePod(on: node) {
        case .refused(let reason): return [.probeUnavailable(node: node, reason: reason)]
        case .created(let pod):
            let events = try await awaitStart(of: pod, on: node, probePods)
            try await deleteProbePod(pod, on: node, probePods)
            return events
        }
    }

    /// Creates the probe pod at once, and reads its result when the node has passed all other checks.
    ///
    /// A failure means nothing here. The pod may have come before the network plugin's agent, and the kubelet then
    /// retries only after 10 seconds or more. A new pod is faster.
    ///
    /// - Returns: true if the pod has started.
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
        try await deleteProbePod(pod, on: node, probePods)
        return hasStarted
    }

    private func deleteProbePod(_ pod: PodID, on node: String, _ probePods: any ProbePodAPI) async throws {
        do { try await probePods.deleteProbePod(pod) } catch let error as ClusterAPIError {
            report(.notice("\(node): the probe pod \(pod) is left behind, and ends within an hour: \(error)"))
        }
    }

    private func awaitStart(of pod: PodID, on node: String, _ probePods: any ProbePodAPI) async throws -> [RunEvent] {
        let start = time.now
        while stateMachine.wantsProbe(on: node) {
            let waited = time.now.since(start)
            switch try await probePods.status(ofProbePod: pod, explain: waited >= Self.explanationDelay) {
            case .started: return [.podStarted(node: node, pod: nil)]
            case .removed(let reason): return [.probeUnavailable(node: node, reason: reason)]
            case .waiting(let reason):
                let isVerifying = stateMachine.nodes[node]?.phase == .verifying && !stateMachine.isAborting
                if !isVerifying, waited >= min(Self.undoTimeout, stateMachine.spec.timeouts.nodeReady) {
                    return [.leftCordoned(node: node, reason: "no pod starts there: \(reason)")]
                }
                enqueue(.testPodPending(node: node, reason: reason))
            }
            let interval = min(max(Self.shortestPollInterval, waited / 8), Self.longestPollInterval)
            try await time.sleep(until: time.now + interval)
        }
        return []
    }
}
