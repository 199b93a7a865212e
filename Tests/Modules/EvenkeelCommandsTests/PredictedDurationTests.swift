import Foundation
import Testing

/// Compares the durations that `evenkeel rehearse` predicts with 100 real-time runs on fake clusters.
@Suite(.enabled(if: SoakTestSettings.runs > 0, "in the slow test soak/predicted-duration"), .timeLimit(.minutes(30)))
struct PredictedDurationTests {
    /// The duration of a real run, with the predicted median and 90th percentile, in seconds.
    private typealias DurationSample = (length: Double, median: Double, ninetieth: Double)

    /// The number of clusters that are tested in parallel. Each executes its runs in sequence.
    private static let sites = 20
    private static let runs = 5
    /// The number of initial runs from which the simulation takes its timings.
    private static let first = 3
    /// A step that takes from 4 to 12 seconds.
    private static let script =
        #"sleep "$(($(od -An -N1 -tu1 /dev/urandom) % 9 + 4))"; echo "$NODE" >> "$SERVICED""#

    @Test func `real run durations agree with the predicted median and 90th percentile`() async throws {
        let runs = try await withThrowingTaskGroup(of: [DurationSample].self) { group in
            for _ in 1...Self.sites { group.addTask { try await Self.runs() } }
            return try await group.reduce(into: []) { $0 += $1 }
        }
        func share(_ isInTime: (DurationSample) -> Bool) -> Double {
            Double(runs.count(where: isInTime)) / Double(runs.count)
        }
        let (half, nearlyAll) = (share { $0.length <= $0.median }, share { $0.length <= $0.ninetieth })
        print("\(runs.count) real runs: \(half) within the foretold median, \(nearlyAll) within nine in ten")
        #expect((0.25...0.75).contains(half) && nearlyAll >= 0.8)
    }

    private static func runs() async throws -> [DurationSample] {
        var runs: [DurationSample] = []
        try await SSHClusterFixture.with(script: script) { site in
            try site.scratch.replace(/\ +check:.*\n/, with: "", in: "count.yaml")
            for _ in 1...first { _ = try await length(on: site) }
            let faults =
                "slow-node slow-pod failing-step lost-node killed-run bad-update deleted-node silent-server dead-node"
            let none = faults.unwrapped.map { "--fault \($0)=0%" }.joined(separator: " ")
            let options = "--quick --runs 200 --output json --state-dir state \(none)"
            let predicted = try await site.run("rehearse plan.json \(options)").json
            for _ in 1...Self.runs {
                runs.append(
                    (
                        try await length(on: site), predicted.at("median").doubleOrNaN,
                        predicted.at("ninetieth").doubleOrNaN
                    )
                )
            }
        }
        return runs
    }

    /// Plans and executes one run, and returns its duration in seconds.
    private static func length(on site: SSHClusterFixture) async throws -> Double {
        try await site.plan()
        return try await site.run("run plan.json --quiet --output json --state-dir state").json.at("totals.duration")
            .doubleOrNaN
    }
}
