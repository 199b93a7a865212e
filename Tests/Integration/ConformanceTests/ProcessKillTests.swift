import Foundation
import TestSupport
import Testing

extension Conformance {
    /// Kills the real process with SIGKILL at random times, on a real control plane with a real sshd.
    @Suite(.resetsLab) struct ProcessKillTests {
        /// The minimum number of kills in each run.
        private static let kills = 5
        /// One seed per run. Set `EVENKEEL_SOAK=N` for N runs.
        static let seeds = 0..<max(1, Int(ProcessInfo.processInfo.environment["EVENKEEL_SOAK"] ?? "") ?? 1)

        @Test(arguments: seeds)
        func `a run that is killed at random times does each step once and loses no journal entry`(
            seed: Int
        ) async throws {
            let lab = try LabCluster.required()
            try await TestTempFolder.with { scratch in
                // Cordon a node before planning, in a zone that the run does not touch, so that nothing waits for it.
                let foreign = "node-8"
                try await lab.cordon(foreign, true)
                let run = try await KillableRun(lab, ["node-1", "node-3", "node-6", "node-7"], scratch)
                let seen = try await IndependentClusterObserver.watching(lab) { observer in
                    try await kill(run, seed: seed)
                    try await observer.wait("the workloads are whole again") { $0.allWorkloadsReady }
                }
                let isStill = try await lab.request("GET", "/api/v1/nodes/\(foreign)").object("spec")
                    .flag("unschedulable")
                try await lab.cordon(foreign, false)
                #expect(isStill, "the foreign cordon was taken away")
                #expect(seen.cordons(of: foreign) == [true])
                #expect(seen.interruptions.isEmpty)
                #expect(seen.violations.isEmpty)
                // A node may be cordoned more than once: a resumed run can uncordon a draining node until its wave is
                // validated again.
                for node in run.nodes {
                    let cordons = seen.cordons(of: node)
                    #expect(cordons.first == false && cordons.contains(true) && cordons.last == false, "\(node)")
                }
                try await run.expectDoneOnce()
            }
        }

        /// Kills and resumes the run several times, then lets it finish.
        private func kill(_ run: KillableRun, seed: Int) async throws {
            var random = SplitMix(seed: UInt64(seed))
            var acknowledged: [String] = []
            for kill in 1...Self.kills {
                // Kill after a random number of progress lines plus a delay. This is before the end of the run on any
                // machine.
                var left = 3 + Int(random.next() % 9)
                let pause = Duration.milliseconds(Int(random.next() % 400))
                let moment: (String) -> Bool = { _ in
                    left -= 1
                    return left == 0
                }
                let process =
                    acknowledged.isEmpty
                    ? try await run.begin(state: "state", killing: pause, after: moment)
                    : try await run.resume(state: "state", killing: pause, after: moment)
                try #require(process.wasKilled, "seed \(seed), kill \(kill): \(process.errors)")
                let journal = try await run.journal(state: "state")
                #expect(Array(journal.prefix(acknowledged.count)) == acknowledged, "seed \(seed), kill \(kill)")
                // Skip the lines about waiting, which are printed but not journaled.
                for line in process.lines
                where line.contains("  node-") && !line.contains(": in progress: ")
                    && !line.contains(": waiting to start ")
                {
                    let text = line.components(separatedBy: "  ").dropFirst().joined(separator: "  ")
                    #expect(journal.contains { $0.hasSuffix(text) }, "seed \(seed), kill \(kill): \(line)")
                }
                acknowledged = journal
                try await run.lab.expireInterruptedEvictions()
            }
            let last = try await run.resume(state: "state")
            try #require(last.status == 0 && !last.wasKilled, "seed \(seed): \(last.errors)")
            let journal = try await run.journal(state: "state")
            #expect(Array(journal.prefix(acknowledged.count)) == acknowledged, "seed \(seed)")
        }

        @Test func `a machine that returns after a takeover of its run stops before any write`()
            async throws
        {
            let lab = try LabCluster.required()
            try await TestTempFolder.with { scratch in
                let run = try await KillableRun(lab, Array(lab.nodes[4..<6]), scratch)
                let first = try await run.begin(state: "a") { $0.contains("drained") }
                try #require(first.wasKilled, "\(first.errors)")
                try run.copyState("a", to: "copy")
                try run.loseState("a")
                // The second machine waits until the Lease of the first has expired, and is then killed during its
                // work.
                let second = try await run.resume(run.fromCluster(), state: "b") { $0.contains(": verified") }
                try #require(second.wasKilled, "\(second.errors)")
                #expect(second.errors.contains("taking over run-"), "\(second.errors)")
                try run.copyState("copy", to: "a")
                let audit = AuditLog(lab)
                let back = try await run.resume(state: "a", with: "admin-token")
                #expect(back.status == 1 && back.errors.contains("was taken over by"), "\(back.errors)")
                let requests = try audit.requests(of: .token)
                #expect(!requests.isEmpty && requests.allSatisfy { !$0.isWrite }, "\(requests.filter(\.isWrite))")
                let last = try await run.resume(state: "b")
                #expect(last.status == 0, "\(last.errors)")
                let late = try await run.resume(state: "a")
                #expect(late.status == 1 && late.errors.contains("was taken over by"), "\(late.errors)")
                try await run.expectDoneOnce()
            }
        }
    }
}

extension LabCluster {
    /// Backdates the `disruptedPods` entries of all PDBs, so that the controller drops them. A kill during an eviction
    /// can leave an entry for a pod that was never deleted. The run then waits two minutes, and several such waits
    /// would exceed the test's time limit.
    fileprivate func expireInterruptedEvictions() async throws {
        for budget in try await request("GET", budgets()).objects("items") {
            let pods = budget.object("status").strings("disruptedPods").mapValues { _ in "2000-01-01T00:00:00Z" }
            guard !pods.isEmpty else { continue }
            let metadata = budget.object("metadata")
            let path = "\(budgets(in: metadata.string("namespace")))/\(metadata.string("name") ?? "")/status"
            try await patch(path, JSONObject(["status": ["disruptedPods": pods]]).text)
        }
    }
}

extension ClusterRecording {
    /// True if every workload has all its replicas ready.
    fileprivate var allWorkloadsReady: Bool {
        replicas.allSatisfy { workload, replicas in
            lastPods.values.count { $0.workload == workload && $0.ready && !$0.terminating } == replicas
        }
    }
}
