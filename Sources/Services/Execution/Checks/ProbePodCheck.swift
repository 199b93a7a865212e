import BackendAPI
import ClusterModel
import NodeAPI
import Rollout
import Support

/// Starts the probe pod: a small pod that shows whether a node can run pods.
actor ProbePodCheck: RunPart {
    unowned let executor: RunExecutor
    /// The sandbox image of each combination of runtime, system and kubelet.
    private var sandboxImages: [String: String?] = [:]
    private var lastControl: (at: Instant, hasStarted: Bool)?

    /// How long a control may take, and how long its result holds.
    private static let controlPeriod: Duration = .seconds(20)

    init(_ executor: RunExecutor) { self.executor = executor }

    /// Creates the pod at the effect's first attempt, and throws a `FailedAttempt` until it has started.
    ///
    /// - Returns: nil if the run has no probe pods.
    func start(on node: String, for effect: RunEffect) async throws -> ProbePodCreationResult? {
        let creation = try await findOrCreate(on: node)
        guard case .created(let pod) = creation, let api = checks.probePods else { return creation }
        let explain = ProbePodVerdict.wantsExplanation(for: effect, in: run, at: time.now)
        let status = try await api.status(ofProbePod: pod, explain: explain)
        var control = ProbePodVerdict.controlNode(for: status, of: effect, in: run, at: time.now)
        if let other = control, try await !startsPod(other, api) { control = nil }
        return try ProbePodVerdict.start(of: pod, status, control: control, in: run)
    }

    /// Nil if the run has no probe pods.
    func findOrCreate(on node: String) async throws -> ProbePodCreationResult? {
        guard let api = checks.probePods else { return nil }
        if let pod = run.probePod(on: node) { return .created(pod) }
        let result = try await api.createProbePod(on: node, sandboxImage: await sandboxImage(on: node))
        if case .created(let pod) = result { tell(.probePodCreated(node: node, pod: pod)) }
        return result
    }

    func delete(_ pod: PodID, on node: String) async throws {
        do { try await checks.probePods?.deleteProbePod(pod) } catch let error as ClusterAPIError {
            report(
                .notice(
                    "\(node): could not delete the probe pod \(pod) (it will exit on its own within an hour): \(error)"
                )
            )
        }
    }

    private func startsPod(_ node: String, _ api: any ProbePodAPI) async throws -> Bool {
        if let lastControl, time.now.since(lastControl.at) < Self.controlPeriod { return lastControl.hasStarted }
        guard
            case .created(let pod) = try await api.createProbePod(on: node, sandboxImage: await sandboxImage(on: node))
        else { return false }
        let hasStarted =
            await tryOrLog { [time] in
                try await time.withTimeout(Self.controlPeriod) {
                    while try await api.status(ofProbePod: pod, explain: false) != .started {
                        try await time.sleep(until: time.now + .seconds(1))
                    }
                } != nil
            } == true
        try await delete(pod, on: node)
        lastControl = (time.now, hasStarted)
        return hasStarted
    }

    /// Asks the machine only if the Node lists no pause image, as a busy node does. Nodes with the same software share it.
    private func sandboxImage(on name: String) async -> String? {
        guard let machines = checks.machines, let node = run.cluster?.node(name),
            let job = setup.jobs[name],
            job.logsIn,
            node.images?.contains(where: { $0.contains("pause") }) != true
        else { return nil }
        let software = "\(node.containerRuntime) \(node.systemImage) \(node.kubeletVersion?.description ?? "")"
        // A step might have given the runtime another image.
        let isChanged = run.recorded.needsChecks(name)
        if !isChanged, let known = sandboxImages[software] { return known }
        let image = await tryOrLog { try await machines.sandboxImage(of: job) }
        if !isChanged { sandboxImages[software] = .some(image) }
        return image
    }
}
