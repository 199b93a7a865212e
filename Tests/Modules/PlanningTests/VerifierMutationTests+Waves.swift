import ClusterModel

@testable import PlanModel
@testable import Verifier

extension VerifierMutationTests {
    private static let wanted = AllRulesPlan.wanted
    private static let waves = Array(plan.waves.indices)

    static let nodes: [Mutation] = [
        every("a node out twice", plan.waves.map { $0.nodes[0] }) { plan, node in
            plan.drain([node], [:], to: wanted)
            return exactly(.node(node, .repeated, wave: 9))
        },
        one("a node that is not there", .node("w-9", .unknown, wave: 8)) { $0.waves[7].nodes.append("w-9") },
        one("a skipped node", .node("w-3", .notChosen, wave: 6)) { $0.campaign.skippedNodes = ["w-3"] },
        one("a node that is not named", .node("w-3", .notChosen, wave: 6)) { $0.campaign.nodeNames = ["w-1", "w-4"] },
        one("a node that is not selected", .node("w-4", .notChosen, wave: 7)) {
            $0.campaign.selector = LabelSelector(matchExpressions: [.init(key: "pool", operator: .doesNotExist)])
        },
        one("a node twice in a wave", .node("w-3", .repeated, wave: 6)) { $0.waves[5].nodes.append("w-3") },
        one("a node not Ready", .node("w-3", .notReady, wave: 6)) { $0[node: "w-3"].ready = false },
        one("somebody's cordon", .node("w-3", .externalCordon(by: nil), wave: 6)) {
            $0[node: "w-3"].unschedulable = true
        },
        one("a node that somebody else services", .node("w-3", .externalMaintenance(reboot), wave: 6)) {
            $0[node: "w-3"].externalMaintenance = reboot
        },
        one("too many nodes", .wave(.tooManyNodes(2, limit: 1), wave: 8)) { $0.policy.maxOut = .count(1) },
        one("too many nodes for a percentage", .wave(.tooManyNodes(2, limit: 1), wave: 8)) {
            $0.policy.maxOut = .percent(22)  // Of 9 nodes: 1.98, rounded down.
        },
        one("a zone and none in a wave", .wave(.severalZones(["", "c"]), wave: 8)) {
            $0[node: "w-6"].labels[zoneKey] = nil
        },
        one("two zones in a wave", .wave(.severalZones(["b", "c"]), wave: 8)) { $0.waves[7].nodes = ["w-3", "w-6"] },
        one("the limit of a zone", .wave(.tooManyInZone("c", 2, limit: 1), wave: 8)) { $0.policy.perZone = .count(1) },
        one("the limit of a pool", .wave(.tooManyInPool(plan.policy.pools[0].selector, 2, limit: 1), wave: 8)) {
            $0[node: "w-5"].labels["pool"] = "gpu"
        },
        one("an empty wave", .wave(.empty, wave: 9)) { $0.drain([], [:], to: wanted) },
        one("waves not in order", .wave(.numberOutOfOrder(after: 8), wave: 7)) { $0.waves.swapAt(5, 7) },
        one("a number twice", .wave(.numberOutOfOrder(after: 3), wave: 3)) { $0.waves[3].number = 3 },
        one("a number of zero", .wave(.numberOutOfOrder(after: 0), wave: 0)) { $0.waves[0].number = 0 },
        one("no canary", .wave(.noCanary, wave: 4)) { $0.waves[3].isCanary = false },
        one("two canaries", .wave(.needlessCanary, wave: 5)) { $0.waves[4].isCanary = true },
        one("a canary too big", .wave(.canaryTooBig(2, limit: 1), wave: 4)) { $0.waves[3].nodes.append("w-2") },
    ]

    private static let reboot = NodeMaintenanceByOthers(by: "kured", marker: "its lock")
    private static let noMajority = noQuorum(unavailable: ["cp-2"])

    private static func noQuorum(unavailable: [String]) -> PlanViolation {
        .controlPlane(.quorum(of: "etcd", ready: 1, needed: 2, members: 3, unavailable: unavailable), wave: 1)
    }

    static let controlPlane: [Mutation] = [
        every("the control plane after workers", [0, 1, 2]) { plan, index in
            let wave = plan.waves.remove(at: index)
            plan.waves.append(wave)
            plan.renumber()
            return exactly(.controlPlane(.afterWorkers(wave.nodes[0]), wave: 8))
        },
        every("the leader first", [0, 1]) { plan, index in
            plan.waves.swapAt(index, 2)
            plan.renumber()
            return { if case .controlPlane(.leaderFirst("cp-3", _), index + 1) = $0 { true } else { false } }
        },
        one("two control-plane nodes", .controlPlane(.several(["cp-1", "cp-2"]), wave: 1)) {
            $0.waves[0].nodes.append("cp-2")
        },
        one("a control-plane node with a worker", .controlPlane(.withWorkers("cp-3"), wave: 3)) {
            $0.waves[2].nodes.append("w-5")
        },
        one("no majority", noMajority) { $0[node: "cp-2"].ready = false },
        one("two of three members", noQuorum(unavailable: [])) { $0.waves[0].nodes.append("cp-2") },
        one("a member of etcd that is not Ready on a node that is", noMajority) { scenario in
            for node in ["cp-1", "cp-2", "cp-3"] {
                scenario.builder.addStaticPod("etcd", on: node, ready: node != "cp-2")
            }
        },
        one("a member of etcd without its pod", noMajority) { scenario in
            for node in ["cp-1", "cp-3"] { scenario.builder.addStaticPod("etcd", on: node) }
        },
        one("a member that somebody else services", noMajority) { $0[node: "cp-2"].externalMaintenance = reboot },
        one("a member that somebody else has cordoned", noMajority) { $0[node: "cp-2"].unschedulable = true },
        one("a majority of etcd on workers", .controlPlane(.several(["w-5", "w-6"]), wave: 8)) { scenario in
            for node in ["w-1", "w-5", "w-6"] { scenario.builder.addStaticPod("etcd", on: node) }
        },
        one("a control plane without labels", .controlPlane(.several(["cp-1", "cp-2", "cp-3"]), wave: 1)) { scenario in
            for node in ["cp-1", "cp-2", "cp-3"] {
                (scenario[node: node].labels, scenario[node: node].taints) = ([:], [])
                scenario.builder.addStaticPod("kube-apiserver", on: node)
            }
            scenario.waves[0].nodes = ["cp-1", "cp-2", "cp-3"]
        },
        one("the last API server", .controlPlane(.noServer(besides: "cp-1"), wave: 1)) { scenario in
            for node in ["cp-1", "cp-2", "cp-3"] {
                scenario.builder.addStaticPod("kube-apiserver", on: node, ready: node == "cp-1")
            }
        },
    ]

    private static func release(_ number: Int) -> Version {
        Version(major: 1, minor: 36, patch: 2, suffix: "+rke2r\(number)")
    }

    private static let newerThanServer = PlanViolation.skew(
        "w-1",
        .newerThanServer(target: wanted, server: v(35, 1)),
        wave: 4
    )

    static let versions: [Mutation] = [
        one("another major", .skew("cp-1", .tooFar(from: v(35, 1), to: Version(major: 2, minor: 0)), wave: 1)) {
            $0.setUpgrade(to: Version(major: 2, minor: 0))
        },
        one("an API server that is older than the kubelet beside it", newerThanServer) {
            for name in ["cp-1", "cp-2", "cp-3"] { $0[node: name].kubeletVersion = wanted }
            $0.builder.serverVersion = v(35, 1)
            $0.waves.removeSubrange(..<3)
        },
        one("an old API server without a node", newerThanServer) {
            $0.removeControlPlane()
            $0.builder.serverVersion = v(35, 1)
        },
        one("an API server of which nothing is known", .skew("w-1", .unknownServerVersion, wave: 4)) {
            $0.removeControlPlane()
        },
        one("a kubelet without a version", .skew("w-3", .unknownVersion, wave: 6)) {
            $0[node: "w-3"].kubeletVersion = nil
        },
        one(
            "a worker three minors behind, before 1.28",
            .skew("w-5", .tooOld(kubelet: v(24), server: v(27), limit: 2), wave: 1)
        ) {
            $0.setUpgrade(to: v(27), from: v(26))
            $0[node: "w-5"].kubeletVersion = v(24)
        },
        one(
            "a minor skipped",
            .skew("cp-2", .tooFar(from: v(34), to: wanted), wave: 1)
        ) { $0[node: "cp-2"].kubeletVersion = v(34) },
        one("a worker newer than an API server", newerThanServer) { $0.waves.remove(at: 0) },
        one(
            "a worker too old",
            .skew("w-6", .tooOld(kubelet: v(32), server: wanted, limit: 3), wave: 1)
        ) { $0[node: "w-6"].kubeletVersion = v(32) },
        one(
            "a version lowered",
            .skew("w-6", .downgrade(from: v(36, 3), to: wanted), wave: 8)
        ) { $0[node: "w-6"].kubeletVersion = v(36, 3) },
        one(
            "a kubelet newer than what the API server behaves as",
            .skew("w-3", .newerThanEmulated(target: wanted, emulated: v(35)), wave: 6)
        ) { $0.builder.emulatedVersion = v(35) },
        one("a release older than the node's", .skew("w-3", .downgrade(from: release(2), to: release(1)), wave: 6)) {
            $0.setUpgrade(to: release(1))
            $0[node: "w-3"].kubeletVersion = release(2)
        },
        every("no version", waves) { plan, index in
            plan.waves[index].version = nil
            return exactly(.wave(.noVersion(wanted: wanted), wave: index + 1))
        },
        every("another version", waves) { plan, index in
            plan.waves[index].version = v(36, 1)
            return exactly(.wave(.notOnUpgradePath(v(36, 1), wanted: wanted), wave: index + 1))
        },
        every("a node left on the way", waves) { plan, index in
            plan.waves[index].version = v(35)
            return exactly(
                .node(plan.waves[index].nodes[0], .belowTargetVersion(at: v(35), wanted: wanted), wave: index + 1)
            )
        },
    ]

    private static let noneLeft = overspent("shop/web", 1, of: 0, wave: 4)

    static let budgets: [Mutation] = [
        one("a budget whose status allows none", noneLeft) { $0.builder.budgets[0].status = .ofThree(allowed: 0) },
        one("a budget not yet counted", noneLeft) {
            $0.builder.budgets[0].status = .ofThree(allowed: 1, isCurrent: false)
        },
        one("an unready pod under a budget not yet counted", noneLeft) {
            $0.builder.budgets[0].status = .ofThree(allowed: 1, isCurrent: false)
            $0["web-1"].ready = false
        },
        one("a budget overspent in two rounds", overspent("shop/web", 3, of: 1, rounds: 2, wave: 8)) {
            $0.add("web-4", on: "w-5")
            $0.add("web-5", on: "w-6")
            $0.waves[7].rounds = 2
        },
        every("too few rounds", waves) { plan, index in
            plan.waves[index].rounds = 0
            return exactly(.rounds(claimed: 0, needed: 1, wave: index + 1))
        },
        one("two rounds needed", .rounds(claimed: 1, needed: 2, wave: 8)) { scenario in
            scenario.add("web-4", on: "w-5")
            scenario.waves[7].moves.append(move("web-4", "w-5", "w-4"))
        },
        one("a budget overspent", overspent("shop/web", 2, of: 1, wave: 8)) { scenario in
            scenario.add("web-4", on: "w-6")
            scenario.waves[7].moves.append(move("web-4", "w-6", "w-4"))
        },
        one("a budget that another pod spends", noneLeft) { $0["web-3"].ready = false },
        one("a default overspent", overspent("Deployment shop/api", 2, of: 1, wave: 8)) { scenario in
            scenario.builder.addWorkload("api", on: ["w-5", "w-6"])
            scenario.waves[7].moves += [move("api-1", "w-5", "w-4"), move("api-2", "w-6", "w-4")]
        },
        one(
            "two budgets",
            .move(shop("web-1"), .twoBudgets([shop("all"), shop("web")]), wave: 4)
        ) { $0.builder.addBudget("all", app: "web", .maxUnavailable(.count(3))) },
    ]

    /// For each waiver of the plan, in order: the violation that appears if the waiver no longer applies.
    private static let unwaived: [PlanViolation] = [
        .move(shop("pin-1"), .waitsDuringEviction(shop("pin-2")), wave: 8),
        .move(shop("bare-1"), .bare(node: "w-5"), wave: 8),
        overspent("shop/tight", 1, of: 0, wave: 5),
    ]

    private static func waiver(_ name: String, _ change: @escaping @Sendable (inout Waiver) -> Void) -> Mutation {
        every(name, Array(unwaived.indices)) { plan, index in
            change(&plan.policy.waivers[index])
            return exactly(unwaived[index])
        }
    }

    private static let own = shop("own-1")
    private static let conflictingWait = PlanViolation.move(own, .waitsDuringEviction(shop("own-2")), wave: 8)
    private static let needless = PlanViolation.move(own, .waitsNeedlessly(couldRunOn: "w-1"), wave: 8)

    /// Mutations of pods that wait for their own node without a waiver.
    static let waits: [Mutation] = [
        one("a wait while another pod of the budget is away", conflictingWait) {
            $0.add("own-2", on: "w-5")
            $0.builder.budgets[2].rule = .maxUnavailable(.count(2))
            $0.waves[7].moves.append(move("own-2", "w-5", "w-2"))
        },
        one("a wait of more pods of one node than may be away", conflictingWait) {
            $0.add("own-2", on: "w-6") { $0.nodeSelector = [hostKey: "w-6"] }
            $0.waves[7].moves.append(move("own-2", "w-6", "w-6"))
            $0.waves[7].rounds = 2
        },
        one("a wait that the budget does not allow", overspent("shop/own", 1, of: 0, wave: 8)) {
            $0.builder.budgets[2].rule = .maxUnavailable(.count(0))
        },
        one("a wait though another node could take the pod", needless) { $0["own-1"].nodeSelector = [:] },
        one("a wait though the pod's affinity names another node, too", needless) {
            ($0["own-1"].nodeSelector, $0["own-1"].nodeAffinity) = ([:], [onHosts("w-6", "w-1")])
        },
        one("a wait for a node that does not take the pod back", refused("own-1", "w-6", .nodeAffinity, wave: 8)) {
            $0["own-1"].nodeAffinity = [inZones("z")]
        },
        one("a wait for a volume that is gone", refused("own-1", "w-6", .unknownVolume(shop("lost")), wave: 8)) {
            $0["own-1"].claims = ["lost"]
        },
        one("a wait of a pod that nobody makes again", .move(own, .bare(node: "w-6"), wave: 8)) {
            $0["own-1"].owner = nil
        },
    ]

    static let waivers: [Mutation] = [
        waiver("a waiver expired") { $0.expires = Instant(milliseconds: 0) },
        waiver("a waiver of another subject") { $0.subject += "-x" },
        waiver("a waiver of another rule") { $0.rule = .versionSkew },
        one("a bare pod made again", .move(shop("bare-1"), .notRecreated(to: "w-1"), wave: 8)) {
            $0.waves[7].moves[1].to = "w-1"
        },
    ]
}

extension PlacementScenario {
    /// Turns the scenario into an upgrade to `version`.
    ///
    /// - Parameter present: The current version of every node. Nil leaves the nodes unchanged.
    mutating func setUpgrade(to version: Version, from present: Version? = nil) {
        campaign.purpose = .upgrade(to: version)
        for index in waves.indices { waves[index].version = version }
        guard let present else { return }
        for index in builder.nodes.indices { builder.nodes[index].kubeletVersion = present }
    }

    fileprivate mutating func removeControlPlane() {
        builder.nodes.removeAll { $0.name.hasPrefix("cp-") }
        waves.removeSubrange(..<3)
    }
}
