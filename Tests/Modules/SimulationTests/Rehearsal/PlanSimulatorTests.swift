import ClusterModel
import Execution
import PlanModel
import Planning
import Rollout
import Support
import TestSupport
import Testing

@testable import Simulation

struct PlanSimulatorTests {
    /// Expects that every simulated run finishes all six nodes in time.
    ///
    /// - Returns: The workloads that had an outage, each with its share of the runs.
    @discardableResult private func outageShares(
        on cluster: Cluster,
        waivers: [Waiver] = [],
        nights count: Int = 5,
        sourceLocation: SourceLocation = #_sourceLocation
    ) async -> [String: Double] {
        let rehearsal = ShopCluster.rehearsal(on: cluster, MaintenancePolicy(maxOut: .count(2), waivers: waivers))
        let nights = await rehearsal.simulateRuns(count)
        let report = SimulationReport(rehearsal, nights, window: nil)
        let reason: Comment = "\(report.reason ?? "")"
        #expect(
            nights.allSatisfy { $0.end == .done && $0.returnTimes.count == 6 },
            reason,
            sourceLocation: sourceLocation
        )
        #expect(report.fits == 1 && report.halted == 0 && report.nodesReliablyDone == 6, sourceLocation: sourceLocation)
        return Dictionary(uniqueKeysWithValues: report.workloads.map { ($0.workload, $0.share) })
    }

    @Test func `without faults every run finishes, and only the single-pod workload has an outage`() async {
        #expect(await outageShares(on: ShopCluster.cluster(), nights: 10) == ["shop/tool": 1])
    }

    @Test func `a single pod whose replacement starts first has no outage`() async {
        #expect(
            await outageShares(on: ShopCluster.cluster().changing("tool-0") { $0.startsFirst = true }, nights: 10)
                .isEmpty
        )
    }

    @Test func `pods that move at once add no time to a run`() {
        let times = WaveDurationEstimates(
            round: EstimatedDurationRange(low: 1, high: 1),
            maintenance: EstimatedDurationRange(low: 70, high: 70)
        )
        let rehearsal = ShopCluster.rehearsal(MaintenancePolicy(maxOut: .count(1)), times: times)
        #expect(rehearsal.simulateRun(1).night.duration == 420)
    }

    @Test func `the measured time before the first node delays every node`() {
        var rehearsal = ShopCluster.rehearsal()
        let before = rehearsal.simulateRun(1).night.returnTimes
        rehearsal.conditions.preparationSeconds = 600
        #expect(rehearsal.simulateRun(1).night.returnTimes == before.map { $0 + 600 })
    }

    @Test func `a snapshot without UIDs can be simulated`() async {
        await outageShares(on: ShopCluster.cluster().changing { $0.uid = "" }, nights: 1)
    }

    @Test func `one PDB for several workloads blocks no run`() async {
        await outageShares(on: ShopCluster.cluster(under: .minAvailable(.count(5)), apps: ["web", "db"]))
    }

    @Test func `a PDB that also selects DaemonSet pods blocks no run`() async {
        var cluster = ShopCluster.cluster(under: .minAvailable(.count(8)), apps: ["web", "agent"])
        let owner = OwnerReference(kind: "DaemonSet", name: "agent")
        for node in cluster.nodes {
            let id = PodID(namespace: "shop", name: "agent-\(node.name)")
            cluster.apply(.pod(Pod(id: id, labels: ["app": "agent"], node: node.name, owner: owner)))
        }
        await outageShares(on: cluster)
    }

    @Test func `a live-migrating virtual machine blocks no run and has no outage`() async {
        let managingOperator = DisruptionBudget.ManagingOperator(
            name: "KubeVirt",
            actionText: "migrates it",
            migratesLive: true
        )
        #expect(
            await outageShares(
                on: ShopCluster.cluster(under: .minAvailable(.count(1)), keptBy: managingOperator, apps: ["tool"])
            ).isEmpty
        )
    }

    @Test func `an ingress on only one node is down during the maintenance of that node`() async {
        var cluster = ShopCluster.cluster()
        var pod = Pod(id: PodID(namespace: "shop", name: "ingress-1"), node: "node-6", hostPorts: [HostPort(port: 443)])
        pod.owner = OwnerReference(kind: "DaemonSet", name: "ingress")
        pod.workload = WorkloadID(kind: "DaemonSet", namespace: "shop", name: "ingress")
        cluster.apply(.pod(pod))
        #expect(await outageShares(on: cluster) == ["shop/ingress": 1, "shop/tool": 1])
    }

    @Test(arguments: ["db", "follower"])
    func `a waived PDB blocks no run, even if it selects only the primary`(others: String) async {
        let end = Instant(milliseconds: 1)
        let waiver = Waiver(rule: .impossibleBudget, subject: "shop/all", reason: "agreed", expires: end)
        let cluster = ShopCluster.cluster(under: .maxUnavailable(.count(0)), apps: ["db"])
        await outageShares(on: cluster.changing("db-1", "db-2") { $0.labels = ["app": others] }, waivers: [waiver])
    }

    @Test(arguments: ["tool-0", "tool-9"])
    func `a terminating pod blocks no run, with or without a replacement pod`(name: String) async throws {
        var cluster = ShopCluster.cluster()
        var pod = try #require(cluster.pod(PodID(namespace: "shop", name: "tool-0")))
        (pod.id.name, pod.uid, pod.terminating) = (name, name, true)
        cluster.apply(.pod(pod))
        await outageShares(on: cluster)
    }

    @Test func `pods follow the labels that are copied to the replacement node`() async {
        var cluster = ShopCluster.cluster().changing("web-0") { $0.nodeSelector = ["pool": "web"] }
        var old = cluster.nodes[0]
        old.labels["pool"] = "web"
        cluster.apply(.node(old))
        let rehearsal = ShopCluster.rehearsal(of: .replace(node: "node-1", with: "node-6"), on: cluster)
        let nights = await rehearsal.simulateRuns(4)
        #expect(rehearsal.plan.nodes == ["node-1"] && nights.allSatisfy { $0.end == .done })
    }

    @Test func `replacing a node does not wait for an operator's pod that is bound to the old node`() async {
        var cluster = ShopCluster.cluster()
        let helper = WorkloadID(kind: "Deployment", namespace: "rook-ceph", name: "exporter-1")
        var pod = Pod(id: PodID(namespace: "rook-ceph", name: "exporter-1"), node: "node-1", workload: helper)
        (pod.labels, pod.nodeSelector) = (["app": "rook-ceph-exporter"], ["kubernetes.io/hostname": "node-1"])
        pod.owner = OwnerReference(kind: "ReplicaSet", name: "exporter-1")
        cluster.apply(.workload(Workload(id: helper, replicas: 1)))
        cluster.apply(.pod(pod))
        let rehearsal = ShopCluster.rehearsal(of: .replace(node: "node-1", with: nil), on: cluster)
        let nights = await rehearsal.simulateRuns(2)
        #expect(rehearsal.plan.nodes == ["node-1"] && nights.allSatisfy { $0.end == .done })
    }

    @Test func `a pod that its topology spread allows nowhere else waits for its node`() async {
        let host = "kubernetes.io/hostname"
        let nodes = [("node-1", 4_000), ("node-2", 4_000), ("node-3", 3_700 as Int64)].map { name, cpu in
            Node(name: name, labels: [host: name], allocatable: ResourceAmounts(cpu: cpu, memory: 8 << 30, pods: 110))
        }
        let spread = TopologySpread(maxSkew: 1, topologyKey: host, selector: LabelSelector(matchLabels: ["app": "web"]))
        let homes = ["web-0": "node-1", "web-1": "node-2", "tool-0": "node-3"]
        let pods = ShopCluster.cluster().changing { $0.node = homes[$0.id.name] }
            .changing("web-0", "web-1") { ($0.requests.cpu, $0.topologySpread) = (300, [spread]) }
            .changing("tool-0") { $0.requests.cpu = 3_600 }.pods.filter { $0.node != nil }
        let workloads = [
            Workload(id: ShopCluster.id("web"), replicas: 2), Workload(id: ShopCluster.id("tool"), replicas: 1),
        ]
        let cluster = Cluster(nodes: nodes, pods: pods, workloads: workloads)
        let rehearsal = ShopCluster.rehearsal(on: cluster, MaintenancePolicy(maxOut: .count(1)))
        #expect(rehearsal.plan.nodes.count == 3)
        #expect(await rehearsal.simulateRuns(5).allSatisfy { $0.end == .done })
    }

    @Test func `fault rates are percentages, and invalid rates are rejected`() throws {
        let rates = try FaultProbabilities(["failing-step=2%", "dead-node=0%"])
        #expect(rates[.failingStep] == 0.02 && rates[.deadNode] == 0)
        #expect(rates[.slowNode] == FaultProbabilities()[.slowNode])
        for text in ["flood=2%", "failing-step", "failing-step=2", "failing-step=101%"] {
            #expect(throws: UserError.self, "\(text)") { try FaultProbabilities([text]) }
        }
    }

    @Test func `the same seed gives the same runs, and another seed gives different runs`() async {
        var rates = FaultProbabilities()
        rates.failingStep = 0.2
        let first = await ShopCluster.rehearsal(rates: rates).simulateRuns(8)
        let second = await ShopCluster.rehearsal(rates: rates).simulateRuns(8)
        #expect(first.map(\.returnTimes) == second.map(\.returnTimes) && first.map(\.end) == second.map(\.end))
        #expect(ShopCluster.rehearsal(rates: rates).simulateRun(3).night.returnTimes == first[2].returnTimes)
        #expect(
            await ShopCluster.rehearsal(rates: rates, seed: 2).simulateRuns(8).map(\.returnTimes)
                != first.map(\.returnTimes)
        )
    }

    @Test func `a failed step halts the run and gives the reason`() async {
        var rates = FaultProbabilities.none
        rates.failingStep = 1
        let rehearsal = ShopCluster.rehearsal(rates: rates)
        let report = SimulationReport(rehearsal, await rehearsal.simulateRuns(4), window: nil)
        #expect(report.fits == 0 && report.halted == 1)
        #expect(report.reason?.description.contains("exit status 1") == true, "\(report.reason ?? "")")
    }

    @Test func `a short API server outage and a slow image only delay the run`() async {
        var rates = FaultProbabilities.none
        (rates.silentServer, rates.slowPod) = (1, 0.3)
        let nights = await ShopCluster.rehearsal(rates: rates).simulateRuns(6)
        #expect(nights.allSatisfy { $0.end == .done })
    }

    @Test func `a killed run resumes later and maintains each node once`() async {
        var rates = FaultProbabilities.none
        rates.killedRun = 1
        let killed = ShopCluster.rehearsal(rates: rates)
        let calm = await ShopCluster.rehearsal().simulateRuns(6)
        for (usual, night) in zip(calm, await killed.simulateRuns(6)) {
            #expect(night.end == .done && night.returnTimes.count == 6)
            #expect(night.duration ?? 0 >= usual.duration ?? 0)
        }
        let nights = (1...6).map { killed.simulateRun($0).record.events }
        let resumed = nights.filter { $0.contains { $0.event == .resumed } }
        #expect(!resumed.isEmpty)
        for events in resumed {
            let served = events.count { if case .stepFinished = $0.event { true } else { false } }
            #expect(served == 6, "a node is served once")
        }
    }

    @Test func `a bad update stops the run after the first node, although two may be out`() async {
        let cost = await ShopCluster.rehearsal().simulateBadUpdate(runs: 4)
        #expect(cost.unnoticed == 0 && cost.worst == 1)
        let careful = MaintenancePolicy(maxOut: .count(2), canary: CanaryPolicy(nodes: 1, soak: .zero))
        #expect(await ShopCluster.rehearsal(careful, rates: FaultProbabilities()).simulateBadUpdate(runs: 4).worst == 1)
    }

    @Test func `if the window is too short, the first waves that fit are found`() async throws {
        let rehearsal = ShopCluster.rehearsal()
        let nights = await rehearsal.simulateRuns(20)
        let half = try #require(nights.compactMap(\.duration).max()) / 2
        #expect(
            PlanSimulator.isWindowTooShort(half, for: nights) && !PlanSimulator.isWindowTooShort(half * 2, for: nights)
        )
        let part = try #require(await rehearsal.fittingPrefix(within: half, runs: 20))
        #expect(part.wave < rehearsal.plan.waves.count && part.nodes < 6 && part.finishRate >= 0.95)
        let ends = await rehearsal.simulateRuns(5, until: part.wave)
        #expect(ends.allSatisfy { $0.end == .done && $0.returnTimes.count == part.nodes })
    }

    @Test func `workloads with several pods survive a node failure at any stage`() async {
        let sweep = await ShopCluster.rehearsal().simulateNodeFailures(maxCases: TestThoroughness.cases(9, of: 36))
        // Six nodes times six stages.
        #expect(sweep.possible == 36 && sweep.cases == TestThoroughness.cases(9, of: 36))
        #expect(sweep.causedOutages.isEmpty, "\(sweep.causedOutages)")
    }

    @Test func `the simulated alternatives are one more node and a higher max-out`() async {
        let remedies = await ShopCluster.rehearsal().simulateAlternatives(runs: 3)
        #expect(remedies.map(\.change) == ["one more node like node-6", "--max-out 3"])
        #expect(remedies.allSatisfy { $0.runs.allSatisfy { $0.end == .done } })
    }

    private func upgrade(
        out: Int,
        rates: FaultProbabilities,
        judge: @escaping WaveValidationCache.ValidatorDecorator = { $0 }
    ) -> PlanSimulator {
        let (target, policy) = (Version(major: 1, minor: 36, patch: 2), MaintenancePolicy(maxOut: .count(out)))
        var cluster = ShopCluster.cluster()
        cluster.serverVersion = target
        return ShopCluster.rehearsal(of: .upgrade(to: target), on: cluster, policy, rates: rates, judgedBy: judge)
    }

    @Test func `an upgrade brings every node to its version`() {
        let rehearsal = upgrade(out: 2, rates: .none)
        let night = rehearsal.simulateRun(1).night
        #expect(rehearsal.plan.nodes.count == 6 && night.end == .done && night.returnTimes.count == 6)
    }

    @Test(.thorough) func `200 simulated runs expose a bug in which a deleted node blocks other nodes`() async {
        let forgetful = await upgrade(out: 1, rates: FaultProbabilities()) { BuggyWaveValidator(judge: $0) }
            .simulateRuns(200)
        let sound = await upgrade(out: 1, rates: FaultProbabilities()).simulateRuns(200)
        // A wave that cannot be validated waits this long. Then other waves go first, or the run halts.
        let recoverTimeout = RunTimeouts().recover / .seconds(1)
        let kept = zip(forgetful, sound).filter { forgetful, sound in
            guard let usual = sound.duration else { return false }
            return forgetful.duration.map { $0 > usual + recoverTimeout } ?? true
        }
        #expect(!kept.isEmpty)
    }
}

/// Reproduces an old bug: rejects every wave if any remaining node has been deleted from the cluster.
private struct BuggyWaveValidator: WaveValidator {
    let judge: any WaveValidator

    func validate(_ wave: Wave, remaining: [String], settled: Set<String>, in cluster: Cluster) -> WaveValidationResult
    {
        if let gone = remaining.first(where: { cluster.node($0) == nil }) { return .blocked(reason: "no node \(gone)") }
        return judge.validate(wave, remaining: remaining, settled: settled, in: cluster)
    }

    func earlyStarts(for request: DrainAheadOfScheduleCandidates, in cluster: Cluster) -> [NodeDrainableAheadOfSchedule]
    {
        request.remaining.allSatisfy { cluster.node($0) != nil } ? judge.earlyStarts(for: request, in: cluster) : []
    }
}
