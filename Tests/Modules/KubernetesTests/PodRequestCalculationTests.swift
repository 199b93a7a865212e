import ClusterModel
import Testing

/// Tests the scheduler's calculation of pod requests. See "Pod QoS and scheduling with init containers" in the
/// Kubernetes documentation.
struct PodRequestCalculationTests {
    /// Returns containers with these CPU requests. A `+` marks a sidecar.
    private static func list(_ amounts: [String], _ key: String) -> String {
        let items = amounts.map { amount in
            let policy = amount.hasPrefix("+") ? #""restartPolicy":"Always","# : ""
            return #"{\#(policy)"resources":{"requests":{"cpu":"\#(amount.trimmingPrefix("+"))"}}}"#
        }
        return #""\#(key)":[\#(items.joined(separator: ","))]"#
    }

    private func requests(_ spec: String, status: String = "") throws -> ResourceAmounts {
        try readPod(#"{"metadata":{},"spec":{\#(spec)},"status":{\#(status)}}"#).requests
    }

    private static let sums: [([String], [String], Int64)] = [
        (["100m", "200m"], [], 300), (["100m"], ["500m", "300m"], 500), (["400m"], ["100m", "300m"], 400),
        (["100m"], ["+50m"], 150), (["100m"], ["+50m", "+70m"], 220),
        // A sidecar runs together with the init containers after it, but not with those before it.
        (["100m"], ["+50m", "500m"], 550), (["100m"], ["500m", "+50m"], 500),
        (["100m"], ["+50m", "200m", "+900m", "10m"], 1050),
    ]

    @Test(arguments: sums)
    func `a pod requests the sum of its containers, or its largest init container`(
        main: [String],
        initial: [String],
        cpu: Int64
    ) throws {
        let spec = Self.list(main, "containers") + "," + Self.list(initial, "initContainers")
        #expect(try requests(spec) == ResourceAmounts(cpu: cpu, pods: 1))
    }

    private static let small = list(["300m"], "containers")
    private static func one(_ resources: String) -> String { #""containers":[{"resources":{\#(resources)}}]"# }
    private static let specs: [(String, Int64, Int64)] = [
        (#""containers":[{"name":"a"},{"resources":{}}]"#, 0, 0),
        // The runtime overhead is added. Pod-level requests replace those of the containers.
        (small + #","overhead":{"cpu":"250m","memory":"120Mi"}"#, 550, 120 << 20),
        (small + #","resources":{"requests":{"cpu":"2"}},"overhead":{"cpu":"1m"}"#, 2001, 0),
        // A pod-level limit becomes the request if the containers request nothing (`defaultPodRequests`).
        (#""resources":{"limits":{"cpu":"2"}},"# + small, 300, 0),
        (#""resources":{"limits":{"memory":"64"}},"# + small, 300, 64),
        (#""resources":{"limits":{"cpu":"2","memory":"64"},"requests":{"cpu":"1"}},"# + small, 1000, 64),
        // A missing request defaults to the limit, but a request of zero stays zero.
        (one(#""limits":{"cpu":"2"},"requests":{"cpu":"0"}"#), 0, 0),
        (one(#""limits":{"cpu":"2"},"requests":{"memory":"1"}"#), 2000, 1),
    ]

    @Test(arguments: specs)
    func `a pod takes one pod slot and the resources that its spec states`(
        spec: String,
        cpu: Int64,
        memory: Int64
    ) throws {
        #expect(try requests(spec) == ResourceAmounts(cpu: cpu, memory: memory, pods: 1))
    }

    @Test func `extended resources may be stated as limits alone`() throws {
        let spec = Self.one(#""limits":{"nvidia.com/gpu":"2","cpu":"4"},"requests":{"cpu":"1"}"#)
        #expect(try requests(spec) == ResourceAmounts(cpu: 1000, pods: 1, extended: ["nvidia.com/gpu": 2]))
    }

    // MARK: Resizing in place: `determineContainerReqs` and `podRequests` of `k8s.io/component-helpers/resource`

    private static func pending(_ reason: String?) -> String {
        #""conditions":[\#(reason.map { #"{"type":"PodResizePending","status":"True","reason":"\#($0)"}"# } ?? "")]"#
    }

    private static let shrunk = #""name":"a","allocatedResources":{"cpu":"1"},"resources":{"requests":{"cpu":"1"}}"#
    private static let resizes: [(String, String?, Int64)] = [
        (#""name":"a""#, nil, 2000), (#""name":"a","resources":{"requests":{"cpu":"1"}}"#, nil, 2000),
        (#""name":"a","resources":{"requests":{"cpu":"3"}}"#, nil, 3000),
        (#""name":"a","allocatedResources":{"cpu":"4"},"resources":{"requests":{"cpu":"3"}}"#, nil, 4000),
        (#""name":"b","resources":{"requests":{"cpu":"1"}}"#, nil, 3000),
        (#""name":"c","resources":{"requests":{"cpu":"9"}}"#, nil, 2000),
        (shrunk, "Infeasible", 1000), (shrunk, "Deferred", 2000),
    ]

    @Test(arguments: resizes)
    func `the larger of desired and allocated requests counts, unless the resize is infeasible`(
        has: String,
        why: String?,
        cpu: Int64
    ) throws {
        let spec = #""containers":[{"name":"a","resources":{"requests":{"cpu":"2"}}},{"name":"b"}]"#
        #expect(try requests(spec, status: #"\#(Self.pending(why)),"containerStatuses":[{\#(has)}]"#).cpu == cpu)
    }

    /// Pod-level resizing is enabled by default since Kubernetes 1.36.
    @Test func `during a pod-level resize the larger amount counts, unless the resize is infeasible`() throws {
        let spec = #""resources":{"requests":{"cpu":"1"}},"# + Self.small
        let (more, less) = (#""allocatedResources":{"cpu":"2"}"#, #""allocatedResources":{"cpu":"500m"}"#)
        #expect(try requests(spec, status: #""resources":{"requests":{"cpu":"3"}},"# + more).cpu == 3000)
        #expect(try requests(spec, status: less).cpu == 1000)
        #expect(try requests(spec, status: less + "," + Self.pending("Infeasible")).cpu == 500)
    }
}
