import ClusterModel
import Testing

@testable import Kubernetes

/// Kinds that a cluster may or may not have.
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
    private var all: Devices { Devices(offers: ["n1": ["gpu": 2]], claims: [id: ["gpu": 1]]) }

    @Test func `devices are read in the newest version that the server has`() async throws {
        let path = "GET /apis/resource.k8s.io/v1beta1"
        let versions = #"[{"groupVersion":"resource.k8s.io/v1alpha3"},{"groupVersion":"resource.k8s.io/v1beta1"}]"#
        let script: Script = [
            "GET /apis/resource.k8s.io": [.json(#"{"versions":\#(versions)}"#)],
            "GET /api/v1/pods": [.list("Pod", [pod])],
            "\(path)/resourceclaims": [.list("ResourceClaim", [claim])],
            "\(path)/resourceslices": [.list("ResourceSlice", [slice])],
            "\(path)/deviceclasses": [.list("DeviceClass", [gpu])],
            "\(path)/resourceclaimtemplates": [.list("ResourceClaimTemplate")],
        ]
        #expect(try await StubAPI.call(script) { try await $0.snapshot() }.value.devices == all)
    }

    @Test func `what a pod claims is told once its claim is known`() throws {
        let tracer = Tracer(ObjectCollector())
        let unknown = Devices(uncounted: [id: "its ResourceClaim a/one is not known"], areKnown: false)
        #expect(try tracer.sees("Pod", pod).last == .devices(unknown))
        try tracer.sees("DeviceClass", gpu)
        let claimed = Devices(claims: [id: ["gpu": 1]], areKnown: false)
        #expect(try tracer.sees("ResourceClaim", claim) == [.devices(claimed)])
        #expect(try tracer.sees("ResourceSlice", slice) == [.devices(all)])
        #expect(try tracer.sees("Pod", pod, gone: true).last == .devices(Devices()))
    }
}
