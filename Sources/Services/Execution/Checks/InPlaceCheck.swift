import BackendAPI
import ClusterModel
import NodeAPI
import Rollout

/// Gathers the evidence on which a node may keep its pods.
actor InPlaceCheck: RunPart {
    unowned let executor: RunExecutor
    private let probePods: ProbePodCheck

    private static let withoutLogin = InPlaceObstacle(.unknown, "this run has no SSH access to inspect the node")

    init(_ executor: RunExecutor, probePods: ProbePodCheck) {
        self.executor = executor
        self.probePods = probePods
    }

    func inspect(_ node: String) async throws -> [RunEvent] {
        if let obstacle = try await ask(node, { await $0.obstacle(of: $1) }) {
            return InPlaceVerdict.events(after: obstacle, on: node)
        }
        tell(.clearedForInPlace(node: node))
        return []
    }

    func startWitness(on node: String) async throws -> [RunEvent] {
        if let obstacle = try await obstacleToWitness(on: node) {
            return InPlaceVerdict.events(afterWitnessOn: node, obstacle, in: run)
        }
        tell(.witnessStarted(node: node))
        return []
    }

    func endWitness(on node: String) async throws -> [RunEvent] {
        let obstacle = try await ask(node) { await $0.endWitness(of: $1) }
        return InPlaceVerdict.events(afterWitnessOn: node, obstacle, in: run)
    }

    private func obstacleToWitness(on node: String) async throws -> InPlaceObstacle? {
        let effect = RunEffect.startWitness(node: node)
        let missing = InPlaceObstacle(
            .unknown,
            "the probe pod that watches for network disruption during the update was not available"
        )
        do {
            guard let api = InPlaceVerdict.witnessTarget(of: node, in: run),
                case .created(let pod) = try await probePods.start(on: node, for: effect),
                let address = await checks.connections.checker?.address(of: pod, on: node)
            else { return missing }
            return try await ask(node) { await $0.startWitness(of: $1, podUID: address.uid, api: api) }
        } catch is FailedAttempt where run.attempts(of: effect)?.isLast == true {
            return missing
        }
    }

    private func ask(
        _ node: String,
        _ question: @Sendable (any InPlaceInspector, NodePlaybookSteps) async -> InPlaceObstacle?
    ) async throws -> InPlaceObstacle? {
        guard let inspector = checks.inPlace, let job = setup.jobs[node] else { return Self.withoutLogin }
        let obstacle = await question(inspector, job)
        // The end of a run cancels its checks, and that says nothing about the node.
        try Task.checkCancellation()
        return obstacle
    }
}
