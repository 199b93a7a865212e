import PlanModel
import Simulation
import Testing

/// Tests devices that pods get through ResourceClaims, or through an extended resource that a DRA driver provides.
struct DeviceTests {
    @Test(arguments: cases)
    func `a pod moves only to a node that has its devices`(_ example: PlanCase) throws { try example.check() }

    /// `gpu-1` and `gpu-2` have devices of the given models, and `cpu-1` has none. `ai/infer-1` on `gpu-1` claims one
    /// device.
    static func inference(
        _ first: [String] = ["A"],
        beside second: [String] = ["A"],
        selector: String = #"device.driver == "gpu.example""#,
        request: FakeAPIJSONValue = [:],
        version: String = "v1"
    ) -> TestCluster {
        let selectors: FakeAPIJSONValue = [["cel": ["expression": .string(selector)]]]
        return TestCluster().nodes(["gpu-1", "gpu-2", "cpu-1"]).slice(first, of: "gpu-1", version)
            .slice(second, of: "gpu-2", version)
            .object("DeviceClass", "gpu", api: "resource.k8s.io/\(version)", ["spec": ["selectors": selectors]])
            .podWithClaim("infer-1", on: "gpu-1", request, version)
    }

    /// A selector, the device models on `gpu-2`, and whether one of them fits.
    static let models: [(selector: String, models: [String], fits: Bool)] = [
        (#"device.attributes["gpu.example"].model == "A""#, ["A", "B"], true),
        (#"device.attributes["gpu.example"].model == "A""#, ["B", "B"], false),
        (#"device.attributes["gpu.example"].exists(name, name != "x")"#, ["A", "A"], false),
        (#"device.driver == "gpu.example""#, ["B"], true), (#"device.driver == "other.example""#, ["A"], false),
    ]

    static let memory = #"device.capacity["gpu.example"].memory.compareTo"#

    /// A selector, the memory of the device on `gpu-2`, and whether it fits. The device in use has 80 GiB.
    static let sizes: [(selector: String, size: FakeAPIJSONValue, fits: Bool)] = [
        (#"\#(memory)(quantity("40Gi")) >= 0"#, "48Gi", true),
        ("device.capacity['gpu.example'].memory.compareTo(quantity('40Gi')) >= 0", "24Gi", false),
        (#"device.driver == "gpu.example" && \#(memory)(quantity("40Gi")) > 0"#, "48Gi", true),
        (#"!(\#(memory)(quantity("90Gi")) >= 0)"#, "48Gi", false),
        (#"device.driver == "x" || \#(memory)(quantity("1Gi")) > 0"#, "48Gi", false),
    ]

    @PlanCases static var cases: [PlanCase] {
        for version in ["v1", "v1beta2", "v1beta1"] {
            PlanCase("a pod moves where a device like its own is free: \(version)")
                .given(inference(version: version)).findsDevice(true)
                .redirected(to: "cpu-1")
                .isRefused(
                    onlySaying:
                        "wave 1: node cpu-1 has 0 gpu free, but the pods that would move to it request 1"
                )
                .given(inference(version: version).podWithClaim("infer-2", on: "gpu-2", [:], version)).findsDevice(
                    false
                )
                .reports(.noCapacity).saying("…1 gpu…")
        }
        for (selector, models, fits) in models {
            PlanCase("expressions are not evaluated, devices are held against the one in use: \(selector), \(models)")
                .given(inference(beside: models, selector: selector)).findsDevice(fits)
        }
        for (selector, size, fits) in sizes {
            let situation = inference(selector: selector).each(zip(["slice-gpu-1", "slice-gpu-2"], ["80Gi", size])) {
                $0.with($1.0, "spec.devices", [["name": "gpu-0", "capacity": ["memory": ["value": $1.1]]]])
            }
            PlanCase("a device will do that has as much as the selector asks for: \(selector)").given(situation)
                .findsDevice(fits)
        }
        let uncounted: [FakeAPIJSONValue] = [
            ["allocationMode": "All"], ["adminAccess": true], ["capacity": ["requests": ["memory": "1Gi"]]],
        ]
        for request in uncounted {
            PlanCase("what cannot be counted is not proven, and somebody may answer for it: \(request.text)")
                .given(inference(request: request)).only("gpu-1").obstacles([.uncountedDevices])
                .given(inference(request: request)).only("gpu-1").waiving(.uncountedDevices, ["ai/infer-1"])
                .holds { $0.moves.count { $0.to != $0.from } == 1 }
        }
        PlanCase("a claim that the snapshot lacks is not proven")
            .given(inference().without("ResourceClaim")).only("gpu-1").obstacles([.uncountedDevices])
        let sharing = inference(["A", "A"], beside: ["A", "A"]).podWithClaim("infer-2", on: "gpu-1", device: 1)
            .with("infer-2", "status.resourceClaimStatuses", [["name": "gpu", "resourceClaimName": "infer-1-gpu"]])
        PlanCase("two pods with one claim are not proven")
            .given(sharing).only("gpu-1").obstacle().saying("…ResourceClaim … is shared with other pods…")
        let classes = inference().object("DeviceClass", "any", api: "resource.k8s.io/v1")
        PlanCase("claims of different classes share the devices that both accept")
            .given(classes.podWithClaim("other", on: "gpu-2", ["deviceClassName": "any"])).findsDevice(false)

        let old = SpecBuilder.main(["resources": ["limits": ["example.com/gpu": "1"]]])
        let served = inference().with("gpu", "spec.extendedResourceName", "example.com/gpu")
            .without("infer-1").without("infer-1-gpu").pod("ai/old", on: "gpu-1", spec: old)
        PlanCase("an extended resource that a driver serves is found where its devices are free")
            .given(served).findsDevice(true).given(served.podWithClaim("other", on: "gpu-2")).findsDevice(false)
        let plugins = TestCluster().nodes(["gpu-1", "gpu-2"], status: SpecBuilder.offering("example.com/gpu"))
        PlanCase("a node whose own plugin offers the resource needs no driver")
            .given(plugins.pod("ai/old", on: "gpu-1", spec: old)).findsDevice(true)
    }
}

extension PlanCase {
    /// If true, expects that the pod on `gpu-1` moves to `gpu-2`. If false, the pod stays or waits for its node.
    fileprivate func findsDevice(_ isSo: Bool) -> PlanCase {
        isSo ? only("gpu-1").moves(to: ["gpu-2"]) : only("gpu-1").holds { $0.moves.allSatisfy { $0.to == $0.from } }
    }
}

/// Builds DRA objects. Requests and devices have a different format in `v1beta1`.
extension TestCluster {
    fileprivate func slice(_ models: [String], of node: String, _ version: String) -> TestCluster {
        let devices = models.enumerated().map { index, model -> FakeAPIJSONValue in
            let details: FakeAPIJSONValue = [
                "attributes": ["model": ["string": "\(model)"], "uuid": ["string": "\(node)\(index)"]]
            ]
            let device: FakeAPIJSONValue = version == "v1beta1" ? ["basic": details] : details
            return device.and(["name": "gpu-\(index)"])
        }
        let pool: FakeAPIJSONValue = ["name": .string(node), "generation": 1]
        let spec: FakeAPIJSONValue = [
            "driver": "gpu.example", "nodeName": .string(node), "pool": pool, "devices": .array(devices),
        ]
        return object("ResourceSlice", "slice-\(node)", api: "resource.k8s.io/\(version)", ["spec": spec])
    }

    /// Adds a pod and its ResourceClaim, which is allocated a device of the node.
    fileprivate func podWithClaim(
        _ name: String,
        on node: String,
        device: Int = 0,
        _ request: FakeAPIJSONValue = [:],
        _ version: String = "v1"
    ) -> TestCluster {
        let details = FakeAPIJSONValue(["deviceClassName": "gpu"]).and(request)
        let full: FakeAPIJSONValue = version == "v1beta1" ? details : ["exactly": details]
        let result: FakeAPIJSONValue = [
            "request": "one", "driver": "gpu.example", "pool": "\(node)", "device": "gpu-\(device)",
        ]
        return object("ResourceClaim", "ai/\(name)-gpu", api: "resource.k8s.io/\(version)")
            .with("\(name)-gpu", "spec.devices.requests", [full.and(["name": "one"])])
            .with("\(name)-gpu", "status.allocation.devices.results", [result])
            .pod("ai/\(name)", on: node, of: "ReplicaSet/infer")
            .with(name, "spec.resourceClaims", [["name": "gpu", "resourceClaimTemplateName": "gpu"]])
            .with(name, "status.resourceClaimStatuses", [["name": "gpu", "resourceClaimName": "\(name)-gpu"]])
    }
}
