import Foundation

/// `Benchmarks [SECTION [ARGUMENT …]]`: measures one section, or all of them with their defaults.
@main
struct BenchmarkMain {
    static func main() async throws {
        let words = Array(CommandLine.arguments.dropFirst())
        guard let name = words.first else {
            for benchmark in Benchmark.all { try await benchmark.measure([]) }
            return
        }
        guard let benchmark = Benchmark.all.first(where: { $0.name == name }) else {
            let known = Benchmark.all.map { "  \($0.usage)" }.joined(separator: "\n")
            FileHandle.standardError.write(Data("Benchmarks: there is no section \(name): there are\n\(known)\n".utf8))
            exit(64)
        }
        try await benchmark.measure(Array(words.dropFirst()))
    }
}

/// A benchmark section that can be selected by name and prints its results.
struct Benchmark: Sendable {
    var name: String
    /// The name with the arguments it takes.
    var usage: String
    var measure: @Sendable ([String]) async throws -> Void

    static let all = [
        Benchmark(.journal), Benchmark(.ledger), Benchmark(.history),
        Benchmark(name: "campaign", usage: "campaign [NODES PODS]") {
            try await benchmarkNodeReplacement(arguments: $0)
        },
        Benchmark(name: "campaign-length", usage: "campaign-length [SNAPSHOT --out N|N% [--seeds N]]") {
            try await benchmarkRunDuration(arguments: $0)
        },
        Benchmark(name: "facts", usage: "facts [NODES]") { try await benchmarkFacts(arguments: $0) },
        Benchmark(name: "long-run", usage: "long-run [NODES PODS OUT]") { try await benchmarkLongRun(arguments: $0) },
        Benchmark(name: "planning", usage: "planning [SNAPSHOT [--out N,…]]") { try benchmarkPlanning(arguments: $0) },
        Benchmark(name: "preflight", usage: "preflight [NODES [SECONDS]]") {
            try await benchmarkPreflight(arguments: $0)
        },
        Benchmark(name: "snapshots", usage: "snapshots [SNAPSHOT.json]") {
            try benchmarkSnapshotFormats(arguments: $0)
        },
        Benchmark(name: "ssh", usage: "ssh [--targets N …]") { try await benchmarkSSH(arguments: $0) },
    ]
}

extension Benchmark {
    /// Wraps a section that takes no arguments.
    private init(_ section: BenchmarkSection) {
        self.init(name: section.name, usage: section.name) { _ in
            print("\(section.name): \(section.about)")
            print(BenchmarkMeasurement.table(of: try await section.measure()))
        }
    }
}

/// A named group of related measurements.
struct BenchmarkSection: Sendable {
    var name: String
    var about: String
    var measure: @Sendable () async throws -> [BenchmarkMeasurement]
}
