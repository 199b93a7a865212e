import BackendAPI
import ClusterModel
import Rollout
import Support

/// Checks that a node can run pods, by starting a test pod (the probe pod) on it.
extension RunExecutor {
    /// How long to wait for the test pod before reading its Kubernetes Events. Reading them costs an extra API request.
    private static let explanationDelay: Duration = .seconds(3)

    /// Checks that the test pod has started on the cordoned node, and has the connections that it had before.
    ///
    /// - Returns: no event if the run does not need the result any more, for example because the node has failed.
    func probe(_ node: String) async throws -> [RunEvent] {
        guard let probePods = checks.probePods else { return [.probeUnavailable(node: node, reason: nil)] }
        let effect = RunEffect.runProbePod(node: node)
        let last = stateMachine.run.attempts(of: effect)?.last
        if last == nil, PodStartCheck.waitBesideProbe(on: node, in: stateMachine.run) != nil {
            _ = try await findOrCreateProbePod(on: node, probePods)
            throw FailedAttempt(.early, "its other checks come first")
        }
        let isEarly = last?.kind == .early && stateMachine.run.probePod(on: node) != nil
        let refusal: LocalizableMessage?
        do {
            refusal = try await testProbePod(on: node, for: effect, probePods)
        } catch let attempt as FailedAttempt where isEarly {
            throw FailedAttempt(.early, attempt.reason)
        }
        guard PodStartCheck.wantsProbe(on: node, in: stateMachine.run) else { return [] }
        guard let refusal else { return [.podStarted(node: node, pod: nil)] }
        return isEarly ? [] : [.probeUnavailable(node: node, reason: refusal)]
    }

    /// Tests the first maintained node at the end of its watch, because some faults begin late.
    func retest(_ node: String) async throws -> [RunEvent] {
        if let probePods = checks.probePods,
            let refusal = try await testProbePod(on: node, for: .retestNode(node: node), probePods)
        {
            try await skip(.podStart, on: node, because: refusal)
        }
        // An unreachable pod fails the node by its own timeout, unless a person has cordoned the node.
        let results = try await connect(to: FailingPods.comparedPods(on: node, in: stateMachine.run), on: node)
        let isReached = results.allSatisfy { $0.result == .reached || $0.result == .unknown }
        guard stateMachine.run.stopReason == nil, PlaybookTest.nodeUnderTest(in: stateMachine.run) == node else {
            return []
        }
        guard isReached || stateMachine.run.cluster?.node(node)?.unschedulable == true else {
            throw FailedAttempt(.noData, "its pods have to answer")
        }
        return [
            try await finalize(
                .firstNodeTested(node: node, pod: PodStartCheck.servingPod(on: node, in: stateMachine.run)?.id)
            )
        ]
    }

    func deleteProbePod(_ pod: PodID, on node: String) async throws -> [RunEvent] {
        do { try await checks.probePods?.deleteProbePod(pod) } catch let error as ClusterAPIError {
            report(.notice("\(node): the probe pod \(pod) is left behind, and ends within an hour: \(error)"))
        }
        return []
    }

    /// Creates the probe pod at the effect's first attempt, and throws a `FailedAttempt` until it has started.
    func startProbePod(
        on node: String,
        for effect: RunEffect,
        _ probePods: any ProbePodAPI
    ) async throws -> ProbePodCreationResult {
        let creation = try await findOrCreateProbePod(on: node, probePods)
        guard case .created(let pod) = creation else { return creation }
        let isLate = stateMachine.run.attempts(of: effect).map {
            $0.last.kind != .early && time.now.since($0.since) >= Self.explanationDelay
        }
        let isSlow = stateMachine.run.isServerSlow
        switch try await probePods.status(ofProbePod: pod, explain: isLate == true && !isSlow) {
        case .started: return creation
        case .removed(let reason): return .refused(reason: reason)
        case .waiting(let reason):
            throw FailedAttempt(.pending, isSlow ? Self.slowServerReason : LocalizableMessage(reason))
        }
    }

    /// - Returns: why the cluster does not allow a probe pod. Nil if the pod has passed.
    private func testProbePod(
        on node: String,
        for effect: RunEffect,
        _ probePods: any ProbePodAPI
    ) async throws -> LocalizableMessage? {
        switch try await startProbePod(on: node, for: effect, probePods) {
        case .refused(let reason): return LocalizableMessage(reason)
        case .created(let pod):
            try await compareConnections(of: pod, on: node)
            return nil
        }
    }

    func findOrCreateProbePod(
        on node: String,
        _ probePods: any ProbePodAPI
    ) async throws -> ProbePodCreationResult {
        if let pod = stateMachine.run.probePod(on: node) { return .created(pod) }
        let result = try await probePods.createProbePod(on: node, sandboxImage: await sandboxImage(on: node))
        if case .created(let pod) = result {
            stateMachine.receive(.probePodCreated(node: node, pod: pod), at: time.now)
        }
        return result
    }

    /// Asks the machine only if the Node lists no pause image, as a busy node does. Nodes with the same software share it.
    private func sandboxImage(on name: String) async -> String? {
        guard let machines = checks.machines, let node = stateMachine.run.cluster?.node(name),
            let job = setup.jobs[name],
            job.logsIn,
            node.images?.contains(where: { $0.contains("pause") }) != true
        else { return nil }
        let software = "\(node.containerRuntime) \(node.systemImage) \(node.kubeletVersion?.description ?? "")"
        // A step might have given the runtime another image.
        let isChanged = stateMachine.run.recorded.needsChecks(name)
        if !isChanged, let known = sandboxImages[software] { return known }
        let image = await tryOrLog { try await machines.sandboxImage(of: job) }
        if !isChanged { sandboxImages[software] = .some(image) }
        return image
    }
}
