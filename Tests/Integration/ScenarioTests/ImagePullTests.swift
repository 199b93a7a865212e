import ClusterModel
import PlanModel
import Simulation
import Testing
import Verifier

/// Another pod's failure to pull an image is evidence that the successor of a pod would fail too.
struct ImagePullTests {
    @Test(arguments: PlanCases.of(LostImageCases.cases))
    func `the last healthy pod leaves only if its successor can get its image`(_ example: PlanCase) throws {
        try example.check()
    }
}

private enum LostImageCases {
    static let image = "hub.example/db:1"
    static let spec = SpecBuilder.main(["image": "hub.example/db:1", "imagePullPolicy": "IfNotPresent"])
    static let hasImage: FakeAPIJSONValue = ["images": [["names": ["hub.example/db:1"]]]]
    static let lacksImage: FakeAPIJSONValue = ["images": [["names": ["hub.example/other:1"]]]]

    /// The only pod of `db` runs on w-1, and only that node has its image.
    static let healthy = TestCluster().nodes(["w-1"], status: hasImage).nodes(["w-2"], status: lacksImage)
        .pod("shop/db-1", on: "w-1", spec: spec)

    static func failing(on node: String = "w-2", in cluster: TestCluster = healthy) -> TestCluster {
        let statuses: FakeAPIJSONValue = [["name": "main", "state": ["waiting": ["reason": "ImagePullBackOff"]]]]
        return cluster.pod("shop/dump-1", on: node, of: "Job", ready: false, spec: spec)
            .with("dump-1", "status", ["phase": "Pending", "containerStatuses": statuses])
    }

    @PlanCases static var cases: [PlanCase] {
        let refusal = PlanViolation.move(PodID(namespace: "shop", name: "db-1"), .imageUnavailable(image), wave: 1)
        PlanCase("the node is blocked, and the verifier refuses its drain")
            .given(failing()).only("w-1").obstacle(on: "w-1").of(.imageUnavailable).waivable(as: "shop/db")
            .forced(["w-1"], ["shop/db-1": "w-2"]).isRefused(for: refusal)
        PlanCase("with a waiver the pod is down with its node")
            .given(failing()).only("w-1").waiving(.imageUnavailable, ["shop/db"]).takes(["w-1"])
            .warns(.imageUnavailable).saying("…will stay on w-1…").unwaived().isRefused(for: refusal)
        PlanCase("no waiver helps if the node does not return")
            .given(failing()).removing("w-1").waiving(.imageUnavailable, ["shop/db"]).obstacle(on: "w-1")
            .of(.imageUnavailable).waivable(as: nil)
        PlanCase("a pull decides if another node has the image")
            .given(failing().nodes(["w-3"], status: hasImage)).only("w-1").takes(["w-1"]).warns(.imageUnavailable)
            .advising("…preload the image on the nodes that the pod may move to (w-2). The run tests the pull…")
        PlanCase("a workload with a healthy pod on another node gets only a warning")
            .given(failing().nodes(["w-3"], status: lacksImage).pod("shop/db-2", on: "w-3", spec: spec)).only("w-1")
            .takes(["w-1"]).warns(.imageUnavailable)
        let shared = failing().nodes(["w-3"], status: hasImage).nodes((4...9).map { "w-\($0)" }, status: lacksImage)
            .pod("shop/cache-1", on: "w-3", spec: spec)
        PlanCase("for an image that workloads share, the fix names the first nodes that lack it")
            .given(shared).only("w-1").takes(["w-1"]).warns(.imageUnavailable)
            .advising("…preload the image on the nodes that the pod may move to (w-2, w-4, w-5, w-6, w-7, …)…")
        let withSecret = healthy.with("db-1", "spec.imagePullSecrets", [["name": "login"]])
        let onArm = healthy.nodes(["arm-1"], labels: ["kubernetes.io/arch": "arm64"], status: lacksImage)
        PlanCase("a failure without the pull secret, or on another architecture, is no evidence")
            .given(healthy, failing(in: withSecret), failing(on: "arm-1", in: onArm)).only("w-1").takes(["w-1"])
            .never(.imageUnavailable)
        PlanCase("a pod that can run only on its own node has its image there")
            .given(failing().with("db-1", "spec", adding: SpecBuilder.pinned(to: "w-1"))).only("w-1").takes(["w-1"])
            .never(.imageUnavailable)
        PlanCase("a Job's pod that never started loses no work").given(failing()).only("w-2").never(.jobRunning)
    }
}
