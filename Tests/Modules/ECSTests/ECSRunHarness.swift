import BackendAPI
import ClusterModel
import Config
import Execution
import Foundation
import NodeAPI
import PlanModel
import Planning
import Rollout
import Simulation
import Support
import Synchronization

@testable import ECS
@testable import FakeECS

/// Plans and executes runs against a fake ECS in virtual time, with the real `RunExecutor`.
final class ECSRunHarness: Sendable {
    static let start = Instant(milliseconds: 1_780_000_000_000)

    let fakeECS: FakeECS
    let stage = VirtualTimeExecutor(at: start)
    private let journal = InMemoryRunJournal()
    let maintainedHosts = Mutex<[String]>([])

    init(_ hosts: [FakeECS.FakeInstance], _ services: [FakeECS.Service]) {
        fakeECS = FakeECS(at: Self.start, hosts: hosts, services: services)
    }

    func connect(time: (any WallClock)? = nil) async throws -> ECSCluster {
        let time = time ?? stage
        let keys = ["AWS_ACCESS_KEY_ID": "AKID", "AWS_SECRET_ACCESS_KEY": "secret"]
        let identity = AWSCredentialProvider(
            environment: keys,
            profile: nil,
            isProfileExplicit: false,
            transport: fakeECS,
            time: time,
            runCommand: { _ in throw ClusterAPIError.refused("no program") }
        )
        guard let endpoint = URL(string: "https://ecs.example") else { throw ClusterAPIError.refused("no URL") }
        let api = ECSAPI(endpoint: endpoint, region: "x", credentialProvider: identity, transport: fakeECS, time: time)
        return try await ECSCluster.connect(to: "shop", by: api, time: time)
    }

    /// Runs `body` in virtual time and returns its result. Nil if it would never finish.
    func play<Value: Sendable>(_ body: @escaping @Sendable () async throws -> Value) throws -> Value? {
        try stage.run(body, onAdvance: { self.fakeECS.pass(to: $0) })?.get()
    }

    func plan(_ policy: MaintenancePolicy = MaintenancePolicy(maxOut: .count(1), defaultBudget: nil)) throws -> Plan? {
        try play {
            let cluster = try await self.connect().snapshot()
            return Planner(
                cluster: cluster,
                policy: policy,
                request: PlanRequest(purpose: .maintenance),
                createdAt: Self.start
            ).plan()
        }
    }

    /// Executes the plan. Kills and restarts the run after each duration in `pauses`.
    func run(_ plan: Plan, killedAfter pauses: [Duration] = []) throws -> RunFinalStatus? {
        for pause in pauses {
            let end = try play { try await self.runUntil(self.stage.now + pause, plan) }
            if let end, let conclusion = end { return conclusion }
        }
        return try play { try await self.makeExecutor(plan).run() }
    }

    /// Drains one host, as `evenkeel drain` does.
    func drain(_ node: String) throws -> RunFinalStatus? {
        try play {
            let cluster = try await self.connect()
            let plan = Planner(
                cluster: try await cluster.snapshot(),
                policy: MaintenancePolicy(maxOut: .count(1), defaultBudget: nil),
                request: PlanRequest(purpose: .replace(node: node, with: nil), awaitsUncordon: true),
                createdAt: Self.start
            ).plan()
            let record = try RunMetadata(
                drainOf: node,
                plan,
                cluster: "shop",
                by: "kim@desk",
                process: 1,
                at: self.stage.now
            )
            let drain = NodeDrain(node, plan, as: record, timeout: .seconds(600), podTimeout: nil, podsAtOnce: nil)
            let run = drain.makeExecutor(
                on: cluster,
                journal: self.journal,
                time: self.stage,
                checks: .ofSimulation(),
                wasCordoned: false,
                commands: NodeCommandSettings(),
                for: .operatorComputer,
                shell: self,
                report: { _ in }
            )
            return try await run.run()
        }
    }

    /// Executes the plan until `end`. Nil if the run has not finished by then.
    private func runUntil(_ end: Instant, _ plan: Plan) async throws -> RunFinalStatus? {
        try await withThrowingTaskGroup(of: RunFinalStatus?.self) { group in
            group.addTask { try await self.makeExecutor(plan).run() }
            group.addTask {
                try await self.stage.sleep(until: end)
                return nil
            }
            defer { group.cancelAll() }
            return try await group.next() ?? nil
        }
    }

    private func makeExecutor(_ plan: Plan) async throws -> RunExecutor {
        let outline = RunStateMachineConfiguration(
            waves: plan.waves,
            steps: Dictionary(uniqueKeysWithValues: plan.nodes.map { ($0, ["service"]) }),
            pace: .wave,
            maxOut: plan.policy.maxOut
        )
        let jobs = plan.nodes.map { name in
            let target = NodeSSHTarget(node: name, ssh: NodeSSHAddress(host: name, port: 22, user: "root"))
            return (
                name,
                NodePlaybookSteps(target: target, steps: [PlaybookStep(name: "service", run: "true")], variables: [:])
            )
        }
        let run = RunMetadata(id: "run-1", startedAt: Self.start, startedBy: "kim@desk", cluster: "shop", plan: "")
        return RunExecutor(
            RunExecutorConfiguration(
                run: run,
                spec: outline,
                jobs: Dictionary(uniqueKeysWithValues: jobs),
                holder: "run-1 (kim@desk)"
            ),
            control: try await connect(),
            shell: self,
            journal: journal,
            time: stage,
            validator: LiveWaveValidator(policy: plan.policy, planRequest: plan.request, run: run.id, time: stage),
            checks: .ofSimulation(),
            store: nil,
            nodeReplacement: nil,
            deadNodes: nil,
            report: { _ in }
        )
    }
}

extension ECSRunHarness: NodeShell {
    func checkConnection(_ node: NodeSSHTarget) async throws {}

    func checkNeeded(
        script: String,
        on node: NodeSSHTarget,
        variables: [String: String]
    ) async throws -> PlaybookStepResult {
        PlaybookStepResult(name: "needed", outcome: .done)
    }

    /// Simulates a reboot: the ECS agent disconnects for a minute, and all remaining tasks on the host stop.
    func perform(
        _ step: PlaybookStep,
        on node: NodeSSHTarget,
        variables: [String: String],
        rebootTimeout: Duration,
        rebootedFrom: String?,
        stepGuard: PlaybookStepPermissionCallbacks
    ) async throws -> PlaybookStepResult {
        maintainedHosts.withLock { $0.append(node.node) }
        setConnection(of: node.node, false)
        fakeECS.state.withLock { world in
            for index in world.tasks.indices where world.tasks[index].host == node.node {
                world.tasks[index].status = "STOPPED"
            }
        }
        try await stage.sleep(until: stage.now + .seconds(60))
        setConnection(of: node.node, true)
        return PlaybookStepResult(name: step.name, outcome: .done)
    }

    private func setConnection(of host: String, _ isConnected: Bool) {
        fakeECS.state.withLock { world in
            guard let index = world.hosts.firstIndex(where: { $0.name == host }) else { return }
            world.hosts[index].isConnected = isConnected
        }
    }
}

private final class InMemoryRunJournal: RunJournal {
    private let recorded = Mutex<[TimestampedRunEvent]>([])

    func begin(_ run: RunMetadata) async throws {}
    func recordIntent(_ effect: RunEffect, run: String, at instant: Instant) async throws {}
    func record(_ event: RunEvent, run: String, at instant: Instant) async throws {
        recorded.withLock { $0.append(TimestampedRunEvent(at: instant, event: event)) }
    }
    func recordSamples(_ samples: [RunHealthSample], run: String) async throws {}
    func events(of run: String) async throws -> [TimestampedRunEvent] { recorded.withLock { $0 } }
    func samples(of run: String) async throws -> [RunHealthSample] { [] }
}
