import ClusterModel
import PlanModel
import Simulation
import Testing
import Verifier

/// The scheduler does not know on which nodes an image can run. It may put a pod without constraints on any node.
struct ImageTests {
    @Test(arguments: PlanCases.of(ArchitectureCases.cases, OperatingSystemCases.cases, NeverPulledImageCases.cases))
    func `a pod moves only to a node on which its image can start`(_ example: PlanCase) throws { try example.check() }

    @Test(arguments: ["kubernetes.io/os", "beta.kubernetes.io/os", "node.platform.os", "attribute:ecs.os-type"])
    func `the operating system label of every orchestrator is recognized`(label: String) {
        #expect(Node(name: "a", labels: [label: "windows"], allocatable: .zero).isWindows)
        #expect(!Node(name: "b", labels: [label: "linux"], allocatable: .zero).isWindows)
    }
}

/// An image may be built for only one architecture. Only its registry has this information.
private enum ArchitectureCases {
    @PlanCases static var cases: [PlanCase] {
        let key = "kubernetes.io/arch"
        let mixed = TestCluster().nodes(["amd-1"]).nodes(["arm-1", "arm-2"], labels: [key: "arm64"])
            .pod("shop/web-1", on: "amd-1")
        PlanCase("a workload that can only go to another architecture is named")
            .given(mixed).waves(count: 3).reports(.wrongNode, times: 1).saying("…amd64…")
        let either = SpecBuilder.nodeAffinity([
            "matchExpressions": [SpecBuilder.requirement(key, in: ["amd64", "arm64"])]
        ])
        PlanCase("nobody is warned where a pod can stay with its own, or where both are known to do")
            .given(
                mixed.nodes(["amd-2"]),
                mixed.pod("shop/web-2", on: "arm-1"),
                mixed.with("web-1", "spec", adding: either)
            )
            .never(.wrongNode)
    }
}

private enum OperatingSystemCases {
    /// A single-pod workload on a Linux node, and a Windows node.
    static let linux = TestCluster().nodes(["lin-1"]).nodes(
        ["win-1"],
        labels: [TestLabels.system: "windows"],
        cpu: "16"
    )
    .pod("shop/web", on: "lin-1")

    /// A single-pod workload on a Windows Server 2019 node, and a Windows Server 2022 node.
    static func windows(_ own: String = "10.0.17763", beside other: String = "10.0.20348") -> TestCluster {
        TestCluster().nodes(["win-1"], labels: labels(own)).nodes(["win-2"], labels: labels(other))
            .pod("shop/iis", on: "win-1", spec: selecting("windows"))
    }

    static func labels(_ build: String) -> [String: String] {
        [TestLabels.system: "windows", Node.windowsBuildLabel: build]
    }
    static func selecting(_ system: FakeAPIJSONValue) -> FakeAPIJSONValue {
        ["nodeSelector": [TestLabels.system: system]]
    }

    @PlanCases static var cases: [PlanCase] {
        let (stating, choosing) = (
            linux.with("web", "spec.os.name", "linux"), linux.with("web", "spec", adding: selecting("linux"))
        )
        PlanCase("a pod goes to nodes with the system on which it runs")
            .given(linux, stating).removing("lin-1").obstacle().of(.pinnedPod).saying("…linux…")
            .given(linux.nodes(["lin-2"], cpu: "1"), stating.nodes(["lin-2"], cpu: "1")).removing("lin-1")
            .moves(to: ["lin-2"]).redirected(to: "win-1").isRefused()
        let tainted = linux.with("win-1", "spec.taints", [["key": "os", "value": "windows", "effect": "NoSchedule"]])
        PlanCase("a pod that may start on a wrong node does not wait for its own")
            .given(linux).only("lin-1").obstacle().saying("…cannot be rescheduled onto lin-1…")
            .advising("…kubernetes.io/os=linux…")
            .given(choosing, tainted).only("lin-1").moves(to: ["lin-1"]).never(.wrongNode)
        PlanCase("a plan warns once of a workload whose pods may start on a wrong node")
            .given(linux.nodes(["lin-2"]).pod("shop/web-2", on: "lin-2")).waves(count: 2)
            .reports(.wrongNode, times: 1).saying("…win-1…")
        // Control-plane nodes are drained before all other nodes.
        PlanCase("that warning names the pod that leaves first")
            .given(linux.nodes(["lin-2"], labels: TestLabels.controlPlane).pod("shop/web-2", on: "lin-2"))
            .waves([["lin-2"], ["lin-1"]]).reports(.wrongNode).each { $0.pod?.name == "web-2" }
        PlanCase("a node with Windows is left out of maintenance, and the plan says so")
            .given(choosing.nodes(["lin-2"])).takes(inAnyOrder: ["lin-1", "lin-2"]).reports(.windowsNode, times: 1)
            .on("win-1").forced(["win-1"]).isRefused(for: .node("win-1", .notChosen, wave: 1))
        PlanCase("who chooses only nodes with Windows is told that none can take part")
            .given(linux).only("win-1").waves([]).reports(.windowsNode).reports(.nothingToDo).saying("…Windows…")
        PlanCase("a node with Windows can still be drained for good").given(linux).removing("win-1").takes(["win-1"])

        // The last part of a build number is the patch level.
        PlanCase("a pod with Windows goes to nodes with the same build of it")
            .given(windows()).removing("win-1").obstacle().of(.pinnedPod).saying("…the Windows build 10.0.17763…")
            .given(windows().nodes(["win-3"], labels: labels("10.0.17763.4946"), cpu: "1")).removing("win-1")
            .moves(to: ["win-3"]).reports(.wrongNode).advising("…\(Node.windowsBuildLabel)=10.0.17763…")
            .redirected(to: "win-2").isRefused()
        let another = "add another node with the Windows build 10.0.17763"
        PlanCase("if no other node runs the build of Windows, the fix names the build")
            .given(windows().nodes(["lin-1"])).removing("win-1").obstacle().advising(another)
        // Two pods on the node share a PDB that lets only one of them wait for the node.
        let pair = windows().pod("shop/iis-2", on: "win-1", spec: selecting("windows"))
        PlanCase("a selector is no advice for pods that could not wait for their node with it either")
            .given(pair.budget("shop/iis", ["maxUnavailable": 1])).removing("win-1")
            .requesting { $0.campaign.awaitsUncordon = true }
            .blocks(["win-1", "win-1"]).saying("…cannot be rescheduled onto win-1…").advising(another)
        let builds: [(own: String, other: String, runs: Bool)] = [
            ("10.0.20348", "10.0.26100", true), ("10.0.26100", "10.0.20348", false),
            ("10.0.17763", "10.0.26100", false), ("10.0.20348", "10.0.17763", false),
        ]
        let iis = PodID(namespace: "shop", name: "iis")
        for (own, other, runs) in builds {
            PlanCase("containers of Windows Server 2022 and later also run on newer hosts: \(own) on \(other)")
                .given(windows(own, beside: other)).removing("win-1").moves(to: runs ? ["win-2"] : [])
                .forced(["win-1"], ["shop/iis": "win-2"])
                .isRefused(
                    !runs,
                    for: .target(
                        iis,
                        to: "win-2",
                        .unmetImageRequirements(ContainerImageRequirements(windowsBuild: own)),
                        wave: 1
                    )
                )
        }
        PlanCase("a pod that selects a build of Windows goes there")
            .given(windows().with("iis", "spec.nodeSelector", [Node.windowsBuildLabel: "10.0.20348"]))
            .removing("win-1").moves(to: ["win-2"])
    }
}

/// `imagePullPolicy: Never`: only a node that has the image can start the pod.
private enum NeverPulledImageCases {
    /// A pod on `w-1`, which has its image, and a second node with the images in `other`.
    static func camera(
        policy: FakeAPIJSONValue = "Never",
        listed: String = "cam:1",
        other: [String] = []
    ) -> TestCluster {
        TestCluster().nodes(["w-1"], status: images([listed])).nodes(["w-2"], status: images(other))
            .pod("shop/cam", on: "w-1", spec: SpecBuilder.main(["image": "cam:1", "imagePullPolicy": policy]))
    }

    static func images(_ names: [String]) -> FakeAPIJSONValue {
        ["images": .array(names.map { ["names": [.string($0)], "sizeBytes": 5] })]
    }

    @PlanCases static var cases: [PlanCase] {
        let full = "docker.io/library/cam:1"
        PlanCase("a pod goes where its image is")
            .given(camera(listed: full)).removing("w-1").obstacle().of(.pinnedPod).saying("…the image cam:1…")
            .given(camera(listed: full).nodes(["w-3"], status: images([full]))).removing("w-1").moves(to: ["w-3"])
            .reports(.wrongNode).saying("…w-2…").redirected(to: "w-2").isRefused()
        PlanCase("a pod does not wait for its node while the scheduler may put it where its image is not")
            .given(camera()).only("w-1").obstacle().saying("…cannot be rescheduled onto w-1…")
            .advising("…load the image cam:1 on w-2…")
        let many = (1...50).map { "other:\($0)" }
        PlanCase("an image counts as there where it can be pulled, or where nobody can tell")
            .given(camera(policy: "IfNotPresent"), camera(other: many), camera(listed: "sha256:5", other: ["x:1"]))
            .removing("w-1").moves(to: ["w-2"]).never(.wrongNode)
    }
}
