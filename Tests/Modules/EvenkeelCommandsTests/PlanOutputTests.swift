import Foundation
import TestSupport
import Testing

/// Tests the text and JSON output of `evenkeel plan` for a small snapshot.
struct PlanOutputTests {
    private let plan = "plan maintenance --snapshot"

    @Test(arguments: [
        ("plan-service.txt", "maintenance"),
        ("plan-service-two-out.txt", "maintenance --max-out 2 --default-budget none"),
        ("plan-upgrade.txt", "upgrade --to 1.36.2"), ("plan-nothing.json", "upgrade --to 1.35.4 --output json"),
        ("plan-upgrade.json", "upgrade --to 1.36.2 --playbook patch.yaml --output json"),
    ])
    func `a plan is printed as recorded`(golden: String, line: String) async throws {
        let result = try await SmallShopSnapshot.with {
            try await $0.run("plan \(line) --snapshot shop.json", exits: nil)
        }
        // The playbook of the sample does not use the target version.
        #expect(
            line.contains("--playbook") ? result.errors.contains("never uses $TARGET_VERSION") : result.errors == ""
        )
        #expect(result.errorLines.count == (line.contains("--playbook") ? 1 : 0))
        // Mask the creation time and the folder of the plan.
        let steady = result.output.replacing(/"createdAt" : \d+/, with: #""createdAt" : 0"#)
            .replacing(/"folder" : "[^"]*"/, with: #""folder" : "/here""#)
        try GoldenFile.expect(steady, is: golden)
    }

    @Test func `the same cluster gives the same plan as a file, as a folder and on standard input`() async throws {
        try await SmallShopSnapshot.with { scratch in
            let snapshot = try scratch.text("shop.json")
            try scratch.write(snapshot, to: "shop/all.json")
            var plans: Set<[Substring]> = []
            for source in ["shop.json", "shop", "-"] {
                let result = try await scratch.run("\(plan) \(source)", input: source == "-" ? snapshot : "")
                // Ignore the suggested next command, because it names the source.
                plans.insert(Array(result.output.split(separator: "\n").prefix { !$0.hasPrefix("To run this plan") }))
            }
            #expect(plans.count == 1 && plans.allSatisfy { $0.count > 5 }, "\(plans)")
        }
    }

    @Test func `a saved plan is shown again as it was, and names the next command with its options`() async throws {
        try await SmallShopSnapshot.with { scratch in
            try scratch.write("cluster: shop\n", to: "site.yaml")
            let save = "\(plan) shop.json --playbook patch.yaml --config site.yaml --state-dir runs --save"
            let made = try await scratch.run("\(save) plan.json")
            made.prints("evenkeel run plan.json --config site.yaml --state-dir runs\n")
            try await scratch.run("plan show plan.json").prints(exactly: made.output)
            try await scratch.run("plan show plan.json --output json").prints(exactly: scratch.text("plan.json"))
            let lost = try await scratch.run("\(save) gone/plan.json", exits: 1)
            #expect(lost.errorLines.last?.contains("gone/plan.json") == true, lost.transcript)
        }
    }

    @Test(arguments: [
        ("pol=gpu", "kubernetes.io/hostname"), ("kubernetes.io/hostname=worker-9", "worker-3"),
        ("zone=a", "topology.kubernetes.io/zone"),
        (
            "topology.kubernetes.io/zone=a,kubernetes.io/hostname=worker-3",
            "no node meets all of the requirements at once"
        ),
    ])
    func `a selector that matches no node is refused, and suggests existing labels`(
        selector: String,
        clue: String
    ) async throws {
        let result = try await SmallShopSnapshot.with {
            try await $0.run("\(plan) shop.json --selector \(selector) --output json", exits: 64)
        }
        result.complains("matches no node", clue).prints(exactly: "")
    }

    @Test func `an intermediate version that no node needs is reported`() async throws {
        let line = "plan upgrade --snapshot shop.json --to 1.36.2 --through 1.35.6"
        try await SmallShopSnapshot.with {
            try await $0.run(line).says("--through 1.35.6", "not on the upgrade path (v1.36.2)")
        }
    }

    @Test func `the exit code is 3 if obstacles block every node`() async throws {
        let line = "\(plan) shop.json --selector kubernetes.io/hostname=worker-3"
        let result = try await SmallShopSnapshot.with { try await $0.run(line, exits: 3) }
        #expect(result.prints("license-server").errors == "")
    }
}
