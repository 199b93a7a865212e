import ClusterModel
import Foundation
import Rollout
import Storage
import TestSupport
import Testing

/// A snapshot of one control-plane node and three workers in two zones. One PDB can never allow an eviction.
enum SmallShopSnapshot {
    static let web = WorkloadID(kind: "Deployment", namespace: "shop", name: "web")

    /// Runs `body` in a folder that has the snapshot as `shop.json`, and a playbook of one step as `patch.yaml`.
    @discardableResult
    static func with<Value>(_ body: (ScratchFolder) async throws -> Value) async throws -> Value {
        try await ScratchFolder.with { scratch in
            let file = Project.file("Tests/Modules/EvenkeelCommandsTests/Snapshots/small-shop.json")
            try FileManager.default.copyItem(atPath: file.path, toPath: scratch.path("shop.json"))
            try scratch.write("name: patch\nsteps:\n  - name: install\n    run: \"true\"\n", to: "patch.yaml")
            return try await body(scratch)
        }
    }

    /// The maintenance plan for the snapshot, computed once for all tests.
    private static let plan = Task {
        try await with { try await $0.run("plan maintenance --snapshot shop.json --output json", exits: nil).output }
    }

    /// Records the start of a run in the journal, as another process would.
    ///
    /// - Parameter healthy: pairs of the seconds after `start` and the number of healthy pods, out of the three of
    ///   shop/web.
    @discardableResult
    static func record(
        _ id: String,
        at start: Instant,
        healthy: [(Int, Int)] = [],
        in scratch: ScratchFolder
    ) async throws -> SQLiteJournal {
        let journal = try SQLiteJournal.open(path: scratch.path("journal.sqlite"))
        let text = try await plan.value
        try await journal.begin(RunMetadata(id: id, startedAt: start, startedBy: "ops@a", cluster: "shop", plan: text))
        let samples = healthy.map {
            RunHealthSample(at: start + .seconds($0), subject: .workload(web), healthy: $1, wanted: 3)
        }
        if !samples.isEmpty { try await journal.recordSamples(samples, run: id) }
        return journal
    }
}
