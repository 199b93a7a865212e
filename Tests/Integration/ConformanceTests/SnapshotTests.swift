import Foundation
import Testing

extension Conformance {
    /// Runs `evenkeel snapshot` against a real API server.
    @Suite(.resetsLab) struct SnapshotTests {
        @Test func `an anonymous snapshot gives the waves of the live cluster`() async throws {
            let lab = try LabCluster.required()
            try await TestTempFolder.with { scratch in
                let (file, key) = (scratch.path("site.json.gz"), scratch.path("names.tsv"))
                let live = ["--kubeconfig", lab.kubeconfig("admin")]
                let taken = try await EvenkeelExecutable().run(
                    ["snapshot", "--anonymous", "--names", key, "-o", file] + live
                )
                try #require(taken.status == 0, "\(taken.errors)")
                let names = try scratch.text("names.tsv").split(separator: "\n").map { $0.split(separator: "\t") }
                let aliases = Dictionary(uniqueKeysWithValues: names.map { (String($0[0]), String($0[1])) })
                let expected = try await waves(live).map { $0.map { aliases[$0] ?? $0 } }
                #expect(try await waves(["--snapshot", file]) == expected)
                #expect(!expected.isEmpty)
            }
        }

        private func waves(_ source: [String]) async throws -> [[String]] {
            let result = try await EvenkeelExecutable().run(["plan", "maintenance", "--output", "json"] + source)
            let json = try #require(JSONObject(text: result.output), "\(result.errors)")
            return json.objects("waves").map { $0.list("nodes") }
        }
    }
}
