import ClusterModel
import Foundation
import Simulation

/// Compares the time of `plan --ssh` for many machines with the time for one.
///
/// Usage: `preflight [NODES [SECONDS]]`. The default is 100 nodes whose checks take 10 s. One local sshd stands in for
/// all machines, so the check sleeps instead of using CPU. The playbook includes the package library, as the built-in
/// playbooks do.
func benchmarkPreflight(arguments: [String]) async throws {
    let numbers = arguments.compactMap { Int($0) }
    let (nodes, seconds) = (numbers.first ?? 100, numbers.dropFirst().first ?? 10)
    print("preflight: `plan --ssh` with a check that takes \(seconds) s on each machine, over a real sshd")
    let sshd = try await SSHBenchmarkServer.start()
    do {
        var figures: [BenchmarkMeasurement] = []
        for count in [1, nodes] { figures.append(try await measurePreflight(of: count, seconds: seconds, sshd.site)) }
        print(BenchmarkMeasurement.table(of: figures))
    } catch {
        await sshd.stop()
        throw error
    }
    await sshd.stop()
}

private func measurePreflight(
    of count: Int,
    seconds: Int,
    _ site: SSHBenchmarkTargets
) async throws -> BenchmarkMeasurement {
    let folder = FileManager.default.temporaryDirectory.appending(path: "benchmark-\(UUID().uuidString)")
    try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
    defer { try? FileManager.default.removeItem(at: folder) }
    var cluster = FakeKubernetes(
        seed: 1,
        startingAt: Instant(milliseconds: Int64(Date.now.timeIntervalSince1970 * 1_000))
    )
    for (index, host) in site.hosts.prefix(count).enumerated() {
        cluster.create(.node(name: "node-\(index)", zone: "a", address: host))
    }
    cluster.advanceUntilIdle()
    let server = FakeAPIServer(cluster: cluster)
    return try await withThrowingTaskGroup(of: Void.self) { group in
        defer { group.cancelAll() }
        group.addTask { try await server.run() }
        let login =
            "user: \(site.user), port: \(site.port), identity: \(site.identity), knownHosts: \(site.knownHostsFile)"
        let files = [
            "kubeconfig": try await server.kubeconfig(),
            "evenkeel.yaml": "kubernetes: {kubeconfig: kubeconfig}\nssh: {\(login), become: none, config: none}\n",
            "wait.yaml": """
            name: wait
            requires: {programs: [sleep]}
            include: [library/files.sh, library/apt.sh, library/rpm.sh, library/packages.sh]
            preflight: [{name: wait, run: sleep \(seconds)}]
            steps: [{name: nothing, run: "true"}]
            """,
        ]
        for (name, text) in files {
            try text.write(to: folder.appending(path: name), atomically: true, encoding: .utf8)
        }
        let program = ProgramUnderTest(folder: folder, options: ["--config", "\(folder.path)/evenkeel.yaml"])
        let plan = [
            "plan", "maintenance", "--ssh", "--playbook", "\(folder.path)/wait.yaml", "--state-dir", folder.path,
        ]
        return try await program.measure(count.counted("machine"), count: count, plan)
    }
}
