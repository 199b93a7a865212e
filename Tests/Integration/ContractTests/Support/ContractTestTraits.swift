import ClusterModel
import Foundation
import Simulation
import Synchronization
import Testing

@testable import Kubernetes

/// Tests all Kubernetes API behavior that Evenkeel relies on. The same tests run against the fake cluster and, in `make
/// conformance`, a real control plane. If they differ, the fake cluster is wrong.
@Suite(.served, .counted, .timeLimit(.minutes(10))) enum Contract {}

/// A trait that provides an API server while the suite runs: the lab if `EVENKEEL_LAB` is set, or else a fake one.
struct APIServerTrait: SuiteTrait, TestScoping {
    @concurrent func provideScope(
        for test: Test,
        testCase: Test.Case?,
        performing function: @concurrent @Sendable () async throws -> Void
    ) async throws {
        if let lab = ProcessInfo.processInfo.environment["EVENKEEL_LAB"] {
            let config = try Kubeconfig.load(path: "\(lab)/kubeconfig-admin-token")
            let powerless = try Kubeconfig.load(path: "\(lab)/kubeconfig-powerless")
            try await APIServerUnderTest.with(config, powerless: powerless, isReal: true) { server in
                try await Self.serve(server, "a real control plane", function)
            }
            return
        }
        let practice = FakeAPIServer(cluster: .contract(), token: "secret")
        try await withThrowingTaskGroup(of: Void.self) { group in
            defer { group.cancelAll() }
            group.addTask { try await practice.run() }
            let address = try await practice.address
            let config = Kubeconfig(practice: "\(address)", token: "secret")
            let powerless = Kubeconfig(practice: "\(address)", token: FakeKubernetesOptions.unprivilegedToken)
            try await APIServerUnderTest.with(config, powerless: powerless, isReal: false) { server in
                try await Self.serve(server, "the practice cluster", function)
            }
        }
    }

    @concurrent private static func serve(
        _ server: APIServerUnderTest,
        _ name: String,
        _ function: @concurrent @Sendable () async throws -> Void
    ) async throws {
        try await APIServerUnderTest.$current.withValue(server) { try await function() }
        let count = CaseCountingTrait.count.withLock { $0 }
        FileHandle.standardError.write(Data("\(count) cases of the contract on \(name), \(server.version)\n".utf8))
    }
}

/// A trait that counts the test cases. A parameterized test counts once for each argument.
struct CaseCountingTrait: SuiteTrait, TestTrait, TestScoping {
    static let count = Mutex(0)

    let isRecursive = true

    @concurrent func provideScope(
        for test: Test,
        testCase: Test.Case?,
        performing function: @concurrent @Sendable () async throws -> Void
    ) async throws {
        if testCase != nil { Self.count.withLock { $0 += 1 } }
        try await function()
    }
}

extension Trait where Self == CaseCountingTrait {
    static var counted: Self { CaseCountingTrait() }
}

extension Trait where Self == APIServerTrait {
    static var served: Self { APIServerTrait() }
}

extension Kubeconfig {
    fileprivate init(practice server: String, token: String) {
        self.init(context: "practice", server: server, skipsVerification: false, token: token)
    }
}

extension FakeKubernetes {
    /// Returns a fake cluster with the same nodes as the real lab.
    fileprivate static func contract() -> FakeKubernetes {
        var options = FakeKubernetesOptions()
        options.controllerDelay = .milliseconds(5) ... .milliseconds(20)
        options.budgetDelay = .milliseconds(2) ... .milliseconds(8)
        options.startDelay = .milliseconds(10) ... .milliseconds(30)
        options.readyDelay = .milliseconds(10) ... .milliseconds(30)
        options.stopDelay = .milliseconds(20) ... .milliseconds(60)
        options.taintDelay = .milliseconds(20) ... .milliseconds(60)
        let now = Instant(milliseconds: Int64(Date().timeIntervalSince1970 * 1000))
        var cluster = FakeKubernetes(seed: 20, startingAt: now, options: options)
        for number in 1...8 {
            let isMaster = number == 1
            var labels = isMaster ? ["node-role.kubernetes.io/control-plane": ""] : [:]
            if number % 4 == 0 { labels["pool"] = "special" }
            let taint: [FakeAPIJSONValue] =
                isMaster
                ? [["key": "node-role.kubernetes.io/master", "effect": "NoSchedule"]]
                : number % 4 == 0 ? [["key": "pool", "value": "special", "effect": "NoSchedule"]] : []
            cluster.create(
                .node(
                    name: "node-\(number)",
                    zone: ["a", "b", "c"][(number - 1) % 3],
                    labels: labels,
                    taints: taint,
                    version: "v1.36.2"
                )
            )
        }
        cluster.advanceUntilIdle()
        return cluster
    }
}

/// Limits how many test cases run at once, so that none times out on a busy machine.
actor TestConcurrencyLimiter {
    static let shared = TestConcurrencyLimiter()

    private var free = 6
    private var waiting: [CheckedContinuation<Void, Never>] = []

    nonisolated func take<Value: Sendable>(_ body: () async throws -> Value) async throws -> Value {
        await begin()
        do {
            let value = try await body()
            await end()
            return value
        } catch {
            await end()
            throw error
        }
    }

    private func begin() async {
        if free > 0 {
            free -= 1
        } else {
            await withCheckedContinuation { waiting.append($0) }
        }
    }

    private func end() {
        if waiting.isEmpty { free += 1 } else { waiting.removeFirst().resume() }
    }
}
