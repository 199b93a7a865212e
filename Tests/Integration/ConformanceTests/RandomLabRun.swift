import Foundation
import RunScenarios
import Synchronization
import Testing

/// Executes a random scenario on the real control plane, with extra workloads, two nodes and faults. Half of the runs
/// are also killed.
struct RandomLabRun {
    struct RandomRunResult {
        /// The result of the last `run` or `resume` command.
        let result: ChildProcessCommand.Result
        /// Evictions that a PDB did not allow, and deletions that bypassed eviction.
        let violations: [String]
        let evictions: Int
        /// How often each node was maintained.
        let maintenanceCounts: [String: Int]
        /// Nodes that are still cordoned or have an Evenkeel annotation.
        let leftovers: [String]
        let story: [String]
    }

    /// Nodes that accept any pod.
    private static let ordinary = ["node-2", "node-3", "node-5", "node-6", "node-7"]

    let nodes: [String]
    let isKilled: Bool
    let pace: String
    private var script: RandomRunScenario
    private let lab: LabCluster
    private let namespace: String

    init(seed: UInt64, on lab: LabCluster) {
        script = RandomRunScenario(seed: seed)
        self.lab = lab
        namespace = "random-\(seed)"
        var left = Self.ordinary
        var chosen: [String] = []
        while chosen.count < 2 { chosen.append(left.remove(at: script.below(left.count))) }
        nodes = chosen.sorted()
        isKilled = script.below(2) == 0
        pace = seed % 3 == 0 ? "eager" : "wave"
    }

    mutating func run() async throws -> RandomRunResult {
        try await TestTempFolder.with { scratch in
            try await InterruptibleTCPRelay.with(to: lab.port) { relay in
                let outcome: Result<RandomRunResult, any Error>
                do {
                    try await createWorkloads()
                    outcome = .success(try await drive(through: relay, in: scratch))
                } catch {
                    outcome = .failure(error)
                }
                try await lab.remove("/api/v1/namespaces/\(namespace)")
                return try outcome.get()
            }
        }
    }

    private mutating func drive(
        through relay: InterruptibleTCPRelay,
        in scratch: TestTempFolder
    ) async throws -> RandomRunResult {
        let nodes = nodes
        let work = try RunDriver(nodes, script.maxOut, pace, lab, relay, scratch)
        let audit = AuditLog(lab)
        let clock = ContinuousClock()
        let start = clock.now
        var story: [String] = []
        func tell(_ what: String) { story.append("\(start.duration(to: clock.now).components.seconds) s \(what)") }
        var result: ChildProcessCommand.Result?
        let seen = try await IndependentClusterObserver.watching(lab) { observer in
            try await work.plan()
            // A killed run returns no output, and is resumed below.
            let ended = Mutex(false)
            let running = Task { [work] in
                let result = try await work.run()
                ended.withLock { $0 = true }
                await observer.recheckConditions()
                return result
            }
            try await observer.wait("the first node is cordoned") { seen in
                ended.withLock { $0 } || nodes.contains { seen.cordons(of: $0).contains(true) }
            }
            for _ in 0..<2 where !ended.withLock({ $0 }) {
                let fault = script.fault()
                tell("\(fault)")
                try await inject(fault, relay)
            }
            if isKilled, !ended.withLock({ $0 }) {
                tell("killed")
                running.cancel()
            }
            result = try await running.value
            for _ in 0..<4 where result?.status != 0 {
                try Task.checkCancellation()
                tell("resumed after \(result?.status ?? -1)")
                result = try await work.resume()
            }
        }
        tell("done")
        let requests = try audit.requests(of: .token).filter(\.isGrantedEviction)
        return RandomRunResult(
            result: try #require(result),
            violations: try audit.violations(of: .token, in: seen),
            evictions: requests.count,
            maintenanceCounts: try work.maintenanceCounts(),
            leftovers: try await leftovers(),
            story: story
        )
    }

    private func leftovers() async throws -> [String] {
        try await lab.request("GET", "/api/v1/nodes").objects("items").compactMap(ObservedNode.init)
            .filter { node in node.cordoned || node.annotations.contains { $0.hasPrefix("evenkeel.io/") } }
            .map(\.name)
    }

    // MARK: Faults

    private func inject(_ fault: RandomRunScenario.InjectedFault, _ relay: InterruptibleTCPRelay) async throws {
        func pass(_ seconds: Double) async throws { try await ContinuousClock().sleep(for: .seconds(seconds)) }
        switch fault {
        case .nodeLoss(let number):
            let kubelet = try LabProcess.kubelet(of: nodes[(number - 1) % nodes.count])
            try await kubelet.whileStopped { try await pass(3) }
        case .scale(let replicas):
            let plural = script.apps[0].isOrdered ? "statefulsets" : "deployments"
            let path = "/apis/apps/v1/namespaces/\(namespace)/\(plural)/app0/scale"
            try await lab.patch(path, #"{"spec":{"replicas":\#(replicas)}}"#)
        case .tightenBudget:
            let path = "\(lab.budgets(in: namespace))/app0"
            try await lab.patch(path, #"{"spec":{"minAvailable":null,"maxUnavailable":1}}"#)
        case .controllersStop:
            try await LabProcess.named("kube-controller-manager").whileStopped { try await pass(4) }
        case .watchLost: relay.cut()
        case .staleWatch:
            relay.freeze()
            try await pass(3)
            relay.cut()
        }
    }

    // MARK: Workloads

    private func createWorkloads() async throws {
        try await lab.create("/api/v1/namespaces", #"{"metadata":{"name":"\#(namespace)"}}"#)
        for app in script.apps {
            let plural = app.isOrdered ? "statefulsets" : "deployments"
            try await lab.create("/apis/apps/v1/namespaces/\(namespace)/\(plural)", Self.workload(app))
            let rule =
                switch app.rule {
                case .minAvailable(let count): "\"minAvailable\":\(count)"
                case .maxUnavailable(let limit): "\"maxUnavailable\":" + (Int(limit) == nil ? "\"\(limit)\"" : limit)
                }
            try await lab.create(
                lab.budgets(in: namespace),
                """
                {"metadata":{"name":"\(app.name)"},"spec":{\(rule),"selector":{"matchLabels":{"app":"\(app.name)"}}}}
                """
            )
        }
        let apps = script.apps
        try await lab.until("the random workloads run") { lab in
            let budgets = try await lab.request("GET", lab.budgets(in: namespace))
            let whole = budgets.objects("items").filter { budget in
                let app = apps.first { $0.name == budget.object("metadata").string("name") }
                return budget.object("status").integer("currentHealthy") == app?.replicas
            }
            return whole.count == apps.count ? [] : ["\(whole.count) of \(apps.count) budgets are whole"]
        }
    }

    private static func workload(_ app: RandomRunScenario.ScenarioWorkload) -> String {
        let service = app.isOrdered ? "\"serviceName\":\"\(app.name)\"," : ""
        return """
            {"metadata":{"name":"\(app.name)"},"spec":{\(service)"replicas":\(app.replicas),\
            "selector":{"matchLabels":{"app":"\(app.name)"}},"template":{"metadata":{"labels":{"app":"\(app.name)"}},\
            "spec":{"terminationGracePeriodSeconds":1,"automountServiceAccountToken":false,"containers":[{"name":"main",\
            "image":"lab.invalid/app:1","resources":{"requests":{"cpu":"10m","memory":"16Mi"}}}]}}}}
            """
    }

    /// Runs `plan`, `run` and `resume`, and keeps the files that they share.
    private struct RunDriver: Sendable {
        private let evenkeel: EvenkeelExecutable
        private let scratch: TestTempFolder
        private let nodes: [String]
        private let maxOut: Int
        private let pace: String
        private let kubeconfig: String
        private let settings: String
        private let playbook: String

        init(
            _ nodes: [String],
            _ maxOut: Int,
            _ pace: String,
            _ lab: LabCluster,
            _ relay: InterruptibleTCPRelay,
            _ scratch: TestTempFolder
        ) throws {
            (self.scratch, self.nodes, self.maxOut, self.pace) = (scratch, nodes, maxOut, pace)
            evenkeel = try EvenkeelExecutable()
            kubeconfig = try lab.kubeconfig("admin-token", through: relay, in: scratch)
            settings = try lab.writeSettings(in: scratch)
            playbook = try lab.writePlaybook(in: scratch, marks: scratch.folder.path)
        }

        func plan() async throws {
            let plan = try await evenkeel.run(
                "plan",
                "maintenance",
                "--playbook",
                playbook,
                "--kubeconfig",
                kubeconfig,
                "--selector",
                "kubernetes.io/hostname in (\(nodes.joined(separator: ",")))",
                "--max-out",
                "\(maxOut)",
                "--output",
                "json"
            )
            try #require(plan.status == 0, "plan: \(plan.errors)\(plan.output)")
            try scratch.write("plan.json", plan.output)
        }

        func run() async throws -> ChildProcessCommand.Result { try await act("run", scratch.path("plan.json")) }

        func resume() async throws -> ChildProcessCommand.Result { try await act("resume") }

        private func act(_ words: String...) async throws -> ChildProcessCommand.Result {
            let options = ["--kubeconfig", kubeconfig, "--config", settings, "--state-dir", scratch.path("state")]
            return try await evenkeel.run(words + options + ["--pace", pace])
        }

        func maintenanceCounts() throws -> [String: Int] {
            var services: [String: Int] = [:]
            for node in nodes {
                services[node] = (try? scratch.text(node))?.split(separator: "\n").count ?? 0
            }
            return services
        }
    }
}
