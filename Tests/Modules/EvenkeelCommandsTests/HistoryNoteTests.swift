import Availability
import ClusterModel
import Foundation
import PlanModel
import Reporting
import Rollout
import Storage
import Testing

/// Runs the real program on a day in which shop/web and shop/api were down together, from 01:00 to 01:03 UTC.
struct HistoryNoteTests {
    private static let start = Instant(milliseconds: 1_735_689_600_000)
    private static let note = "history note 20250101-010000"

    private static func record(in scratch: ScratchFolder, folder: String = "a") async throws {
        let api = WorkloadID(kind: "Deployment", namespace: "shop", name: "api")
        let web = SmallShopSnapshot.web
        let steps = [(web, 0, 1), (api, 0, 1), (web, 3600, 0), (api, 3660, 0), (web, 3720, 1), (api, 3780, 1)]
        let seen = steps.map {
            HealthObservation(at: start + .seconds($0.1), subject: .workload($0.0), healthy: $0.2, wanted: 1)
        }
        let file = try HealthObservationDatabase.open(path: scratch.path("\(folder)/observations.sqlite"))
        let span = try await file.beginSpan(Array(seen.prefix(2)), at: start)
        try await file.extendSpan(span, with: Array(seen.dropFirst(2)), until: start + .seconds(86_400))
        try await file.save(Orchestrator.compose)
        try file.close()
    }

    private static func report(_ folder: String, _ scratch: ScratchFolder) async throws -> AvailabilityReport {
        let line = "report --month 2025-01 --time-zone UTC --output json --state-dir \(folder)"
        return try JSONDecoder().decode(AvailabilityReport.self, from: Data(try await scratch.run(line).output.utf8))
    }

    @Test func `an order adds a note at a site, which sends that month again`() async throws {
        try await SSHClusterFixture.takingOrders(from: "out/customer-a") { site in
            try await Self.record(in: site.scratch, folder: "state")
            try site.scratch.replace("every: 1s", with: "sendReports: true, timeZone: UTC", in: "evenkeel.yaml")
            try site.scratch.write("incident: 20250101-010000\ncause: Power cut\nexcluded: true\n", to: "note.yaml")
            try await site.order("note.order", "note.yaml --action note")
            try await site.run("order deliver note.order --reports reports --to out")
            try await site.pollOnce()
            try await site.run("\(Self.note) --state-dir state").prints("Power cut; excluded by kim, lee")
            try await site.run("sites reports --month 2025-01 --save month --language ko")
            let local = try await site.run(
                "report --month 2025-01 --time-zone UTC --output html --no-appendix --language ko --state-dir state"
            )
            #expect(try site.scratch.text("month/customer-a/2025-01.html") == local.prints("Power cut").output)
        }
    }

    @Test func `notes from two computers give one result, in any order of imports and after repeats`() async throws {
        try await ScratchFolder.with { scratch in
            try await Self.record(in: scratch)
            try await scratch.shell(#""$0" history export --state-dir a | "$0" history import - --state-dir b"#)
            try await scratch.run("\(Self.note) --state-dir a --cause 'Power cut' --excluded --author Kim")
                .prints("shop/web, shop/api", "note: Power cut; excluded by Kim")
            try await scratch.run("\(Self.note) --state-dir b --ticket OPS-7 --author Lee")
            try await scratch.shell(
                """
                set -e
                for site in a b; do "$0" history export --state-dir $site > $site.jsonl; done
                for site in a b a; do "$0" history import $site.jsonl --state-dir one; done
                for site in b a; do "$0" history import $site.jsonl --state-dir other; done
                """
            )
            let (one, other) = (try await Self.report("one", scratch), try await Self.report("other", scratch))
            let note = try #require(one.incidents.first?.notes.first)
            #expect(note.cause == "Power cut" && note.ticket == "OPS-7" && note.excludedBy == "Kim")
            #expect(one.overall.secondsExcluded == 180 && one.incidents == other.incidents)
            #expect(one.orchestrator == .compose)
        }
    }

    @Test func `a note can be limited to a workload and withdrawn, and every change stays visible`() async throws {
        try await ScratchFolder.with { scratch in
            try await Self.record(in: scratch)
            try await scratch.run("\(Self.note) --state-dir a --workload shop/api --excluded --author Kim")
            #expect(try await Self.report("a", scratch).overall.secondsExcluded == 60)
            try await scratch.run("\(Self.note) --state-dir a --withdraw --author Lee")
                .prints("no note", "Kim: excluded (only shop/api)", "Lee: withdrawn")
            #expect(try await Self.report("a", scratch).overall.afterExclusions == nil)
        }
    }

    @Test func `a note on no incident is refused with the command that lists the IDs`() async throws {
        try await ScratchFolder.with { scratch in
            try await Self.record(in: scratch)
            try await scratch.run("history note 20250101-020000 --state-dir a --excluded", exits: 1)
                .says("no incident was recorded at that time", "evenkeel report --last 30d --state-dir a")
            try await scratch.run("history note 20250101-010100 --state-dir a --excluded", exits: 1)
                .says("is part of incident 20250101-010000", "--workload")
            try await scratch.run("history note yesterday --state-dir a", exits: 64).says("invalid incident ID")
            try await scratch.run("\(Self.note) --state-dir a --withdraw --excluded", exits: 64)
        }
    }

    @Test func `a manual drain is exported, also from a folder that has nothing else`() async throws {
        try await ScratchFolder.with { scratch in
            let plan = Plan(
                request: PlanRequest(purpose: .replace(node: "worker-6", with: nil), awaitsUncordon: true),
                policy: MaintenancePolicy(),
                createdAt: Self.start,
                waves: [Wave(number: 1, rounds: 1, nodes: ["worker-6"], moves: [])],
                findings: [],
                bounds: WaveAndEvictionLowerBounds(waves: 1, rounds: 1, evictions: 0)
            )
            let text = String(decoding: try JSONEncoder().encode(PlanFile(plan)), as: UTF8.self)
            let drains = try SQLiteJournal.open(path: scratch.path("a/drains.sqlite"))
            let drain = RunMetadata(id: "drain-1", startedAt: Self.start, startedBy: "ops@a", cluster: "c", plan: text)
            try await drains.begin(drain)
            let node = "worker-6"
            let events: [RunEvent] = [.cordoned(node: node), .drained(node: node), .finished, .uncordoned(node: node)]
            for (index, event) in events.enumerated() {
                try await drains.record(event, run: drain.id, at: Self.start + .seconds(index * 100))
            }
            let carry = #""$0" history export --state-dir a | "$0" history import - --state-dir b"#
            try await scratch.shell("\(carry); \(carry)").prints("0 runs, 1 drain, 4 entries")
            let (here, there) = (try await Self.report("a", scratch), try await Self.report("b", scratch))
            #expect(there.runs.map(\.purpose) == ["drain worker-6"] && there.nodes.first?.secondsOutOfService == 300)
            #expect(here == there)
        }
    }
}
