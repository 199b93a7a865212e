import ClusterModel
import Foundation
import Testing

@testable import PlanModel

@Suite struct PlanFileTests {
    private static let web = shop("web-1")

    private static let sample = Plan(
        request: PlanRequest(
            purpose: .upgrade(to: v(36, 2)),
            selector: LabelSelector(
                matchLabels: ["pool": "gpu"],
                matchExpressions: [.init(key: "spot", operator: .doesNotExist)]
            ),
            nodeNames: ["w-1", "w-2"],
            intermediateVersions: [v(35, 6)]
        ),
        policy: MaintenancePolicy(maxOut: .percent(10), oneZoneAtATime: true, defaultBudget: .count(2)),
        playbook: PlaybookStoredInPlan(file: "upgrade.yaml", text: "steps:\n- run: true\n", inputs: ["a": "b"]),
        createdAt: Instant(milliseconds: 1_764_000_000_123),
        waves: [
            Wave(
                number: 1,
                rounds: 2,
                nodes: ["w-1"],
                moves: [PlannedPodMove(pod: web, from: "w-1", to: "w-2")],
                budgets: [DisruptionBudgetUsage(budget: "shop/web", evictions: 1, allowed: 1, isDefault: false)],
                reason: "1 of at most 1 unavailable"
            )
        ],
        findings: [
            Finding(
                rule: .barePod,
                severity: .obstacle,
                node: "w-2",
                pod: web,
                budget: shop("web"),
                message: "it stands alone",
                fix: "delete it"
            ),
            Finding(rule: .nothingToDo, severity: .note, message: "nothing", fix: "nothing"),
        ],
        bounds: WaveAndEvictionLowerBounds(waves: 1, rounds: 1, evictions: 1)
    )

    private static let plainest = Plan([], PlanRequest(purpose: .maintenance), MaintenancePolicy(defaultBudget: nil))

    /// A plan with the optional keys of a plan file.
    private static let fullest = Plan(
        request: PlanRequest(purpose: .replace(node: "w-1", with: "w-9"), skippedNodes: ["w-7", "w-8"]),
        policy: MaintenancePolicy(
            maxOut: .count(3),
            perZone: .percent(50),
            pools: [
                NodePoolMaxUnavailable(selector: LabelSelector(matchLabels: ["pool": "gpu"]), maxOut: .count(1)),
                NodePoolMaxUnavailable(
                    selector: LabelSelector(matchExpressions: [.init(key: "pool", operator: .notIn, values: ["gpu"])]),
                    maxOut: .percent(20)
                ),
            ],
            canary: CanaryPolicy(nodes: 1, soak: .seconds(300)),
            jobs: .wait(upTo: .seconds(1800)),
            steering: false,
            waivers: [
                Waiver(
                    rule: .barePod,
                    subject: "shop/debug",
                    reason: "nobody needs it",
                    expires: Instant(milliseconds: 1_766_620_800_000)
                )
            ]
        ),
        createdAt: Instant(milliseconds: 7),
        nodeUIDs: ["w-1": "4f1c"],
        waves: [
            Wave(number: 1, rounds: 1, nodes: ["w-1"], moves: [], version: v(29), isCanary: true)
        ],
        findings: [],
        bounds: WaveAndEvictionLowerBounds(waves: 1, rounds: 1, evictions: 0),
        estimate: EstimatedDurationRange(low: 90.5, high: 900)
    )

    private static func text(_ plan: Plan) throws -> String {
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
        return String(decoding: try encoder.encode(PlanFile(plan)), as: UTF8.self)
    }

    private static func read(_ text: String) throws -> Plan {
        try JSONDecoder().decode(PlanFile.self, from: Data(text.utf8)).plan()
    }

    @Test(arguments: [sample, plainest, fullest])
    func `a plan is unchanged after encoding and decoding`(_ plan: Plan) throws {
        #expect(try Self.read(Self.text(plan)) == plan)
    }

    @Test(arguments: [
        #""apiVersion":"evenkeel/v1""#, #""kind":"Plan""#, #""createdAt":1764000000123"#,
        #""moves":[{"from":"w-1","pod":"shop/web-1","to":"w-2"}]"#,
        #""bounds":{"evictions":1,"rounds":1,"waves":1}"#,
        #""totals":{"evictions":1,"nodes":1,"rounds":2,"waves":1}"#,
        #"{"fix":"nothing","message":"nothing","rule":"nothing-to-do","severity":"note"}"#,
        #""policy":{"defaultBudget":"2","maxOut":"10%","oneZoneAtATime":true}"#,
        #""purpose":"upgrade""#, #""version":"v1.36.2""#,
        #""budgets":[{"allowed":1,"budget":"shop/web","evictions":1,"isDefault":false}]"#,
    ])
    func `the file has the keys that other tools read`(part: String) throws {
        #expect(try Self.text(Self.sample).contains(part))
    }

    @Test(arguments: [
        #""node":"w-1","purpose":"replace","#, #""skippedNodes":["w-7","w-8"],"with":"w-9""#,
        #""perZone":"50%","pools":[{"maxOut":"1","selector":{"matchExpressions":[],"matchLabels":{"pool":"gpu"}}}"#,
        #""canary":{"nodes":1,"soakSeconds":300}"#, #""jobWaitSeconds":1800"#, #""steering":false"#,
        #"{"expires":"2025-12-25T00:00:00.000Z","reason":"nobody needs it","rule":"bare-pod","subject":"shop/debug"}"#,
        #""isCanary":true"#, #""version":"v1.29""#, #""estimate":{"high":900,"low":90.5}"#,
        #""nodeUIDs":{"w-1":"4f1c"}"#,
    ])
    func `optional fields are encoded with their keys`(part: String) throws {
        #expect(try Self.text(Self.fullest).contains(part))
    }

    @Test(arguments: [
        "perZone", "pools", "canary", "jobWaitSeconds", "steering", "waivers", "skippedNodes", "with", "isCanary",
        "estimate", "nodeUIDs",
    ])
    func `unset optional fields are omitted, as in older files`(key: String) throws {
        #expect(try !Self.text(Self.sample).contains("\"\(key)\""))
        #expect(try Self.text(Self.fullest).contains("\"\(key)\""))
    }

    @Test(arguments: [
        (
            #""perZone":"50%""#, #""perZone":"half""#,
            #"policy.perZone has the invalid value "half" (expected a count or a percentage)"#
        ),
        (
            #""maxOut":"20%""#, #""maxOut":"-1""#,
            #"policy.pools[1].maxOut has the invalid value "-1" (expected a count or a percentage)"#
        ),
        (#""NotIn""#, #""Not""#, #"policy.pools[1].selector.matchExpressions[0].operator has the invalid value "Not""#),
        (#""nodes":1,"soak"#, #""nodes":0,"soak"#, #"policy.canary.nodes has the invalid value "0""#),
        (#""soakSeconds":300"#, #""soakSeconds":-1"#, #"policy.canary.soakSeconds has the invalid value "-1""#),
        (
            #""jobWaitSeconds":1800"#, #""jobWaitSeconds":9223372036854775807"#,
            #"policy.jobWaitSeconds has the invalid value "9223372036854775807""#
        ),
        (#""high":900"#, #""high":1e300"#, #"estimate.high has the invalid value "1e+300""#),
        (#""jobWaitSeconds":1800"#, #""jobWaitSeconds":-5"#, #"policy.jobWaitSeconds has the invalid value "-5""#),
        (
            #""rule":"bare-pod""#, #""rule":"version-skew""#,
            #"policy.waivers[0].rule has the invalid value "version-skew""#
        ),
        (#""rule":"bare-pod""#, #""rule":"new""#, #"policy.waivers[0].rule has the invalid value "new""#),
        (#""2025-12-25T00:00:00.000Z""#, #""soon""#, #"policy.waivers[0].expires has the invalid value "soon""#),
        (#""node":"w-1","#, #""node":"","#, #"campaign.node has the invalid value """#),
        (#""version":"v1.29""#, #""version":"x""#, #"waves[0].version has the invalid value "x""#),
    ])
    func `an invalid value of an optional key is reported with its path`(
        old: String,
        new: String,
        message: String
    ) throws {
        try expect(Self.fullest, with: new, for: old, isRefusedWith: message)
    }

    @Test func `a node that comes in several waves counts once`() throws {
        var plan = Self.sample
        plan.waves = zip(1..., ["w-1", "w-2", "w-1"]).map { Wave(number: $0, rounds: 1, nodes: [$1], moves: []) }
        #expect(plan.nodes == ["w-1", "w-2"])
        #expect(plan.totals.nodes == 2)
    }

    @Test(arguments: [
        ("evenkeel/v1", "evenkeel/v2", "expected a plan, but found Plan of evenkeel/v2; "),
        (#""Plan""#, #""Playbook""#, "expected a plan, but found Playbook of evenkeel/v1; "),
        (
            #""severity":"note""#, #""severity":"dire""#,
            #"findings[1].severity has the invalid value "dire" (expected obstacle, warning or note)"#
        ),
        (#""rule":"bare-pod""#, #""rule":"new""#, #"findings[0].rule has the invalid value "new""#),
        (
            #""pod":"shop/web-1","to""#, #""pod":"web-1","to""#,
            #"waves[0].moves[0].pod has the invalid value "web-1" (expected NAMESPACE/NAME)"#
        ),
        (#""pod":"shop/web-1","rule""#, #""pod":"a/b/c","rule""#, #"findings[0].pod has the invalid value "a/b/c""#),
        (#""budget":"shop/web","fix""#, #""budget":"web","fix""#, #"findings[0].budget has the invalid value "web""#),
        (#""number":1"#, #""number":0"#, #"waves[0].number has the invalid value "0""#),
        (#"unavailable","rounds":2"#, #"unavailable","rounds":0"#, #"waves[0].rounds has the invalid value "0""#),
        (
            #"unavailable","rounds":2"#, #"unavailable","rounds":9223372036854775807"#,
            #"waves[0].rounds has the invalid value "9223372036854775807""#
        ),
        (
            #""maxOut":"10%""#, #""maxOut":"some""#,
            #"policy.maxOut has the invalid value "some" (expected a count or a percentage)"#
        ),
        (#""defaultBudget":"2""#, #""defaultBudget":"x""#, #"policy.defaultBudget has the invalid value "x""#),
        (#""version":"v1.36.2""#, #""version":"new""#, #"campaign.version has the invalid value "new""#),
        (#""purpose":"upgrade""#, #""purpose":"repair""#, #"campaign.purpose has the invalid value "repair""#),
        (#""purpose":"upgrade""#, #""purpose":"replace""#, #"campaign.node has the invalid value """#),
        (
            #""DoesNotExist""#, #""Near""#,
            #"campaign.selector.matchExpressions[0].operator has the invalid value "Near""#
        ),
    ])
    func `an invalid value is reported with its path`(old: String, new: String, message: String) throws {
        try expect(Self.sample, with: new, for: old, isRefusedWith: message)
    }

    private func expect(_ plan: Plan, with new: String, for old: String, isRefusedWith message: String) throws {
        let good = try Self.text(plan)
        #expect(good.contains(old))
        let error = #expect(throws: PlanFileError.self) { try Self.read(good.replacing(old, with: new)) }
        let text = try #require(error).description
        #expect(text.hasPrefix(message) && !text.contains("\n"), "\(text)")
    }

    @Test func `a duplicate wave number is rejected`() throws {
        var plan = Self.sample
        plan.waves += plan.waves
        #expect(throws: PlanFileError.duplicateWave(1)) { try Self.read(Self.text(plan)) }
    }

    @Test func `a document of another kind is rejected as not a plan`() {
        #expect(throws: PlanFileError.kind(apiVersion: nil, kind: nil)) { try Self.read(#"{"items":[]}"#) }
    }
}
