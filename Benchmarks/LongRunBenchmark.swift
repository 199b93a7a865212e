import Foundation
import Simulation
import TestSupport

/// Runs the real program against a fake cluster and a real sshd, while some PDBs block evictions from time to time.
/// Measures the idle time and the memory use.
///
/// Usage: `long-run [NODES PODS OUT]`. The default is 500 nodes with 5,000 pods, 25 out at once.
func benchmarkLongRun(arguments: [String]) async throws {
    let numbers = arguments.compactMap { Int($0) }
    let (nodes, pods, out) = numbers.count == 3 ? (numbers[0], numbers[1], numbers[2]) : (500, 5_000, 25)
    let folder = FileManager.default.temporaryDirectory.appending(path: "benchmark-\(UUID().uuidString)")
    try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
    defer { try? FileManager.default.removeItem(at: folder) }
    let server = FakeAPIServer(cluster: try makeFakeCluster(nodes: nodes, pods: pods, in: folder))
    print("long-run: \(nodes) nodes with \(pods) pods, \(out) out at once, 5 budgets spent for 60 of each 90 s")
    let machines = try await SSHBenchmarkServer.start()
    await server.useLocalMachineIDs()
    try await withThrowingTaskGroup(of: Void.self) { group in
        defer { group.cancelAll() }
        group.addTask { try await server.run() }
        group.addTask { try await spendBudgets(on: server) }
        let kubeconfig = folder.appending(path: "kubeconfig")
        try await server.kubeconfig().write(to: kubeconfig, atomically: true, encoding: .utf8)
        let plan = folder.appending(path: "plan.json").path
        let playbook = folder.appending(path: "work.yaml")
        let settings = folder.appending(path: "evenkeel.yaml")
        try Data("name: work\nsteps:\n  - {name: work, run: sleep 3}\n".utf8).write(to: playbook)
        try Data(settingsText(for: nodes, machines.site).utf8).write(to: settings)
        let options = ["--kubeconfig", kubeconfig.path, "--config", settings.path]
        let log = folder.appending(path: "log")
        var planning = try SpawnedProgram(
            ["plan", "maintenance", "--playbook", playbook.path, "--max-out", "\(out)", "--save", plan] + options,
            log
        )
        while !planning.hasEnded() { try await ContinuousClock().sleep(for: .milliseconds(100)) }
        var run = try SpawnedProgram(["run", plan, "--state-dir", folder.appending(path: "state").path] + options, log)
        var watch = LongRunSampler(process: run.process)
        while !run.hasEnded() {
            watch.sample(at: await server.cordonedNodes())
            try await ContinuousClock().sleep(for: .seconds(1))
        }
        print(watch.summary(of: nodes))
        if run.exitCode != 0 { print(try String(contentsOf: log, encoding: .utf8).suffix(2_000)) }
    }
    await machines.stop()
}

private func settingsText(for nodes: Int, _ site: SSHBenchmarkTargets) -> String {
    let ssh =
        "ssh: {user: \(site.user), port: \(site.port), identity: \(site.identity), knownHosts: \(site.knownHostsFile), "
    let hosts = (0..<nodes).map { "  - {match: {name: node-\($0)}, ssh: {host: \(site.hosts[$0])}}\n" }.joined()
    return "\(ssh)become: none}\nnodes:\n\(hosts)"
}

/// Samples the cordoned nodes and the memory use of a run once per second.
private struct LongRunSampler {
    let process: Int32
    private var out: Set<String> = []
    private var done: Set<String> = []
    private var seconds = 0
    /// Seconds between the first cordon and the last in which no node was out.
    private var idle = 0
    private var idleSinceLast = 0
    private var early = 0
    private var last = 0

    init(process: Int32) { self.process = process }

    mutating func sample(at cordoned: Set<String>) {
        done.formUnion(out.subtracting(cordoned))
        out = cordoned
        if done.isEmpty, out.isEmpty { return }
        seconds += 1
        if out.isEmpty {
            idleSinceLast += 1
        } else {
            idle += idleSinceLast
            idleSinceLast = 0
        }
        if let memory = Self.memory(of: process) {
            last = memory
            if done.count <= 50 { early = memory }
        }
    }

    func summary(of nodes: Int) -> String {
        let share = 100 * idle / max(1, seconds - idleSinceLast)
        return
            "\(done.count) of \(nodes) nodes done in \(seconds - idleSinceLast) s, \(share) % of it without any node out; "
            + "\(early) MiB after 50 nodes, \(last) MiB at the end"
    }

    /// Returns the resident memory of the process in MiB. Nil if the process has ended.
    private static func memory(of process: Int32) -> Int? {
        let status = try? String(contentsOfFile: "/proc/\(process)/status", encoding: .utf8)
        let line = status?.split(separator: "\n").first { $0.hasPrefix("VmRSS:") }
        return line?.split(separator: " ").dropFirst().first.flatMap { Int($0) }.map { $0 / 1024 }
    }
}

/// A running `evenkeel` process. Uses `posix_spawn`, because Foundation does not detect the exit while the sshd is
/// running.
private struct SpawnedProgram {
    let process: pid_t
    private(set) var exitCode: Int32?

    /// - Parameter log: the file that receives the standard error of the program.
    init(_ arguments: [String], _ log: URL) throws {
        let path = Bundle.main.executableURL?.deletingLastPathComponent().appending(path: "evenkeel").path ?? ""
        var words: [UnsafeMutablePointer<CChar>?] = ([path] + arguments).map { strdup($0) } + [nil]
        defer { for word in words { free(word) } }
        var actions = posix_spawn_file_actions_t()
        posix_spawn_file_actions_init(&actions)
        defer { posix_spawn_file_actions_destroy(&actions) }
        posix_spawn_file_actions_addopen(&actions, 1, "/dev/null", O_WRONLY, 0)
        posix_spawn_file_actions_addopen(&actions, 2, log.path, O_WRONLY | O_CREAT | O_TRUNC, 0o600)
        var id: pid_t = 0
        let code = posix_spawn(&id, path, &actions, nil, &words, environ)
        guard code == 0 else { throw POSIXError(POSIXErrorCode(rawValue: code) ?? .EINVAL) }
        process = id
    }

    mutating func hasEnded() -> Bool {
        var status: Int32 = 0
        if exitCode == nil, waitpid(process, &status, WNOHANG) == process { exitCode = status >> 8 & 0xFF }
        return exitCode != nil
    }
}

/// Repeatedly sets five random PDBs to allow no disruption for 60 s, and then restores them for 30 s.
private func spendBudgets(on server: FakeAPIServer) async throws {
    var random = SplitMix(seed: 7)
    while true {
        let budgets = await server.withCluster { $0.objects(.budget) }
        let chosen = (0..<min(5, budgets.count)).map { _ in budgets[random.below(budgets.count)] }
        for budget in chosen { await server.allow(0, by: budget.key) }
        try await ContinuousClock().sleep(for: .seconds(60))
        for budget in chosen {
            let usual = budget.object["spec"]?["maxUnavailable"]?.integer.map { Int64($0) } ?? 1
            await server.allow(usual, by: budget.key)
        }
        try await ContinuousClock().sleep(for: .seconds(30))
    }
}

extension FakeAPIServer {
    /// Gives all nodes the boot ID and machine ID of this machine. SSH reaches this machine for every node, and a run
    /// compares the IDs.
    fileprivate func useLocalMachineIDs() {
        func line(_ file: String) -> FakeAPIJSONValue {
            .string((try? String(contentsOfFile: file, encoding: .utf8))?.trimmingCharacters(in: .newlines) ?? "")
        }
        let (boot, machine) = (line("/proc/sys/kernel/random/boot_id"), line("/etc/machine-id"))
        withCluster { cluster in
            for node in cluster.objects(.node) {
                let request = FakeAPIRequest(
                    method: "PATCH",
                    target: "/api/v1/nodes/\(node.key.name)/status",
                    headers: [("Content-Type", "application/merge-patch+json")],
                    json: ["status": ["nodeInfo": ["bootID": boot, "machineID": machine]]]
                )
                _ = cluster.handle(request, now: cluster.now)
            }
        }
    }

    fileprivate func cordonedNodes() -> Set<String> {
        withCluster { cluster in
            Set(cluster.objects(.node).filter { $0.object["spec"]?["unschedulable"]?.bool == true }.map(\.key.name))
        }
    }

    fileprivate func allow(_ count: Int64, by budget: ObjectKey) {
        withCluster { cluster in
            let path = "/apis/policy/v1/namespaces/\(budget.namespace)/poddisruptionbudgets/\(budget.name)"
            let request = FakeAPIRequest(
                method: "PATCH",
                target: path,
                headers: [("Content-Type", "application/merge-patch+json")],
                json: ["spec": ["maxUnavailable": .integer(count)]]
            )
            _ = cluster.handle(request, now: cluster.now)
        }
    }
}
