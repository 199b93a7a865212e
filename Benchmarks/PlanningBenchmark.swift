import ClusterModel
import Foundation
import Kubernetes
import PlanModel
import Planning
import Verifier

/// Measures reading a snapshot and planning, compared with plain parsers, lower bounds and naive drain orders.
///
/// Without a snapshot, generates temporary ones with 100 to 5,000 nodes.
func benchmarkPlanning(arguments: [String]) throws {
    if let snapshot = arguments.first {
        let counts = arguments.dropFirst(2).first.map { $0.split(separator: ",").compactMap { Int($0) } } ?? [20]
        try benchmarkReading(file: snapshot)
        return try plan(URL(fileURLWithPath: snapshot), out: counts)
    }
    let folder = FileManager.default.temporaryDirectory.appending(path: "evenkeel-bench-\(UUID().uuidString)")
    try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
    defer { try? FileManager.default.removeItem(at: folder) }
    let clusters: [(nodes: Int, pods: Int, hasPodRules: Bool, out: [Int])] = [
        (100, 1000, true, [10]), (1000, 10_000, true, [100]), (1523, 8152, false, [20, 76, 152]),
        (5000, 150_000, false, [50]),
    ]
    for (nodes, pods, hasPodRules, out) in clusters {
        let file = folder.appending(path: "\(nodes)-nodes\(hasPodRules ? "-with-affinities" : "").json")
        var maker = SnapshotGenerator(nodes: nodes, pods: pods, hasPodRules: hasPodRules)
        try maker.write(to: file)
        try measureAlone(file, out: out)
        try FileManager.default.removeItem(at: file)
    }
}

/// Runs the benchmark in a new process, so that earlier work does not affect the memory figures.
private func measureAlone(_ snapshot: URL, out: [Int]) throws {
    let process = Process()
    process.executableURL = URL(fileURLWithPath: CommandLine.arguments[0])
    process.arguments = ["planning", snapshot.path, "--out", out.map(String.init).joined(separator: ",")]
    try process.run()
    process.waitUntilExit()
}

/// Plans maintenance for every node of a snapshot. Also prints the lower bounds and the cost of naive drain orders.
///
/// Pods without a controller are waived, so that every node takes part. There is no default budget.
///
/// - Parameter out: the limits for nodes out at once. One plan is made for each.
private func plan(_ snapshot: URL, out: [Int]) throws {
    let cluster = try SnapshotReader.read(paths: [snapshot.path])
    print("planning \(snapshot.lastPathComponent): \(cluster.nodes.count) nodes, \(cluster.pods.count) pods")
    for count in out {
        for oneZone in [false, true] { plan(cluster, out: count, oneZone: oneZone) }
    }
    for size in Set([1] + out).sorted() {
        var order = NameOrderDrainBaseline(cluster)
        let seconds = cpuSeconds { order.run(batch: size) }
        print(
            "  name order, \(size) at a time: \(order.batches) waves, \(order.rounds) rounds, "
                + "\(order.evictions) evictions, \(order.everPending) pods Pending on the way, "
                + "\(order.undrainedNodes) nodes never done (\(decimal(seconds)) CPU s)"
        )
    }
}

private func plan(_ cluster: Cluster, out: Int, oneZone: Bool) {
    let now = Instant(milliseconds: 0)
    let bareOn = Set(cluster.pods.filter { $0.owner == nil && !$0.isMirror }.compactMap(\.node))
    let waivers = bareOn.sorted().map { node in
        Waiver(rule: .barePod, subject: node, reason: "benchmark", expires: Instant(milliseconds: 1))
    }
    let policy = MaintenancePolicy(maxOut: .count(out), oneZoneAtATime: oneZone, defaultBudget: nil, waivers: waivers)
    let campaign = PlanRequest(purpose: .maintenance)
    var plan: Plan?
    let planning = cpuSeconds {
        plan = SinglePassWavePlanner(cluster: cluster, policy: policy, request: campaign, createdAt: now).plan()
    }
    guard let plan else { return }
    var claims = 0
    let verifying = cpuSeconds {
        let verifier = PlanVerifier(cluster: cluster, policy: policy, request: campaign)
        claims = verifier.violations(of: plan).count
    }
    let (totals, bounds) = (plan.totals, plan.bounds)
    print(
        "  \(out) out\(oneZone ? ", one zone at a time" : ""): \(totals.waves) waves (bound \(bounds.waves)), "
            + "\(totals.rounds) rounds (\(bounds.rounds)), \(totals.evictions) evictions (\(bounds.evictions)), "
            + "\(totals.nodes) nodes, \(decimal(planning)) CPU s to plan, \(decimal(verifying)) to verify, "
            + "\(claims) claims broken"
    )
}

private func decimal(_ seconds: Double) -> String { "\((seconds * 100).rounded() / 100)" }

private func cpuSeconds(_ work: () -> Void) -> Double {
    let start = clock()
    work()
    return Double(clock() - start) / Double(CLOCKS_PER_SEC)
}
