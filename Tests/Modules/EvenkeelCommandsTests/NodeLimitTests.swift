import Foundation
import Simulation
import Testing

/// Tests the limits and skip lists of a plan, and who may read the files that have them.
struct NodeLimitTests {
    private let plan = "plan maintenance --snapshot shop.json"

    @Test(arguments: [
        ("policy: {skip: [worker1]}", "policy.skip lists `worker1`"),
        ("policy: {pools: [{label: pool=gpus, maxOut: 1}]}", "policy.pools: pool=gpus"),
        ("nodes: [{match: {name: 'wroker-*'}, ssh: {port: 2222}}]", "wroker-*"),
        ("nodes: [{match: {label: pool=gpus}, ssh: {port: 2222}}]", "pool=gpus"),
    ])
    func `a setting that matches no node is refused`(setting: String, clue: String) async throws {
        try await SmallShopSnapshot.with { scratch in
            try scratch.configure(setting)
            try await scratch.run(plan, exits: 1).complains("evenkeel.yaml", clue)
        }
    }

    @Test func `a --pool that matches no node is refused`() async throws {
        try await SmallShopSnapshot.with {
            try await $0.run("\(plan) --pool pool=gpus=1", exits: 64).complains("--pool pool=gpus matches no node")
        }
    }

    @Test func `a looser --pool does not replace the limit of the settings`() async throws {
        try await SmallShopSnapshot.with { scratch in
            try scratch.configure("policy: {pools: [{label: kubernetes.io/hostname, maxOut: 1}]}")
            let json = try await scratch.run("\(plan) --pool kubernetes.io/hostname=3 --output json", exits: nil).json
            #expect(json.at("policy.pools").items.count == 2)
        }
    }

    @Test func `a skipped node is not replaced, also if it is named as kubectl prints it`() async throws {
        try await SmallShopSnapshot.with { scratch in
            try scratch.configure("policy: {skip: [node/worker-3]}")
            try await scratch.run("plan replace worker-3 --snapshot shop.json", exits: 1).complains(
                "policy.skip lists worker-3"
            )
        }
    }

    @Test func `a saved plan does not start if the settings now skip one of its nodes`() async throws {
        try await APIOnlyFixture.with { site in
            try site.scratch.write("{name: p, steps: [{name: s, on: operator, run: 'true'}]}", to: "p.yaml")
            try await site.savePlan("maintenance --playbook p.yaml --node worker-1")
            try site.configure("policy: {skip: [worker-1]}")
            try await site.run("run plan.json", exits: 1).says("policy.skip lists worker-1")
        }
    }

    @Test(arguments: ["plan maintenance --snapshot shop.json --save", "snapshot --snapshot shop.json --file"])
    func `only the owner can read a plan or a snapshot, also one that replaces a file`(line: String) async throws {
        try await SmallShopSnapshot.with { scratch in
            let path = try scratch.write("old", to: "out", mode: 0o644)
            try await scratch.run("\(line) out", exits: nil)
            #expect(try FileManager.default.attributesOfItem(atPath: path)[.posixPermissions] as? Int == 0o600)
        }
    }
}
