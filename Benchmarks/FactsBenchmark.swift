import Foundation

/// Measures `evenkeel facts`. Usage: `facts [NODES]`.
///
/// One local sshd stands in for all machines, so their package managers share this computer's cores.
func benchmarkFacts(arguments: [String]) async throws {
    print("facts: `evenkeel facts` over a real sshd, with this computer's package lists")
    let folder = FileManager.default.temporaryDirectory.appending(path: "benchmark-\(UUID().uuidString)")
    try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
    defer { try? FileManager.default.removeItem(at: folder) }
    let sshd = try await SSHBenchmarkServer.start()
    do {
        let (site, hosts) = (sshd.site, folder.appending(path: "hosts"))
        let login = ["--user", site.user, "--port", "\(site.port)", "--identity", site.identity]
        let program = ProgramUnderTest(folder: folder, options: login + ["--known-hosts", site.knownHostsFile])
        var figures: [BenchmarkMeasurement] = []
        for count in [1, arguments.first.flatMap { Int($0) } ?? 100] {
            try site.hosts.prefix(count).joined(separator: "\n").write(to: hosts, atomically: true, encoding: .utf8)
            let command = ["facts", "--hosts-file", hosts.path]
            figures.append(try await program.measure("facts of \(count)", count: count, command))
            let rows = try String(contentsOf: folder.appending(path: "facts of \(count)"), encoding: .utf8)
            print("\(rows.split(separator: "\n").count { $0.contains("unknown") }) of \(count) have unknown updates")
        }
        print(BenchmarkMeasurement.table(of: figures))
    } catch {
        await sshd.stop()
        throw error
    }
    await sshd.stop()
}
