import ClusterModel
import Testing

@testable import PlanModel

/// Tests upgrades to v1.36 in one hop.
@Suite struct PlannerUpgradeTests {
    private static let target = v(36)

    /// - Parameters:
    ///   - controlPlane: The versions of `cp-1`, `cp-2` and so on.
    ///   - workers: The versions of `w-1`, `w-2` and so on.
    private func plan(
        _ controlPlane: String,
        _ workers: String,
        to target: Version? = target,
        nodes: [String]? = nil,
        _ change: (inout ClusterBuilder) -> Void = { _ in }
    ) -> Plan {
        let cluster = Cluster.with(nodes: 0) {
            for (number, version) in zip(1..., controlPlane.split(separator: " ")) {
                $0.addNode("cp-\(number)", isControlPlane: true, version: Version(String(version)))
            }
            for (number, version) in zip(1..., workers.split(separator: " ")) {
                $0.addNode("w-\(number)", version: Version(String(version)))
            }
            change(&$0)
        }
        let plan = PlanningTests.plan(cluster, maxOut: 2, to: target, nodes: nodes)
        #expect(plan.violations(on: cluster).isEmpty)
        return plan
    }

    @Test func `an upgrade by one minor plans the control plane, then the workers`() {
        let plan = plan("1.35.1 1.35.1 1.35.1", "1.35.1 1.33.0")
        #expect(plan.waves.map(\.nodes) == [["cp-1"], ["cp-2"], ["cp-3"], ["w-1", "w-2"]])
        #expect(
            plan.findings.map(\.message) == [
                "no known add-on images were found, so add-on compatibility was not checked"
            ]
        )
    }

    @Test(arguments: [
        // Some nodes are at the target; all nodes are at the target; one node is newer.
        ("1.36.0", "1.36.2 1.35.0", ["w-2"], ["already-there cp-1", "already-there w-1"]),
        ("1.36.0", "1.36.2", [], ["nothing-to-do -: note"]),
        ("1.36.0", "1.37.0 1.35.9", ["w-2"], ["version-skew w-1"]),
        // Two minors at once.
        (
            "1.34.1", "1.34.1", [],
            ["version-skew cp-1: v1.36 is 2 minor versions ahead … upgrade to 1.35 first", "control-plane-first w-1"]
        ),
        // A worker that is four minors behind blocks the control plane, and both get a finding.
        (
            "1.35.0", "1.35.0 1.32.7", [],
            [
                "version-skew cp-1", "version-skew w-2: 4 minor versions behind … 1.33 or newer",
                "control-plane-first w-1",
                "control-plane-first w-2",
            ]
        ),
    ])
    func `a node that cannot be upgraded gets a finding with the reason`(
        controlPlane: String,
        workers: String,
        leaving: [String],
        findings: [String]
    ) {
        plan(controlPlane, workers).check(leaving, findings)
    }

    @Test func `workers are not upgraded past a control plane that is not selected`() {
        plan("1.35.0", "1.35.0", nodes: ["w-1"]).check([], ["version-skew w-1"])
    }

    @Test(arguments: [("1.36.1", true), ("1.35.1", false), (nil, false)])
    func `with a managed control plane, the API server's version decides`(server: String?, isPlanned: Bool) {
        let plan = plan("", "1.35.0") { $0.serverVersion = server.flatMap(Version.init) }
        #expect(plan.nodes.isEmpty != isPlanned)
        #expect(plan.nodes(.versionSkew).isEmpty == isPlanned)
    }

    @Test func `a blocked control-plane node blocks only the workers, and only in an upgrade`() {
        let plan = plan("1.35.0 1.35.0 1.35.0", "1.35.0") { $0.addPod("debug", on: "cp-2") }
        plan.check(["cp-1", "cp-3"], ["bare-pod cp-2", "control-plane-first w-1"])
        #expect(self.plan("1.35.0", "1.35.0", to: nil) { $0.addPod("debug", on: "cp-1") }.nodes == ["w-1"])
    }

    @Test func `a control-plane node whose pods fit nowhere also blocks the workers`() {
        let plan = plan("1.35.0", "1.35.0 1.35.0") {
            $0.addWorkload("api", on: ["cp-1"], cpu: 3000)
            $0.addWorkload("web", on: ["w-1", "w-2"], cpu: 3000)
        }
        plan.check([], ["no-room cp-1", "control-plane-first w-1", "control-plane-first w-2"])
    }

    @Test func `a member that is down blocks the others for quorum, and a single member is a warning`() {
        let plan = plan("1.35.0 1.35.0 1.35.0", "", to: nil) { $0[node: "cp-3"].ready = false }
        plan.check([], ["control-plane-quorum cp-1: only 1 of 3", "control-plane-quorum cp-2"])
        self.plan("1.35.0", "", to: nil).check(["cp-1"], ["control-plane-quorum cp-1: warning"])
    }
}
