import Foundation
import Testing

/// A wave read from a plan file, which a test can execute without Evenkeel.
struct PlannedWave {
    let nodes: Set<String>
    let rounds: Int
    /// `NAMESPACE/NAME` of each pod that is evicted.
    let moves: [String]
    /// The evicted pods that fit on no other node, and stay Pending until their own node is back.
    private let waiting: Set<String>
    /// The evictions that each PDB allows at once, by the `NAMESPACE/APP` of its pods.
    private let allowed: [String: Int]

    init(_ wave: JSONObject) throws {
        nodes = Set(wave.list("nodes"))
        rounds = try #require(wave.integer("rounds"))
        let moves = wave.objects("moves")
        self.moves = moves.compactMap { $0.string("pod") }
        waiting = Set(moves.filter { $0.string("from") == $0.string("to") }.compactMap { $0.string("pod") })
        let budgets = wave.objects("budgets").map { budget in
            (budget.string("budget")?.split(separator: " ").last.map(String.init) ?? "", budget.integer("allowed") ?? 0)
        }
        allowed = Dictionary(budgets) { first, _ in first }
    }

    /// Splits the pods into those that the PDBs allow to evict now, and the rest.
    private func round(of pods: [String]) -> (leaving: [String], later: [String]) {
        var spent: [String: Int] = [:]
        var leaving: [String] = []
        var later: [String] = []
        for pod in pods {
            // Each PDB in the lab has the name of the workload that it selects.
            let budget = allowed.keys.first { pod.hasPrefix($0 + "-") }
            if let budget, spent[budget, default: 0] >= allowed[budget, default: 0] {
                later.append(pod)
            } else {
                if let budget { spent[budget, default: 0] += 1 }
                leaving.append(pod)
            }
        }
        return (leaving, later)
    }

    /// Cordons the nodes, evicts their pods round by round, and uncordons the nodes.
    func execute(on lab: LabCluster, _ observer: IndependentClusterObserver) async throws {
        for node in nodes.sorted() { try await lab.setUnschedulable(true, node) }
        var left = moves
        var away: [String: Int] = [:]
        for _ in 0..<rounds {
            // A pod that waits for its node counts against its PDB, so do not wait for that pod.
            try await lab.waitUntilBudgetsAreHealthy(but: away)
            let (leaving, later) = round(of: left)
            for pod in await observer.observation.lastPods.values
            where waiting.contains(pod.id) && leaving.contains(pod.id) { away[pod.workload, default: 0] += 1 }
            for pod in leaving {
                let answer = try await lab.evict(pod)
                #expect(answer == "201", "\(pod) under wave \(nodes)")
            }
            try await waitForReplacements(of: Set(leaving), observer, away)
            left = later
        }
        #expect(left.isEmpty, "more rounds than the \(rounds) of the plan would be needed")
        for node in nodes.sorted() { try await lab.setUnschedulable(false, node) }
        try await observer.waitUntilWorkloadsReady()
    }

    private func waitForReplacements(
        of gone: Set<String>,
        _ observer: IndependentClusterObserver,
        _ away: [String: Int]
    ) async throws {
        let nodes = nodes
        try await observer.wait("\(gone.sorted()) run elsewhere, but for \(away)") { seen in
            // A Job's finalizer can keep a finished pod for minutes.
            let pods = seen.lastPods.values.filter { !$0.finished }
            return !pods.contains { gone.contains($0.id) && $0.node.map(nodes.contains) == true }
                && pods.count { $0.node == nil } <= away.values.reduce(0, +)
                && seen.replicas.allSatisfy { workload, replicas in
                    let ready = pods.count { $0.workload == workload && $0.ready && !$0.terminating }
                    return ready >= replicas - away[workload, default: 0]
                }
        }
    }
}

extension LabCluster {
    /// Plans maintenance for these nodes and returns the plan as JSON.
    func plan(for nodes: Set<String>) async throws -> JSONObject {
        let selector = "kubernetes.io/hostname in (\(nodes.sorted().joined(separator: ",")))"
        let options = ["--kubeconfig", kubeconfig("admin"), "--selector", selector, "--max-out", "3"]
        let plan = try await EvenkeelExecutable().run(["plan", "maintenance", "--output", "json"] + options)
        // Exit code 3 means that nothing could be planned.
        try #require(plan.status == 0 || plan.status == 3, "plan: \(plan.errors)\(plan.output)")
        return try #require(JSONObject(text: plan.output), "plan printed no JSON")
    }

    func setUnschedulable(_ value: Bool, _ node: String) async throws {
        let body = #"{"spec":{"unschedulable":\#(value ? "true" : "null")}}"#
        let answer = try await status("PATCH", "/api/v1/nodes/\(node)", body, type: "application/merge-patch+json")
        try #require(answer == "200", "cordoning \(node)")
    }

    /// Requests an eviction and returns the HTTP status code.
    fileprivate func evict(_ pod: String) async throws -> String {
        let parts = pod.split(separator: "/")
        let (namespace, name) = (parts[0], parts[1])
        let body = """
            {"apiVersion":"\(policy)","kind":"Eviction","metadata":{"name":"\(name)","namespace":"\(namespace)"}}
            """
        return try await status("POST", "/api/v1/namespaces/\(namespace)/pods/\(name)/eviction", body)
    }

    private func status(
        _ method: String,
        _ resource: String,
        _ body: String,
        type: String = "application/json"
    ) async throws -> String {
        let options = ["--output", "/dev/null", "--write-out", "%{http_code}"]
        return try await ChildProcessCommand("curl", options + curl(method, resource, body: body, type: type)).run()
            .output
    }

    /// Waits until all PDBs count their pods as healthy. The controller updates them shortly after the pods become
    /// ready.
    ///
    /// - Parameter away: for each workload, how many pods wait for their node.
    fileprivate func waitUntilBudgetsAreHealthy(but away: [String: Int]) async throws {
        try await until("the budgets' pods are all healthy") { lab in
            let budgets = try await lab.request("GET", lab.budgets()).objects("items")
            return budgets.compactMap(ObservedPDB.init).filter { budget in
                budget.ledger.healthy + away[budget.workload, default: 0] != budget.ledger.expected
            }.map(\.name)
        }
    }
}
