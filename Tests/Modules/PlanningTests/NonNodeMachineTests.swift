import ClusterModel
import Foundation
import Testing

@testable import PlanModel
@testable import Planning
@testable import Verifier

private func machines(_ role: NonNodeControlPlaneMachine.Role, _ count: Int) -> [NonNodeControlPlaneMachine] {
    (0..<count).map { NonNodeControlPlaneMachine(name: "m-\($0 + 1)", address: "192.0.2.\($0 + 1)", role: role) }
}

/// Plans with these machines, and expects that the verifier accepts the plan.
private func verifiedPlan(
    _ cluster: Cluster,
    _ request: PlanRequest = PlanRequest(purpose: .maintenance),
    machines: [NonNodeControlPlaneMachine] = [],
    others: [NonNodeControlPlaneMachine] = [],
    waivers: [Waiver] = [],
    found: [Finding] = []
) -> Plan {
    var (request, policy) = (request, MaintenancePolicy(maxOut: .count(2)))
    (request.machines, request.otherMachines, policy.waivers) = (machines, others, waivers)
    var planner = Planner(
        cluster: cluster,
        policy: policy,
        request: request,
        playbook: PlaybookStoredInPlan(file: "p.yaml", text: ""),
        createdAt: Instant(milliseconds: 0)
    )
    planner.machineFindings = found
    let plan = planner.plan()
    #expect(plan.violations(on: cluster) == [])
    return plan
}

/// Tests etcd members on machines that are no Nodes.
struct ExternalEtcdTests {
    /// `cp-1` and `cp-2` run an API server, and the API servers name these etcd hosts.
    private func cluster(_ hosts: String, _ change: (inout ClusterBuilder) -> Void = { _ in }) -> Cluster {
        var cluster = Cluster.with(nodes: 0) {
            for name in ["cp-1", "cp-2"] { $0.addNode(name, isControlPlane: true, version: v(35, 1)) }
            change(&$0)
        }
        cluster.datastoreHosts = Set(hosts.split(separator: " ").map(String.init))
        return cluster
    }

    private static func addEtcdPods(_ builder: inout ClusterBuilder) {
        for name in ["cp-1", "cp-2"] { builder.addStaticPod("etcd", on: name) }
    }

    @Test func `two members on nodes and one outside are three voters, and the plan gives the line for the settings`() {
        let line = "machines: [{name: etcd-1, address: 192.0.2.1, role: etcd}]"
        verifiedPlan(cluster("cp-1 cp-2 192.0.2.1")).check(
            ["cp-1", "cp-2"],
            ["control-plane-quorum cp-1: note … \(line)"]
        )
    }

    @Test func `a node stays in service if only the member outside would remain`() {
        let broken = cluster("cp-1 cp-2 192.0.2.1") { $0[node: "cp-2"].ready = false }
        verifiedPlan(broken).check([], ["control-plane-quorum cp-1: obstacle … only 1 of 3"])
        let forced = Plan([Wave(number: 1, rounds: 1, nodes: ["cp-1"], moves: [])])
        let expected: [PlanViolation.ControlPlaneViolation] = [
            .quorum(of: "etcd", ready: 1, needed: 2, members: 3, unavailable: ["cp-2"]), .noServer(besides: "cp-1"),
        ]
        #expect(forced.violations(on: broken) == expected.map { .controlPlane($0, wave: 1) })
    }

    @Test(arguments: ["", "balancer", "10.1.0.1 10.1.0.2", "cp-1 cp-2 10.1.0.1 10.1.0.2", "cp-1 10.1.0.2 balancer"])
    func `a loopback address, a load balancer or a second network adds no voter`(hosts: String) {
        let warnings = ["cp-1", "cp-2"].map { "control-plane-quorum \($0): warning … the API may be unavailable" }
        verifiedPlan(cluster(hosts, Self.addEtcdPods)).check(["cp-1", "cp-2"], warnings)
    }

    @Test func `a machine of the settings votes, whatever address the API servers use`() {
        let plan = verifiedPlan(cluster("balancer", Self.addEtcdPods), machines: machines(.etcd, 1))
        plan.check(["cp-1", "cp-2"], without: [.controlPlaneQuorum])
        #expect(plan.request.machines == machines(.etcd, 1))
    }

    @Test func `a plan names the listed machines that its playbook does not maintain, unless they are skipped`() {
        let cluster = cluster("cp-1 cp-2 anonymous")
        verifiedPlan(cluster, others: machines(.etcd, 1))
            .check(["cp-1", "cp-2"], ["control-plane-quorum -: this plan skips m-1 … `roles: [etcd]`"])
        verifiedPlan(cluster, PlanRequest(purpose: .maintenance, skippedNodes: ["m-1"]), others: machines(.etcd, 1))
            .check(["cp-1", "cp-2"], without: [.controlPlaneQuorum, .missingNode])
    }

    @Test(arguments: [(1, ["m-1"]), (2, ["m-1", "m-2"]), (3, [])])
    func `with fewer than three members, the plan warns that the API stops`(count: Int, warned: [String]) {
        let request = PlanRequest(purpose: .maintenance, nodeNames: [])
        let plan = verifiedPlan(cluster("balancer"), request, machines: machines(.etcd, count))
        plan.check([], warned.map { "control-plane-quorum \($0): the API may be unavailable" }, without: [.nothingToDo])
        #expect(plan.request.machines.count == count)
    }

    @Test func `a machine is not maintained while etcd needs it, unless that is waived`() throws {
        let broken = cluster("cp-1 cp-2 192.0.2.1") { $0[node: "cp-2"].ready = false }
        let request = PlanRequest(purpose: .maintenance, nodeNames: [])
        var plan = verifiedPlan(broken, request, machines: machines(.etcd, 1))
        plan.check([], ["control-plane-quorum m-1: obstacle … only 1 of 3 … repair cp-2"])
        #expect(plan.request.machines == [] && plan.request.otherMachines == machines(.etcd, 1))

        (plan.request.machines, plan.request.otherMachines) = (machines(.etcd, 1), [])
        let quorum: PlanViolation.ControlPlaneViolation =
            .quorum(of: "etcd", ready: 1, needed: 2, members: 3, unavailable: ["cp-2"])
        #expect(plan.violations(on: broken) == [.controlPlane(quorum, wave: 1)])

        let waiver = try Waiver(text: "control-plane-quorum m-1 until 2030-01-01: agreed")
        let waived = verifiedPlan(broken, request, machines: machines(.etcd, 1), waivers: [waiver])
        waived.check([], ["control-plane-quorum m-1: warning … agreed"], without: [.expiredWaiver])
        #expect(waived.request.machines == machines(.etcd, 1))
    }

    @Test func `a failed check on a machine blocks only that machine, but in an upgrade it blocks all`() {
        let full = Finding(rule: .machineCheck, severity: .obstacle, node: "m-2", message: "disk full", fix: "free it")
        let all = machines(.etcd, 3)
        let patch = verifiedPlan(cluster("balancer"), machines: all, found: [full])
        patch.check(["cp-1", "cp-2"], ["machine-check m-2"])
        #expect(patch.request.machines.map(\.name) == ["m-1", "m-3"])

        let request = PlanRequest(purpose: .upgrade(to: v(36, 1)))
        let upgrade = verifiedPlan(cluster("balancer"), request, machines: all, found: [full])
        upgrade.check(
            [],
            ["m-1", "m-3", "cp-1", "cp-2"].map {
                "control-plane-first \($0): cannot be upgraded until external host m-2"
            }
        )
        #expect(upgrade.request.machines == [] && upgrade.versions == [])
    }

    @Test(arguments: [
        ("", ["m-1", "m-2"]), ("node-role.kubernetes.io/control-plane", ["m-1", "m-2"]), ("!spot", ["m-1", "m-2"]),
        ("evenkeel.io/machine=etcd", ["m-1", "m-2"]), ("kubernetes.io/hostname=m-2", ["m-2"]),
        ("!node-role.kubernetes.io/control-plane", []), ("kubernetes.io/hostname=cp-1", []), ("tier!=master", []),
    ])
    func `a selector treats machines as control-plane nodes`(selector: String, selected: [String]) throws {
        var request = PlanRequest(purpose: .maintenance)
        if !selector.isEmpty { request.selector = try #require(LabelSelector(text: selector)) }
        request.otherMachines =
            machines(.etcd, 2) + [NonNodeControlPlaneMachine(name: "c", address: "c", role: .controller)]
        request.selectMachines(withRoles: [.etcd], in: cluster("") { $0[node: "cp-1"].labels["tier"] = "master" })
        #expect(request.machines.map(\.name) == selected)
        #expect(request.allMachines.count == 3)
    }
}

/// Tests upgrades of k0s, whose controllers are no Nodes.
struct ExternalControllerTests {
    private static func k0s(_ minor: Int) -> Version { Version(major: 1, minor: minor, patch: 1, suffix: "+k0s") }
    private let upgrade = PlanRequest(purpose: .upgrade(to: v(35, 1)), intermediateVersions: [v(33, 9), v(34, 1)])

    private func cluster(
        server: Int = 32,
        workers: [Int] = [32, 32],
        _ change: (inout ClusterBuilder) -> Void = { _ in }
    )
        -> Cluster
    {
        Cluster.with(nodes: 0) {
            $0.serverVersion = Self.k0s(server)
            for (number, minor) in zip(1..., workers) { $0.addNode("w-\(number)", version: Self.k0s(minor)) }
            change(&$0)
        }
    }

    @Test func `workers follow their controllers through every minor`() {
        let plan = verifiedPlan(cluster(), upgrade, machines: machines(.controller, 3))
        plan.check(["w-1", "w-2"], without: [.versionSkew, .controlPlaneQuorum, .nothingToDo])
        #expect(plan.waves.map(\.version) == [v(33, 9), v(34, 1), v(35, 1)])
        #expect(plan.versions == [v(33, 9), v(34, 1), v(35, 1)])
    }

    @Test func `a version that only the controllers get is in the plan and in its file`() throws {
        let cluster = cluster(workers: []) { $0.addNode("w-1", version: v(32, 1)) }
        let plan = verifiedPlan(cluster, upgrade, machines: machines(.controller, 3))
        #expect(plan.waves.map(\.version) == [v(35, 1)])
        let stored = try JSONDecoder().decode(PlanFile.self, from: JSONEncoder().encode(PlanFile(plan))).plan()
        #expect(stored.versions == [v(33, 9), v(34, 1), v(35, 1)] && stored.request == plan.request)

        var skipping = plan
        skipping.versionsWithoutWaves = []
        #expect(skipping.violations(on: cluster) == [.skew("m-1", .tooFar(from: Self.k0s(32), to: v(35, 1)), wave: 1)])
    }

    @Test func `a wave is valid on a live cluster whose API server still reports an older version`() {
        var request = upgrade
        request.machines = machines(.controller, 3)
        let verifier = PlanVerifier(cluster: cluster(workers: [33, 33]), policy: MaintenancePolicy(), request: request)
        #expect(verifier.liveViolations(of: ["w-1"], rounds: 1, placements: [], version: v(34, 1)) == [])
    }

    @Test func `controllers stay as they are if a blocked worker would fall too far behind`() {
        let blocked = cluster { $0.addPod("debug", on: "w-2") }
        var plan = verifiedPlan(blocked, upgrade, machines: machines(.controller, 1))
        plan.check(
            [],
            [
                "version-skew m-1: the kubelet on w-2 is at v1.32.1+k0s, which is too old for an API server at v1.34.1",
                "control-plane-first w-1",
            ]
        )
        #expect(plan.request.machines == [] && plan.versions == [])

        (plan.request.machines, plan.versionsWithoutWaves) = (machines(.controller, 1), [v(33, 9), v(34, 1)])
        let tooOld = PlanViolation.skew("w-2", .tooOld(kubelet: Self.k0s(32), server: v(34, 1), limit: 1), wave: 1)
        #expect(plan.violations(on: blocked).contains(tooOld))
    }

    @Test func `controllers with an old etcd do not get etcd 3.6`() {
        let request = PlanRequest(purpose: .upgrade(to: v(34, 1)))
        let plan = verifiedPlan(cluster(server: 33, workers: [33]), request, machines: machines(.controller, 3))
        #expect(plan.request.machines == [] && plan.obstacles.contains { $0.rule == .versionNote })
    }

    @Test func `controllers are not downgraded`() {
        verifiedPlan(cluster(server: 36, workers: [35]), upgrade, machines: machines(.controller, 1))
            .check([], ["version-skew m-1: an API server already runs v1.36.1+k0s"])
    }

    @Test(arguments: [(1, "1 controller"), (2, "2 etcd members")])
    func `with fewer than three controllers, the plan warns that the API stops`(count: Int, text: String) {
        let all = machines(.controller, count)
        verifiedPlan(cluster(), machines: all).check(
            ["w-1", "w-2"],
            all.map { "control-plane-quorum \($0.name): \(text)" }
        )
    }

    @Test func `without listed controllers, the fix names the settings key`() {
        verifiedPlan(cluster(server: 34, workers: [34]), upgrade).check([], ["version-skew w-1: under `machines`"])
    }
}
