import Foundation
import Testing

extension Conformance {
    /// Runs maintenance with random workloads, PDBs and faults, checked by an independent observer.
    @Suite(.resetsLab) struct RandomLabRunTests {
        /// `EVENKEEL_SEED` sets the first seed. `make soak` runs more seeds.
        private static let start = environment("EVENKEEL_SEED") ?? 1
        private static let seeds = (0..<(environment("EVENKEEL_CAMPAIGNS") ?? 3)).map { start + $0 }

        private static func environment(_ name: String) -> UInt64? {
            ProcessInfo.processInfo.environment[name].flatMap { UInt64($0) }
        }

        /// Writes to standard error without buffering, to show the progress of this long test.
        private static func log(_ line: String) { FileHandle.standardError.write(Data("\(line)\n".utf8)) }

        @Test(arguments: seeds)
        func `no random run violates a PDB by an eviction or misses a node`(seed: UInt64) async throws {
            let lab = try LabCluster.required()
            var scenario = RandomLabRun(seed: seed, on: lab)
            Self.log(
                "seed \(seed): \(scenario.nodes.joined(separator: " and ")), pace \(scenario.pace)"
                    + (scenario.isKilled ? ", killed once" : "")
            )
            let outcome = try await scenario.run()
            let story = outcome.story.joined(separator: ", ")
            Self.log(
                "seed \(seed): exit code \(outcome.result.status), \(outcome.evictions) evictions, "
                    + "\(outcome.violations.count) past a budget, \(outcome.leftovers.count) nodes left behind: \(story)"
            )
            #expect(outcome.result.status == 0, "\(outcome.result.errors)\(outcome.result.output)")
            #expect(outcome.violations.isEmpty)
            #expect(outcome.leftovers.isEmpty)
            #expect(outcome.evictions > 0)
            for node in scenario.nodes {
                let count = outcome.maintenanceCounts[node] ?? 0
                // A run that is killed after a step but before recording it repeats the step.
                #expect(scenario.isKilled ? count >= 1 : count == 1, "\(node): \(count)")
            }
        }
    }
}
