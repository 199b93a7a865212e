import Foundation
import Simulation
import TestSupport
import Testing

/// Tests the last lines of a plan that is longer than the screen, on a cluster of 30 nodes.
struct PlanSummaryTests {
    private static let snapshot = Project.file("Benchmarks/Data/thirty-nodes.json")

    /// Returns the snapshot with the named PDB changed to allow no eviction.
    private static func blocked(by budget: String) throws -> String {
        var list = try FakeAPIJSONValue(parsing: String(contentsOf: snapshot, encoding: .utf8))
        var items = list.at("items").items
        for index in items.indices where items[index].at("kind") == "PodDisruptionBudget" {
            guard items[index].at("metadata.name").string == budget else { continue }
            items[index]["spec", "minAvailable"] = nil
            items[index]["spec", "maxUnavailable"] = 0
        }
        list["items"] = .array(items)
        return list.text
    }

    private static func plannedNodes(_ file: String, in scratch: ScratchFolder) async throws -> Set<String> {
        let plan = try await scratch.run("plan maintenance --snapshot \(file) --output json", exits: nil).json
        return Set(plan.at("waves.nodes").items.flatMap(\.strings))
    }

    @Test func `the last lines show the result and the best fix, which unblocks the nodes that it names`()
        async throws
    {
        try await ScratchFolder.with { scratch in
            try scratch.write(Self.blocked(by: "tokenizer"), to: "blocked.json")
            let text = try await scratch.run("plan maintenance --snapshot blocked.json", exits: nil).output
            let end = Array(text.split(separator: "\n").suffix(4))
            let planned = try await Self.plannedNodes("blocked.json", in: scratch)
            #expect(end[0].hasPrefix("PARTLY  ") && end[0].contains(" of 30 nodes can be maintained"), "\(end)")
            #expect(end[1] == "Fix payments/tokenizer [impossible-budget]: set maxUnavailable to 1:")
            #expect(end[2] == #"     kubectl -n payments patch pdb tokenizer -p '{"spec":{"maxUnavailable":1}}'"#)
            #expect(end.allSatisfy { $0.count <= 100 })
            let named = Set(end[3].matches(of: /node-\d+/).map { String($0.0) })
            #expect(named.count >= 5 && named.isDisjoint(with: planned), "\(end)")
            try FileManager.default.copyItem(atPath: Self.snapshot.path, toPath: scratch.path("fixed.json"))
            #expect(named.isSubset(of: try await Self.plannedNodes("fixed.json", in: scratch)))
        }
    }
}
