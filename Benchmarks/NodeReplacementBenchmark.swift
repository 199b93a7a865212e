import ClusterModel
import Foundation
import Simulation
import Subprocess
import SystemPackage

/// Runs the real program against a large fake cluster: plans a node replacement and executes it.
///
/// Usage: `campaign [NODES PODS]`. The default is 5,000 nodes with 150,000 pods.
func benchmarkNodeReplacement(arguments: [String]) async throws {
    let numbers = arguments.compactMap { Int($0) }
    let (nodes, pods) = numbers.count == 2 ? (numbers[0], numbers[1]) : (5_000, 150_000)
    let folder = FileManager.default.temporaryDirectory.appending(path: "benchmark-\(UUID().uuidString)")
    try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
    defer { try? FileManager.default.removeItem(at: folder) }
    let server = FakeAPIServer(cluster: try makeFakeCluster(nodes: nodes, pods: pods, in: folder))
    print("campaign: a node's replacement in a practice cluster of \(nodes) nodes and \(pods) pods, over HTTP")
    try await withThrowingTaskGroup(of: Void.self) { group in
        defer { group.cancelAll() }
        group.addTask { try await server.run() }
        let kubeconfig = folder.appending(path: "kubeconfig")
        try await server.kubeconfig().write(to: kubeconfig, atomically: true, encoding: .utf8)
        let program = ProgramUnderTest(folder: folder, options: ["--kubeconfig", kubeconfig.path])
        let plan = try await program.measure("plan", count: pods, ["plan", "replace", "node-7", "--output", "json"])
        let run = try await program.measure(
            "run",
            count: pods,
            [
                "run", folder.appending(path: "plan").path, "--state-dir", folder.appending(path: "state").path,
                "--quiet",
            ]
        )
        print(BenchmarkMeasurement.table(of: [plan, run]))
    }
}

/// Creates a fake cluster whose workloads have reached a steady state.
func makeFakeCluster(nodes: Int, pods: Int, in folder: URL) throws -> FakeKubernetes {
    let file = folder.appending(path: "snapshot.json")
    var maker = SnapshotGenerator(nodes: nodes, pods: pods)
    try maker.write(to: file)
    let snapshot = try FakeAPIJSONValue(parsing: Array(Data(contentsOf: file)))
    try FileManager.default.removeItem(at: file)
    let now = Instant(milliseconds: Int64(Date.now.timeIntervalSince1970 * 1_000))
    var cluster = FakeKubernetes(seed: 1, startingAt: now)
    for object in snapshot["items"]?.array ?? [] { cluster.create(object) }
    cluster.advanceUntilIdle()
    return cluster
}

/// The release build of `evenkeel`, in the same folder as the benchmark executable.
struct ProgramUnderTest {
    struct ExitError: Error, CustomStringConvertible {
        let description: String
    }

    let folder: URL
    let options: [String]

    /// Runs the program and writes its output to the file `name` in `folder`. The peak memory is the maximum of all
    /// runs so far.
    func measure(_ name: String, count: Int, _ arguments: [String]) async throws -> BenchmarkMeasurement {
        let output = folder.appending(path: name)
        try Data().write(to: output)
        let program = Bundle.main.executableURL?.deletingLastPathComponent().appending(path: "evenkeel").path ?? ""
        let clock = ContinuousClock()
        let (start, before) = (clock.now, Self.childProcessUsage)
        // Foundation's `Process` does not detect the exit of a program while an sshd that Foundation started is still
        // running.
        let result = try await Subprocess.run(
            .path(FilePath(program)),
            arguments: Arguments(arguments + options),
            output: .fileDescriptor(try .open(FilePath(output.path), .writeOnly), closeAfterSpawningProcess: true),
            error: .string(limit: 1 << 20)
        )
        guard result.terminationStatus.isSuccess else {
            throw ExitError(
                description: "evenkeel \(name) ended with \(result.terminationStatus): \(result.standardError)"
            )
        }
        return BenchmarkMeasurement(
            name: name,
            count: count,
            cpuSeconds: Self.childProcessUsage.cpu - before.cpu,
            wallSeconds: start.duration(to: clock.now) / .seconds(1),
            peakMemory: Self.childProcessUsage.peak
        )
    }

    private static var childProcessUsage: (cpu: Double, peak: Double) {
        var usage = rusage()
        getrusage(RUSAGE_CHILDREN.rawValue, &usage)
        let seconds = { (time: timeval) in Double(time.tv_sec) + Double(time.tv_usec) / 1e6 }
        return (seconds(usage.ru_utime) + seconds(usage.ru_stime), Double(usage.ru_maxrss) / 1024)
    }
}
