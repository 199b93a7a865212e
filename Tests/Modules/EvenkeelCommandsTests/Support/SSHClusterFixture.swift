import ClusterModel
import Foundation
import Simulation
import TestSupport
import Testing

/// A practice cluster behind its HTTP face, a real sshd for its machines, and the files an operator would have.
///
/// The playbook adds a line with the node's name to the file `serviced`, so that everybody can count.
struct SSHClusterFixture: ClusterFixture {
    let scratch: ScratchFolder
    let server: FakeAPIServer
    /// Where the sshd listens.
    let port: Int

    static let workers = (1...4).map { "worker-\($0)" }
    /// A node that no plan here is for.
    static let bystander = "worker-5"
    /// How long a pod takes to start.
    static let startDelay: ClosedRange<Duration> = .milliseconds(20) ... .milliseconds(60)
    /// The playbook's usual step.
    static let countingScript = #"echo "$NODE" >> "$SERVICED""#
    /// The options of a plan for the workers.
    static let selection = "--playbook count.yaml --selector role!=bystander"

    /// Runs `body` beside it all.
    ///
    /// - Parameters:
    ///   - script: what the playbook's only step does; `$SERVICED` is the file to count in.
    ///   - machines: how many there are, the first at 127.0.78.1.
    ///   - machine: shell lines that change the machine which sshd sees, and no other one.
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

    /// The same, with a plan for the maintenance of the workers in `plan.json`.
    ///
    /// - Parameter isBystanderCordoned: whether somebody else has cordoned that node before.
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

    /// Five workers with nine pods, no two of a workload on one node, that stop and start within a tenth of a second.
    ///
    /// - Parameter database: further labels of the database's pods.
    static func cluster(
        seed: UInt64 = 7,
        now: Instant = SSHClusterFixture.now,
        database labels: [String: String] = [:]
    ) -> FakeKubernetes {
        var options = FakeKubernetesOptions()
        // A budget's controller that sees a StatefulSet's pod only after its successor of the same name takes that one
        // for the evicted one, and holds the budget spent for two minutes.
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

    /// One pod that may run only on two nodes that are served, so that it has to move.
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

    // MARK: What came of it

    /// The nodes that were serviced, one entry for each time, sorted.
    var maintainedNodes: [String] { scratch.lines("serviced").sorted() }

    func waitForFirstMaintenance() async throws {
        while maintainedNodes.isEmpty { try await Task.sleep(for: .milliseconds(20)) }
    }

    /// What `evenkeel status` knows.
    func status(_ options: String = "") async throws -> FakeAPIJSONValue {
        try await run("status --output json \(options)", exits: nil).json
    }

    /// These nodes were serviced once, and none is cordoned.
    func expectMaintained(_ nodes: [String] = workers, sourceLocation: SourceLocation = #_sourceLocation) async {
        #expect(maintainedNodes == nodes, sourceLocation: sourceLocation)
        #expect(await cordoned() == [], sourceLocation: sourceLocation)
    }

    /// Every worker was serviced once, none is left cordoned, and no pod was asked to leave twice.
    func expectDoneOnce(sourceLocation: SourceLocation = #_sourceLocation) async {
        #expect(maintainedNodes == Self.workers, sourceLocation: sourceLocation)
        #expect(await cordoned().filter { $0 != Self.bystander } == [], sourceLocation: sourceLocation)
        // The names of the Deployments' pods are never used again, so that each stands for one UID.
        let evictions = await writes().filter { $0.contains("/namespaces/shop/") && $0.contains("/eviction") }
        #expect(Set(evictions).count == evictions.count, "\(evictions)", sourceLocation: sourceLocation)
    }

    /// Runs a command that has to bring the plan to its end, with everything done once.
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

/// Tests with whole processes, servers and machines: one at a time, as they share two cores with everything else.
@Suite(.serialized, .timeLimit(.minutes(2))) enum EndToEndTests {}
