import Foundation
import TestSupport
import Testing

extension Conformance {
    /// `kill -9` of the real process at random instants, on a real control plane with real sshd.
    @Suite(.resetsLab) struct ProcessKillTests {
        /// At least so many kills in each campaign.
        private static let kills = 5
        /// `EVENKEEL_SOAK=N` makes it N campaigns.
        static let seeds = 0..<max(1, Int(ProcessInfo.processInfo.environment["EVENKEEL_SOAK"] ?? "") ?? 1)

        @Test(arguments: seeds)
        func `a run that is killed at random times does each step once and loses no journal entry`(
            seed: Int
        ) async throws {
            let lab = try LabCluster.required()
            try await TestTempFolder.with { scratch in
                // In a zone that the campaign leaves alone, and cordoned before it is planned: nothing has to wait for it.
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
                // One that was only being emptied may go back until its new proof holds.
                for node in run.nodes {
                    let cordons = seen.cordons(of: node)
                    #expect(cordons.first == false && cordons.contains(true) && cordons.last == false, "\(node)")
                }
                try await run.expectDoneOnce()
            }
        }

        /// Kills and takes up, over and over, then lets the campaign come to its end.
        private func kill(_ run: KillableRun, seed: Int) async throws {
            var random = SplitMix(seed: UInt64(seed))
            var acknowledged: [String] = []
            for kill in 1...Self.kills {
                // An instant is a line of progress and some time: too early for the campaign's end on any machine.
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
                // What a node waits for is told only while it lasts.
                for line in process.lines where line.contains("  node-") && !line.contains(" waits: ") {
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
                // Waits until the lease of the machine that is gone has run out, and is killed amid its work.
                let second = try await run.resume(["--from-cluster"], state: "b") { $0.contains(": verified") }
                try #require(second.wasKilled, "\(second.errors)")
                #expect(second.errors.contains("takes over run-"), "\(second.errors)")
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
    /// A kill amid an eviction can leave a pod in its budget's `disruptedPods` although it was never deleted. The
    /// budget then allows less for two minutes, and a run rightly waits. Several such kills would use up the test's
    /// time limit, so this makes the entries old, and the controller drops them.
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
    /// Every workload has as many ready pods as it asks for.
    fileprivate var allWorkloadsReady: Bool {
        replicas.allSatisfy { workload, replicas in
            lastPods.values.count { $0.workload == workload && $0.ready && !$0.terminating } == replicas
        }
    }
}
