import Foundation
import Testing

/// Tests that a file from `evenkeel snapshot` gives the same plan as the live cluster.
struct SnapshotCommandTests {
    private let plan = "plan maintenance --max-out 2 --output json"

    @Test func `an anonymous snapshot gives the same plan as the live cluster, except for names`() async throws {
        try await APIOnlyFixture.with { site in
            let live = try await site.run(plan).prints("nodeUIDs")
            let taken = try await site.run("snapshot --anonymous --names names.tsv -o site.json.gz")
            #expect(taken.prints(exactly: "").says("5 nodes, 9 pods").errorLines.count == 1)
            let planned = try await site.scratch.run("\(plan) --snapshot site.json.gz").omits("nodeUIDs")
            try Self.expectSame(planned.output, Self.names(in: site.scratch), as: live.output)

            #expect(try planned.json.at("presentVersions") == live.json.at("presentVersions"))

            try site.scratch.write(planned.output, to: "plan.json")
            try await site.run("verify plan.json", exits: nil).complains("--names")
            try await site.run("verify plan.json --names names.tsv --save site-plan.json")
            try Self.expectSame(site.scratch.text("site-plan.json"), [:], as: live.output)

            try await site.shell("gunzip -c site.json.gz")
                .omits("worker", "postgres", "shop", "cart", "web", "127.0.78", "practice", "image")
            try await site.shell("stat --format %a names.tsv").prints(exactly: "600\n")
        }
    }

    @Test func `an existing snapshot file can be reduced and anonymized too`() async throws {
        try await SmallShopSnapshot.with { scratch in
            let whole = try await scratch.run("\(plan) --snapshot shop.json")
            for options in ["", "--anonymous --names names.tsv"] {
                try await scratch.run("snapshot --snapshot shop.json -o small.gz \(options)")
                let planned = try await scratch.run("\(plan) --snapshot small.gz")
                try Self.expectSame(planned.output, Self.names(in: scratch), as: whole.output)
                #expect(planned.output.contains("nodeUIDs") == options.isEmpty)
            }
            try await scratch.shell(#""$0" snapshot --snapshot shop.json -o - | gunzip | head -c 13"#)
                .prints(exactly: #"{"kind":"List"#)
        }
    }

    @Test func `a note about the source is a sentence`() async throws {
        try await SmallShopSnapshot.with { scratch in
            let pod =
                #"{"kind":"Pod","apiVersion":"v1","metadata":{"namespace":"shop","name":"lost"},"#
                + #""spec":{"nodeName":"gone"}}"#
            try scratch.write(pod, to: "pod.json")
            try await scratch.run("snapshot --snapshot shop.json --snapshot pod.json -o small.gz")
                .says("note: pod shop/lost is on node gone, which is not in")
        }
    }

    /// Returns the real names, indexed by alias.
    private static func names(in scratch: ScratchFolder) -> [String: String] {
        let pairs = scratch.lines("names.tsv").map { $0.split(separator: "\t").map(String.init) }
        return Dictionary(uniqueKeysWithValues: pairs.map { ($0[1], $0[0]) })
    }

    /// Expects equal plans, and reports the first line that differs.
    private static func expectSame(_ plan: String, _ names: [String: String], as other: String) throws {
        let (lines, expected) = (try lines(plan, names), try lines(other, [:]))
        #expect(lines.count == expected.count)
        let different = zip(lines, expected).first { $0 != $1 }
        #expect(different == nil)
    }

    /// Returns the lines of a plan file without timestamps and UIDs. Anonymous snapshots have no UIDs.
    private static func lines(_ plan: String, _ names: [String: String]) throws -> [Substring] {
        let renamed = plan.replacing(#/[a-z]+[0-9]+/#) { names[String($0.output)] ?? String($0.output) }
        var json = try #require(JSONSerialization.jsonObject(with: Data(renamed.utf8)) as? [String: Any])
        for key in [
            "createdAt", "namesReplacedAt", "nodeUIDs", "proven", "runOptions", "machinesChecked", "notChecked",
            "suggestedPlaybook",
            "cluster", "clusterFolder", "plannedBy", "presentVersions",
        ] { json[key] = nil }
        let data = try JSONSerialization.data(withJSONObject: json, options: [.prettyPrinted, .sortedKeys])
        return String(decoding: data, as: UTF8.self).split(separator: "\n")
    }
}
