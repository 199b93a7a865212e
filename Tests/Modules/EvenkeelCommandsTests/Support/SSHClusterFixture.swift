import ClusterModel
import Foundation
import Simulation
import TestServers
import Testing

/// A fake cluster with an HTTP API, a real sshd for its machines, and the user's settings and playbook.
///
/// The playbook appends the node's name to the file `serviced`, so tests can count how often each node was maintained.
struct SSHClusterFixture: ClusterFixture {
    let scratch: ScratchFolder
    let server: FakeAPIServer
    /// The port of the sshd.
    let port: Int

    static let workers = (1...4).map { "worker-\($0)" }
    /// A node that the plans of these tests never include.
    static let bystander = "worker-5"
    /// How long a pod takes to start.
    static let startDelay: ClosedRange<Duration> = .milliseconds(20) ... .milliseconds(60)
    /// The default step of the playbook.
    static let countingScript = #"echo "$NODE" >> "$SERVICED""#
    /// The options that plan the maintenance of the workers.
    static let selection = "--playbook count.yaml --selector role!=bystander"

    /// Starts the API server and the sshd, and runs `body`.
    ///
    /// - Parameters:
    ///   - script: the only step of the playbook; `$SERVICED` is the file that counts the nodes.
    ///   - machines: the number of machines; the first has the address 127.0.78.1.
    ///   - machine: shell lines that run in the private mount namespace of the sshd.
    static func with(
        script: String = countingScript,
        timeout: String = "30s",
        cluster: FakeKubernetes = SSHClusterFixture.cluster(),
        machines: Int = workers.count,
        machine: ((ScratchFolder) -> String)? = nil,
        _ body: (SSHClusterFixture) async throws -> Void
    ) async throws {
        try await ScratchFolder.with { scratch in
            let addresses = (1...machines).map { "127.0.78.\($0)" }
            try await TestSSHServer.with(scratch, addresses: addresses, machine: machine?(scratch)) { sshd in
                let site = SSHClusterFixture(scratch: scratch, server: FakeAPIServer(cluster: cluster), port: sshd.port)
                try site.writeFiles(script: script, timeout: timeout)
                try await site.serve(body)
            }
        }
    }

    /// Runs `body` with a maintenance plan for the workers in `plan.json`.
    ///
    /// - Parameter isBystanderCordoned: true to cordon `bystander` externally before planning.
    static func planned(
        script: String = countingScript,
        cluster: FakeKubernetes = SSHClusterFixture.cluster(),
        isBystanderCordoned: Bool = false,
        _ body: (SSHClusterFixture) async throws -> Void
    ) async throws {
        try await with(script: script, cluster: cluster) { site in
            if isBystanderCordoned { await site.cordon(bystander) }
            try await site.plan()
            try await body(site)
        }
    }

    /// Returns five workers with nine pods, which stop and start within about 0.1 seconds. Pods of one workload are on
    /// different nodes.
    ///
    /// - Parameter database: additional labels for the database pods.
    static func cluster(
        seed: UInt64 = 7,
        now: Instant = SSHClusterFixture.now,
        database labels: [String: String] = [:]
    ) -> FakeKubernetes {
        var options = FakeKubernetesOptions()
        // The PDB controller must see an eviction before the StatefulSet recreates the pod under the same name.
        // Otherwise it mistakes the replacement for the evicted pod, and blocks the PDB for two minutes.
        options.budgetDelay = .milliseconds(1) ... .milliseconds(3)
        options.controllerDelay = .milliseconds(10) ... .milliseconds(30)
        options.startDelay = startDelay
        options.readyDelay = .milliseconds(20) ... .milliseconds(60)
        options.stopDelay = .milliseconds(20) ... .milliseconds(80)
        var cluster = FakeKubernetes(seed: seed, startingAt: now, options: options)
        for (index, name) in workers.enumerated() {
            cluster.create(.node(name: name, zone: index < 2 ? "a" : "b", address: "127.0.78.\(index + 1)"))
        }
        cluster.create(.node(name: bystander, zone: "b", labels: ["role": "bystander"]))
        let postgres = FakePodTemplate(labels: labels, spec: FakePodTemplate.antiAffinity(app: "postgres"))
        cluster.create([
            .deployment(
                "shop",
                "web",
                replicas: 3,
                pod: FakePodTemplate(spec: FakePodTemplate.antiAffinity(app: "web"))
            ),
            .deployment(
                "shop",
                "cart",
                replicas: 3,
                pod: FakePodTemplate(spec: FakePodTemplate.antiAffinity(app: "cart"))
            ),
            .statefulSet("data", "postgres", replicas: 3, pod: postgres),
            .budget("shop", "web", maxUnavailable: 1),
            .budget("data", "postgres", maxUnavailable: 1),
        ])
        cluster.advanceUntilIdle()
        return cluster
    }

    static var now: Instant { Instant(milliseconds: Int64(Date().timeIntervalSince1970 * 1000)) }

    /// A single pod that can run on only two nodes. Both nodes are in the plan, so the pod must move.
    static var singlePodDeployment: FakeAPIObject {
        let pod = FakePodTemplate(spec: ["nodeSelector": ["topology.kubernetes.io/zone": "a"]])
        return .deployment("shop", "solo", replicas: 1, pod: pod)
    }

    private func writeFiles(script: String, timeout: String) throws {
        let login = "user: \(NSUserName()), port: \(port), identity: client_key, knownHosts: known_hosts, become: none"
        try configure("cluster: practice\nkubernetes: {kubeconfig: kubeconfig}\nssh: {\(login)}")
        let lines = script.split(separator: "\n").map { "      \($0)" }.joined(separator: "\n")
        try scratch.write(
            """
            name: count
            inputs:
              SERVICED: {default: \(scratch.path("serviced"))}
            steps:
              - name: count
                check: grep -qx "$NODE" "$SERVICED"
                timeout: \(timeout)
                run: |
            \(lines)

            """,
            to: "count.yaml"
        )
    }

    /// Plans the maintenance of the workers into `plan.json`.
    func plan(_ options: String = "") async throws { try await savePlan("maintenance \(Self.selection) \(options)") }

    /// Gives the playbook the secret input `TOKEN`, and writes its value to the file `secrets`.
    func requireToken(_ value: String) throws {
        try scratch.replace("inputs:\n", with: "inputs:\n  TOKEN: {secret: true, required: true}\n", in: "count.yaml")
        try scratch.write("TOKEN=\(value)\n", to: "secrets", mode: 0o600)
    }

    // MARK: Results

    /// The sorted names of the maintained nodes, with one entry for each execution of the step.
    var maintainedNodes: [String] { scratch.lines("serviced").sorted() }

    func waitForFirstMaintenance() async throws {
        while maintainedNodes.isEmpty { try await Task.sleep(for: .milliseconds(20)) }
    }

    /// Returns the JSON output of `evenkeel status`.
    func status(_ options: String = "") async throws -> FakeAPIJSONValue {
        try await run("status --output json \(options)", exits: nil).json
    }

    /// Expects that each of these nodes was maintained once, and that no node is cordoned.
    func expectMaintained(_ nodes: [String] = workers, sourceLocation: SourceLocation = #_sourceLocation) async {
        #expect(maintainedNodes == nodes, sourceLocation: sourceLocation)
        #expect(await cordoned() == [], sourceLocation: sourceLocation)
    }

    /// Expects that every worker was maintained once and uncordoned, and that no pod was evicted twice.
    func expectDoneOnce(sourceLocation: SourceLocation = #_sourceLocation) async {
        #expect(maintainedNodes == Self.workers, sourceLocation: sourceLocation)
        #expect(await cordoned().filter { $0 != Self.bystander } == [], sourceLocation: sourceLocation)
        // Deployments never reuse pod names, so each name identifies one pod.
        let evictions = await writes().filter { $0.contains("/namespaces/shop/") && $0.contains("/eviction") }
        #expect(Set(evictions).count == evictions.count, "\(evictions)", sourceLocation: sourceLocation)
    }

    /// Runs a command that must finish the plan, and expects that nothing was done twice.
    @discardableResult
    func finish(
        _ line: String = "resume",
        sourceLocation: SourceLocation = #_sourceLocation
    ) async throws -> EvenkeelProcess.CommandOutput {
        let result = try await run(line, sourceLocation: sourceLocation)
        await expectDoneOnce(sourceLocation: sourceLocation)
        return result
    }
}
