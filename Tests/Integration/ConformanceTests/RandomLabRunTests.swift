import Foundation
import Testing

extension Conformance {
    /// Random workloads, budgets and faults, and an observer who knows nothing of the run.
    @Suite(.resetsLab) struct RandomLabRunTests {
        /// `EVENKEEL_SEED` begins elsewhere; `make soak` asks for more of them.
        private static let start = environment("EVENKEEL_SEED") ?? 1
        private static let seeds = (0..<(environment("EVENKEEL_CAMPAIGNS") ?? 3)).map { start + $0 }

        private static func environment(_ name: String) -> UInt64? {
            ProcessInfo.processInfo.environment[name].flatMap { UInt64($0) }
        }

        /// At once, also into a file: thirty campaigns take a quarter of an hour.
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
                // A run that dies between a step and its word for it does the step again.
                #expect(scenario.isKilled ? count >= 1 : count == 1, "\(node): \(count)")
            }
        }
    }
}
