package import ClusterModel

/// Tells what the state of a probe pod says about its node.
package enum ProbePodVerdict {
    /// The pod's Kubernetes Events are read only after this time, because that costs an extra API request.
    private static let explanationDelay: Duration = .seconds(3)

    /// True if the pod is late enough for the run to ask why it has not started.
    package static func wantsExplanation(for effect: RunEffect, in run: RunView, at now: Instant) -> Bool {
        guard !run.isServerSlow, let check = run.attempts(of: effect) else { return false }
        return check.last.kind != .early && now.since(check.since) >= explanationDelay
    }

    /// Returns an untouched node that has to start a probe pod as a control, because the error on `node` repeats.
    package static func controlNode(
        for status: ProbePodStatus,
        of effect: RunEffect,
        in run: RunView,
        at now: Instant
    ) -> String? {
        guard case .failing = status, case .runProbePod = effect, let check = run.attempts(of: effect),
            check.last.kind != .early, now.since(check.since) >= PodStartCheck.slowProbeThreshold / 2
        else { return nil }
        return run.cluster?.snapshot.nodes.last {
            $0.takesProbePod && !run.hasHadSteps($0.name) && run.probePod(on: $0.name) == nil
        }?.name
    }

    /// Throws until the pod has started, or is removed.
    ///
    /// - Parameter control: an untouched node that has just started such a pod.
    package static func start(
        of pod: PodID,
        _ status: ProbePodStatus,
        control: String?,
        in run: RunView
    ) throws(FailedAttempt) -> ProbePodCreationResult {
        switch status {
        case .started: return .created(pod)
        case .removed(let reason): return .refused(reason: reason)
        case .waiting(let reason), .failing(let reason):
            if let control {
                throw FailedAttempt(.loss, "a probe pod starts on \(control) but not on this node: \(reason)")
            }
            throw FailedAttempt(.pending, run.isServerSlow ? RunView.slowServerReason : LocalizableMessage(reason))
        }
    }

    /// The result of an attempt that only creates the pod, because the node has not passed its other checks. Nil if the
    /// pod is to be tested now.
    package static func earlyAttempt(on node: String, in run: RunView) -> FailedAttempt? {
        guard run.attempts(of: .runProbePod(node: node)) == nil, PodStartCheck.waitBesideProbe(on: node, in: run) != nil
        else { return nil }
        return FailedAttempt(.early, "waiting for the node's other checks to pass")
    }

    /// True if the node's probe pod is older than the end of its other checks, so that its failure means nothing.
    package static func isEarly(on node: String, in run: RunView) -> Bool {
        run.attempts(of: .runProbePod(node: node))?.last.kind == .early && run.probePod(on: node) != nil
    }

    /// Judges the test of a cordoned node. There is no event if the run does not need the result any more.
    package static func events(
        after test: ProbePodTest,
        on node: String,
        isEarly: Bool,
        in run: RunView
    ) throws(FailedAttempt) -> [RunEvent] {
        let isWanted = PodStartCheck.wantsProbe(on: node, in: run)
        switch test {
        case .failed(let attempt): throw isEarly ? FailedAttempt(.early, attempt.reason) : attempt
        case .passed: return isWanted ? [.podStarted(node: node, pod: nil)] : []
        case .refused(let reason): return isWanted && !isEarly ? [.probeUnavailable(node: node, reason: reason)] : []
        }
    }
}

/// The result of one attempt to start a probe pod, and to make its connections.
package enum ProbePodTest: Sendable {
    case passed
    /// The cluster allows no probe pod.
    case refused(LocalizableMessage)
    case failed(FailedAttempt)
}
