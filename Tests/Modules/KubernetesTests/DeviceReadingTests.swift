import ClusterModel
import Testing

@testable import Kubernetes

/// Tests reading the optional kinds of dynamic resource allocation.
struct DeviceReadingTests {
    private let id = PodID(namespace: "a", name: "infer")
    private let pod = object(
        "infer",
        spec: #""nodeName":"n1","resourceClaims":[{"name":"gpu","resourceClaimName":"one"}]"#
    )
    private let claim = object("one", spec: #""devices":{"requests":[{"name":"r","deviceClassName":"gpu"}]}"#)
    private let gpu = #"{"metadata":{"name":"gpu"}}"#
    private let slice = """
        {"metadata":{"name":"s"},"spec":{"driver":"d","nodeName":"n1","pool":{"name":"n1"},"devices":[\
        {"name":"a","basic":{}},{"name":"b","basic":{}}]}}
        """
    private var all: DRADeviceInventory { DRADeviceInventory(capacity: ["n1": ["gpu": 2]], claims: [id: ["gpu": 1]]) }

    @Test func `devices are read in the newest version that the server has`() async throws {
        let path = "GET /apis/resource.k8s.io/v1beta1"
        let versions = #"[{"groupVersion":"resource.k8s.io/v1alpha3"},{"groupVersion":"resource.k8s.io/v1beta1"}]"#
        let script: StubResponses = [
            "GET /apis/resource.k8s.io": [.json(#"{"versions":\#(versions)}"#)],
            "GET /api/v1/pods": [.list("Pod", [pod])],
            "\(path)/resourceclaims": [.list("ResourceClaim", [claim])],
            "\(path)/resourceslices": [.list("ResourceSlice", [slice])],
            "\(path)/deviceclasses": [.list("DeviceClass", [gpu])],
            "\(path)/resourceclaimtemplates": [.list("ResourceClaimTemplate")],
        ]
        #expect(try await StubAPIServer.call(script) { try await $0.snapshot() }.value.devices == all)
    }

    /// Reads from a server that serves DeviceTaintRules in an older API version than the other kinds.
    private func read(rules: StubResponse, isClaimed: Bool = true) async throws -> Cluster {
        let path = "GET /apis/resource.k8s.io"
        let versions = #"[{"groupVersion":"resource.k8s.io/v1"},{"groupVersion":"resource.k8s.io/v1beta2"}]"#
        let script: StubResponses = [
            path: [.json(#"{"versions":\#(versions)}"#)],
            "\(path)/v1beta2": [.json(#"{"resources":[{"name":"devicetaintrules"}]}"#)],
            "\(path)/v1beta2/devicetaintrules": [rules],
            "GET /api/v1/pods": [.list("Pod", isClaimed ? [pod] : [])],
            "\(path)/v1/resourceclaims": [.list("ResourceClaim", isClaimed ? [claim] : [])],
            "\(path)/v1/resourceslices": [.list("ResourceSlice", [slice])],
            "\(path)/v1/deviceclasses": [.list("DeviceClass", [gpu])],
            "\(path)/v1/resourceclaimtemplates": [.list("ResourceClaimTemplate")],
        ]
        return try await StubAPIServer.call(script) { try await $0.snapshot() }.value
    }

    @Test(arguments: [
        (#"{"driver":"d","pool":"n1","device":"a"}"#, "NoSchedule", 1), ("{}", "NoExecute", 0),
        (#"{"driver":"other"}"#, "NoSchedule", 2), ("{}", "None", 2), ("null", "NoSchedule", 2),
    ])
    func `devices that a rule taints are not available`(selector: String, effect: String, free: Int) async throws {
        let rule = object("repair", spec: #""deviceSelector":\#(selector),"taint":{"key":"k","effect":"\#(effect)"}"#)
        let offers = try await read(rules: .list("DeviceTaintRule", [rule])).devices.capacity
        #expect(offers["n1"]?["gpu"] ?? 0 == Int64(free))
    }

    @Test(arguments: [false, true])
    func `a missing permission to list taint rules is reported only if pods claim devices`(isClaimed: Bool) async throws
    {
        let missed = try await read(rules: .forbidden, isClaimed: isClaimed).missedChecks().map { "\($0.message)" }
        let message = "could not check which devices are free: no permission to list devicetaintrules"
        #expect(missed == (isClaimed ? [message] : []))
    }

    @Test func `a pod's devices are reported once its claim is known`() throws {
        let tracer = WatchEventMapper(KubernetesObjectCollector())
        let unknown = DRADeviceInventory(uncounted: [id: "ResourceClaim a/one was not found"], areKnown: false)
        #expect(try tracer.receive("Pod", pod).last == .devices(unknown))
        try tracer.receive("DeviceClass", gpu)
        let claimed = DRADeviceInventory(claims: [id: ["gpu": 1]], areKnown: false)
        #expect(try tracer.receive("ResourceClaim", claim) == [.devices(claimed)])
        #expect(try tracer.receive("ResourceSlice", slice) == [.devices(all)])
        #expect(try tracer.receive("Pod", pod, gone: true).last == .devices(DRADeviceInventory()))
    }
}
