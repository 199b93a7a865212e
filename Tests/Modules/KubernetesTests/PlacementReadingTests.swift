import ClusterModel
import Testing

/// Tests decoding the pod fields that decide which pods can share a node or a zone.
struct PlacementReadingTests {
    private func pod(_ spec: String, labels: String = "{}", status: String = "{}") throws -> Pod {
        try readPod(
            #"{"metadata":{"namespace":"a","name":"p","labels":\#(labels)},"spec":{\#(spec)},"status":\#(status)}"#
        )
    }

    private func terms(_ kind: String, _ terms: String) throws -> Pod {
        try pod(
            """
            "affinity":{"\(kind)":{"preferredDuringSchedulingIgnoredDuringExecution":[{"weight":1,"podAffinityTerm":{}}],
            "requiredDuringSchedulingIgnoredDuringExecution":[\(terms)]}}
            """
        )
    }

    private static let web = LabelSelector(matchLabels: ["app": "web"])
    private static let ofWeb = #""labelSelector":{"matchLabels":{"app":"web"}}"#

    private static func term(
        _ pods: LabelSelector?,
        _ namespaces: [String],
        or: LabelSelector? = nil
    ) -> PodAffinityTerm {
        PodAffinityTerm(selector: pods, namespaces: namespaces, namespaceSelector: or, topologyKey: "zone")
    }

    @Test(arguments: [
        (ofWeb, term(web, ["a"])), (ofWeb + #","namespaces":["b","c"]"#, term(web, ["b", "c"])),
        (ofWeb + #","namespaceSelector":{}"#, term(web, [], or: LabelSelector())),
        (ofWeb + #","namespaceSelector":null"#, term(web, ["a"])),
        (#""labelSelector":null"#, term(nil, ["a"])), (#""labelSelector":{}"#, term(LabelSelector(), ["a"])),
        (#""namespaces":["b"],"namespaceSelector":{"matchLabels":{"app":"web"}}"#, term(nil, ["b"], or: web)),
    ])
    func `an affinity term without namespaces applies to the pod's own namespace`(
        term: String,
        expected: PodAffinityTerm
    ) throws {
        let json = "{\(term),\"topologyKey\":\"zone\"}"
        #expect(try terms("podAffinity", json).podAffinity == [expected])
        #expect(try terms("podAntiAffinity", json + "," + json).podAntiAffinity == [expected, expected])
        #expect(try terms("podAntiAffinity", json).podAffinity == [])
    }

    private func spread(_ constraint: String) throws -> [TopologySpread] {
        let spec = #""topologySpreadConstraints":[{"topologyKey":"zone",\#(constraint)}]"#
        return try pod(spec, labels: #"{"app":"web","hash":"7"}"#).topologySpread
    }

    @Test func `only DoNotSchedule spread constraints are kept`() throws {
        #expect(try spread(#""whenUnsatisfiable":"ScheduleAnyway","maxSkew":1"#) == [])
        let plain = TopologySpread(maxSkew: 2, topologyKey: "zone", selector: Self.web)
        #expect(try spread(#""whenUnsatisfiable":"DoNotSchedule","maxSkew":2,"# + Self.ofWeb) == [plain])
        var full = plain
        (full.minDomains, full.nodeAffinityPolicy, full.nodeTaintsPolicy) = (3, .ignore, .honor)
        let policies = #""minDomains":3,"nodeAffinityPolicy":"Ignore","nodeTaintsPolicy":"Honor","maxSkew":2,"#
        #expect(try spread(policies + Self.ofWeb) == [full])
    }

    @Test(arguments: [
        (#"["hash"]"#, [LabelSelector.Requirement(key: "hash", operator: .in, values: ["7"])]),
        (#"["nosuch"]"#, []), (#"["app"]"#, []),
    ])
    func `matchLabelKeys add the pod's own values`(keys: String, added: [LabelSelector.Requirement]) throws {
        let found = try spread(#""maxSkew":1,\#(Self.ofWeb),"matchLabelKeys":\#(keys)"#).map(\.selector)
        #expect(found == [LabelSelector(matchLabels: ["app": "web"], matchExpressions: added)])
    }

    @Test func `keys that the API server has merged already are not merged again`() throws {
        let json = """
            "maxSkew":1,"matchLabelKeys":["hash"],
            "labelSelector":{"matchExpressions":[{"key":"hash","operator":"In","values":["7"]}]}
            """
        #expect(try spread(json).first?.selector?.matchExpressions.count == 1)
        #expect(try spread(#""maxSkew":1,"matchLabelKeys":["hash"]"#).first?.selector == nil)
    }

    @Test func `host ports come from regular containers and sidecars, not from init containers`() throws {
        let spec = """
            "containers":[{"ports":[{"containerPort":80},{"containerPort":53,"hostPort":53,"protocol":"UDP"}]}],
            "initContainers":[{"ports":[{"hostPort":7}]},
            {"restartPolicy":"Always","ports":[{"hostPort":9,"hostIP":"10.0.0.1"}]}]
            """
        let ports = [HostPort(port: 53, protocol: "UDP"), HostPort(port: 9, address: "10.0.0.1")]
        #expect(try pod(spec).hostPorts == ports)
        #expect(try pod(spec + ",\"hostNetwork\":true").hostPorts.map(\.port) == [80, 53, 9])
    }

    @Test func `claims are listed, and ephemeral ones are named after the pod and the volume`() throws {
        let spec = """
            "volumes":[{"name":"data","persistentVolumeClaim":{"claimName":"data-0"}},
            {"name":"scratch","ephemeral":{"volumeClaimTemplate":{}}},{"configMap":{},"name":"c"}]
            """
        let read = try pod(spec)
        #expect(read.claims == ["data-0", "p-scratch"])
        #expect(!read.hasEmptyDir)
    }

    @Test(arguments: [
        ("{}", #"{"qosClass":"Guaranteed"}"#, Pod.QualityOfService.guaranteed), ("{}", "{}", .bestEffort),
        (#"{"resources":{"requests":{"cpu":"1"}}}"#, "{}", .burstable),
        (#"{"resources":{"limits":{"cpu":"1","memory":"1Gi"}}}"#, "{}", .guaranteed),
        (#"{"resources":{"limits":{"cpu":"1","memory":"1Gi"},"requests":{"cpu":"500m"}}}"#, "{}", .burstable),
    ])
    func `the QoS class is read from the status, or else computed`(
        container: String,
        status: String,
        quality: Pod.QualityOfService
    ) throws {
        #expect(try pod("\"containers\":[\(container)]", status: status).qualityOfService == quality)
    }
}
