import ClusterModel
import Config
import Execution
import TestSupport
import Testing

@testable import PlanModel
@testable import Planning

/// Plans random clusters with random values for every key of `policy`. There is no fallback to an earlier draft, so
/// every bug of the search shows.
struct PolicyPropertyTests {
    /// Sample values for each key of `policy`, as written in the settings file.
    private static let values: [String: [String]] = [
        "maxOut": ["1", "2", "3", "4", "5", "50%"],
        "perZone": ["", "", "1", "2", "50%"],
        "pools": ["[]", "[{label: \(zone)=z-0, maxOut: 1}]", "[{label: \(zone)=z-1, maxOut: 50%}]"],
        "oneZoneAtATime": ["false", "false", "true"],
        "defaultBudget": ["none", "1", "2", "50%"],
        "canary": ["", "{nodes: 1}", "{nodes: 1, soak: 1m}", "{nodes: 2}", "{nodes: 3}"],
        "jobs": ["evict", "wait:30m", "never"],
        "skip": ["[]", "[]", "[w-2]", "[w-0, w-3]"],
        "steering": ["true", "false"],
        "rebalance": ["true", "false"],
        "startFirst": ["true", "false"],
        "checkConnections": ["true", "false"],
        "watchFirstNode": ["0s", "1m"],
        "pullImages": ["true", "false"],
        "alwaysDrain": ["true", "false"],
        "kexec": ["true", "false"],
        "waivers": [
            "[]", waivers("bare-pod shop/bare", "foreign-cordon w-0", "node-not-ready w-1"),
            waivers("no-room shop/app-0", "impossible-budget shop/app-1", "two-budgets shop/app-0"),
        ],
        "maxFailures": ["1", "2"],
        "onFailure": ["hold", "undo"],
        "onDrift": ["replan", "halt"],
        "pace": ["eager", "wave"],
        "drainAhead": ["none", "1"],
        "podsAtOnce": ["none", "2"],
        "onWindowClose": ["finish", "pause"],
    ]

    private static let zone = "topology.kubernetes.io/zone"

    private static func waivers(_ texts: String...) -> String {
        let entries = texts.map { $0.split(separator: " ") }
            .map { "{rule: \($0[0]), subject: \($0[1]), until: 2099-01-01, reason: agreed}" }
        return "[\(entries.joined(separator: ", "))]"
    }

    @Test func `every key of the policy has sample values`() {
        #expect(Set(Self.values.keys) == Set(PolicySettingDefinition.table.map(\.key)))
    }

    @Test(arguments: 1...TestThoroughness.cases(12, of: 100))
    func `with any policy, a plan passes the verifier and respects the canary size`(seed: Int) throws {
        for turn in 0..<6 {
            let draw = try RandomPlan(seed: UInt64(seed * 10 + turn), minors: [0, 0, 0, 1, 1, 2][turn])
            let (plan, cluster) = (draw.plan, draw.cluster)
            let which: Comment = "seed \(seed), turn \(turn): \(draw.text)"
            #expect(plan.violations(on: cluster) == [], which)
            let chosen = cluster.nodes.filter(plan.request.includes).map(\.name)
            #expect(Set(plan.obstacles.compactMap(\.node) + plan.nodes).isSuperset(of: chosen), which)
            #expect(plan.bounds.waves <= plan.totals.waves, which)
            guard let canary = plan.policy.canary else { continue }
            var watched = 0
            for wave in plan.waves {
                #expect(wave.nodes.count <= canary.nodes || watched >= canary.nodes, which)
                if wave.isCanary { watched += wave.nodes.count }
            }
        }
    }

    @Test(arguments: 1...TestThoroughness.cases(30, of: 300))
    func `a patch with the control plane beside workers is safe, and plans no fewer nodes`(seed: Int) throws {
        let alone = try RandomPlan(seed: UInt64(seed), minors: 0, controlPlane: .afterWorker)
        let beside = try RandomPlan(seed: UInt64(seed), minors: 0, controlPlane: .besideWorkers)
        #expect(beside.plan.violations(on: beside.cluster) == [], "\(beside.text)")
        #expect(Set(beside.plan.nodes).isSuperset(of: alone.plan.nodes), "\(beside.text)")
        #expect(beside.plan.bounds.waves <= beside.plan.waves.count, "\(beside.text)")
    }

    private enum ControlPlaneOrder { case first, afterWorker, besideWorkers }

    private struct RandomPlan {
        var cluster: Cluster
        let text: String
        let plan: Plan

        /// - Parameter minors: The number of minor versions to upgrade. 0 means maintenance without an upgrade.
        init(seed: UInt64, minors: Int, controlPlane: ControlPlaneOrder = .first) throws {
            var random = RandomClusterGenerator(seed: seed)
            var generator = SeededRandomGenerator(seed: seed + 1_000_000)
            cluster = random.make(controlPlaneRunsPods: generator.randomIndex(6) == 0)
            for var node in cluster.nodes {
                node.kubeletVersion = v(30, 1)
                cluster.apply(.node(node))
            }
            if cluster.controlPlane.servers.isEmpty { cluster.serverVersion = v(30 + minors, 1) }
            var job = Pod(
                id: shop("job"),
                node: "w-\(generator.randomIndex(4))",
                requests: ResourceAmounts(cpu: 100, pods: 1)
            )
            job.owner = OwnerReference(kind: "Job", name: "job")
            cluster.apply(.pod(job))
            let lines = values.sorted { $0.key < $1.key }.map {
                "  \($0.key): \($0.value[generator.randomIndex($0.value.count)])"
            }
            text = (["policy:"] + lines).joined(separator: "\n")
            let settings = try Settings.load(file: "evenkeel.yaml", text: text).policy
            var estimates = WaveDurationEstimates()
            estimates.overlapsWaves = settings.pace == .eager
            var policy = try MaintenancePolicy(settings, file: "evenkeel.yaml")
            if controlPlane == .besideWorkers { policy.controlPlaneBesideWorkers = cluster.spareControlPlaneNodes }
            var planner = Planner(
                cluster: cluster,
                policy: policy,
                request: PlanRequest(
                    purpose: minors == 0 ? .maintenance : .upgrade(to: v(30 + minors, 1)),
                    skippedNodes: settings.skippedNodes
                ),
                createdAt: Instant(milliseconds: 0),
                estimates: estimates
            )
            (planner.effort, planner.startsWithWorker) = (12, controlPlane != .first)
            plan = planner.plan()
        }
    }
}
