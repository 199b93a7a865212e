import ClusterModel
import PlanModel
import Planning
import Testing

/// Obstacles that have one cause on several nodes.
struct SharedObstacleTests {
    @Test(arguments: cases)
    func `one cause needs one waiver`(_ example: PlanCase) throws { try example.check() }

    private static let servers = ["cp-1", "cp-2", "cp-3"]
    private static let fact = "members-older-than-3.5.26"

    private static func cluster(at version: String, etcd: String = "3.5.21-0", flags: [String] = []) -> TestCluster {
        TestCluster().nodes(servers, labels: TestLabels.controlPlane, version: "v\(version)")
            .nodes(["w-1"], version: "v\(version)")
            .each(servers) { $0.program("etcd", etcd, on: $1).program("kube-apiserver", "v\(version)", flags, on: $1) }
    }

    @PlanCases static var cases: [PlanCase] {
        for present in ["1.33.4", "1.32.3"] {
            PlanCase("old members of etcd are one obstacle, and one waiver frees all nodes: from \(present)")
                .given(cluster(at: present)).upgrade(to: "1.34.3").takes([])
                .finds(times: 1) { $0.severity == .obstacle && $0.rule != .controlPlaneFirst }
                .saying("cp-1, cp-2, cp-3 run etcd…").waivable(as: fact).advising("…: sudo pkill …; sudo sed -i …")
                .given(cluster(at: present)).upgrade(to: "1.34.3").waiving(.versionNote, [fact])
                .holds { $0.obstacles.isEmpty && Set($0.nodes).count == 4 }.never(.expiredWaiver)
        }
        PlanCase("no member goes ahead while another one is too old")
            .given(cluster(at: "1.33.4")).upgrade(to: "1.34.3").waiving(.versionNote, ["cp-1"]).takes([])
            .obstacle(on: "cp-2", saying: "cp-2, cp-3 run etcd…").waivable(as: fact)
            .given(cluster(at: "1.33.4")).upgrade(to: "1.34.3").waiving(.versionNote, servers).takes(count: 4)
        PlanCase("etcd that the plan upgrades on its way is no obstacle to a later minor")
            .given(cluster(at: "1.33.4", etcd: "3.5.26-0")).upgrade(to: "1.37.1").obstacles([])
        let trial = EmulatedVersionUpgradePhase(
            .trial,
            from: Version(major: 1, minor: 33, patch: 4),
            to: Version(major: 1, minor: 34, patch: 3)
        )
        PlanCase("a trial leaves etcd alone, and warns of what finishing it needs")
            .given(cluster(at: "1.33.4")).only("cp-1", "cp-2", "cp-3").requesting { $0.campaign.trialPhase = trial }
            .takes(count: 3).warns(.versionNote, times: 1).saying(
                "…`run --finish-upgrade` will require a fix…\(fact)"
            )
            .given(cluster(at: "1.33.4")).only("cp-1", "cp-2", "cp-3").requesting { $0.campaign.trialPhase = trial }
            .waiving(.versionNote, [fact]).takes(count: 3).never(.expiredWaiver)
        let gate = "UserNamespacesPodSecurityStandards"
        let gated = cluster(at: "1.34.3", etcd: "3.6.5-0", flags: ["--feature-gates=\(gate)=true"])
        PlanCase("the waiver for a feature gate on all API servers names the gate")
            .given(gated).upgrade(to: "1.35.1").reports(.versionNote, times: 3).waivable(as: gate)
            .given(gated).upgrade(to: "1.35.1").waiving(.versionNote, [gate]).takes(count: 4)
    }

    /// The text of a playbook, and whether the upgrade can be planned with that playbook.
    @Test(
        arguments: [(nil, true), ("sed -i /emulated-version/d", true), ("kubeadm upgrade", false)] as [(String?, Bool)]
    )
    func `a flag that a rollback has left needs a playbook that removes it`(text: String?, isPlanned: Bool) throws {
        let situation = Self.cluster(at: "1.33.4", etcd: "3.5.26-0", flags: ["--emulated-version=1.33"])
        let plan = Planner(
            cluster: try situation.cluster(),
            policy: MaintenancePolicy(),
            request: PlanRequest(purpose: .upgrade(to: Version(major: 1, minor: 34, patch: 3))),
            playbook: text.map { PlaybookStoredInPlan(file: "upgrade.yaml", text: $0) },
            createdAt: situation.now
        ).plan()
        #expect(plan.nodes.count == (isPlanned ? 4 : 0))
        let isTold = plan.findings.contains { $0.message.contains("--emulated-version=1.33 (cp-1, cp-2, cp-3)") }
        #expect(isTold == (text == nil || !isPlanned))
    }
}
