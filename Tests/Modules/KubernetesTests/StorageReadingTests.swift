import ClusterModel
import Testing

/// Tests reading claims, volumes and StorageClasses together, as the scheduler's volume plugins do.
struct StorageReadingTests {
    private static let base = """
        {"kind":"Node","metadata":{"name":"n1"}}{"kind":"PodList","items":[]}
        {"kind":"StorageClass","apiVersion":"storage.k8s.io/v1","metadata":{"name":"late"},
         "volumeBindingMode":"WaitForFirstConsumer"}
        {"kind":"StorageClass","metadata":{"name":"now","annotations":{"storageclass.kubernetes.io/is-default-class":"true"}},
         "volumeBindingMode":"Immediate"}
        """
    private let folder = ScratchFolder()

    private func read(_ claim: String, _ volume: String? = nil) throws -> Volume? {
        let claim = "{\"kind\":\"PersistentVolumeClaim\",\"metadata\":{\"namespace\":\"a\",\"name\":\"c\"},\(claim)}"
        let volume = volume.map { "{\"kind\":\"PersistentVolume\",\"metadata\":{\"name\":\"v\"\($0)}" } ?? ""
        return try folder.snapshot(Self.base + claim + volume).volumes.values.first
    }

    @Test(arguments: [
        (#""spec":{"storageClassName":"late"},"status":{"phase":"Pending"}"#, Volume.Binding.waitsForPod),
        (#""spec":{"storageClassName":"now"},"status":{"phase":"Pending"}"#, .unbound),
        (#""spec":{"storageClassName":"nosuch"}"#, .unbound), (#""spec":{"storageClassName":""}"#, .unbound),
        (#""spec":{}"#, .unbound),
        (#""spec":{"volumeName":"v","storageClassName":"late"},"status":{"phase":"Pending"}"#, .unbound),
        (#""spec":{"volumeName":"v"},"status":{"phase":"Bound"}"#, .bound(volume: "v")),
        (#""spec":{"volumeName":"v"}"#, .bound(volume: "v")),
        (#""spec":{"volumeName":"v"},"status":{"phase":"Lost"}"#, .unbound),
    ])
    func `a claim is bound, waits for its first consumer, or is unbound`(claim: String, binding: Volume.Binding) throws
    {
        #expect(try read(claim)?.binding == binding)
    }

    @Test func `a claim whose volume is gone counts as unbound`() throws {
        let bound = #""spec":{"volumeName":"other"},"status":{"phase":"Bound"}"#
        #expect(try read(bound, "},\"spec\":{}")?.binding == .unbound)
    }

    private static let deletions: [(String, String, Volume.TerminatingObjectKind?)] = [
        ("PersistentVolumeClaim", "csi", .claim), ("PersistentVolume", "csi", .volume),
        ("PersistentVolume", "nfs", nil), ("PersistentVolume", "local", nil), ("StorageClass", "csi", nil),
    ]

    @Test(arguments: deletions)
    func `a claim or volume that is deleted while in use stays bound`(
        kind: String,
        source: String,
        deletion: Volume.TerminatingObjectKind?
    ) throws {
        func part(_ other: String, _ name: String, _ spec: String) -> String {
            let end = other == kind ? #""deletionTimestamp":"2026-12-21T10:00:00Z""# : #""uid":"u""#
            return object(name, kind: other, end, spec: spec)
        }
        let objects =
            part("PersistentVolumeClaim", "c", #""volumeName":"v""#)
            + part("PersistentVolume", "v", #""\#(source)":{"driver":"disk"}"#)
        let volume = try #require(try folder.snapshot(Self.base + objects).volumes.values.first)
        #expect(volume.binding == .bound(volume: "v") && volume.deletion == deletion)
    }

    @Test func `a volume's node affinity and zone labels are read`() throws {
        let volume = """
            ,"labels":{"topology.kubernetes.io/zone":"z1__z2","topology.kubernetes.io/region":"","other":"x"}},
            "spec":{"nodeAffinity":{"required":{"nodeSelectorTerms":[
            {"matchExpressions":[{"key":"kubernetes.io/hostname","operator":"In","values":["n1"]}]}]}},"local":{"path":"/d"}}
            """
        let read = try #require(try read(#""spec":{"volumeName":"v","accessModes":["ReadWriteOnce"]}"#, volume))
        let here = NodeSelectorTerm(matchExpressions: [
            .init(key: "kubernetes.io/hostname", operator: .in, values: ["n1"])
        ])
        #expect(read.nodeAffinity == [here])
        #expect(read.topology == ["topology.kubernetes.io/zone": ["z1", "z2"]])
        #expect(read.isLocal && !read.attachesToOneNode)
    }

    @Test(arguments: [
        (#"["ReadWriteOnce"]"#, #"},"spec":{"csi":{}}"#, true, false),
        (#"["ReadWriteOncePod"]"#, #"},"spec":{"csi":{},"accessModes":["ReadWriteOncePod"]}"#, true, true),
        (#"["ReadWriteMany"]"#, #"},"spec":{"csi":{}}"#, false, false),
        (#"["ReadWriteOnce"]"#, #"},"spec":{"csi":{},"accessModes":["ReadWriteOnce","ReadWriteMany"]}"#, false, false),
        (#"["ReadWriteOnce"]"#, #"},"spec":{"nfs":{}}"#, false, false),
        (#"["ReadWriteOnce"]"#, #"},"spec":{"hostPath":{}}"#, false, false),
    ])
    func `access modes decide whether a volume is limited to one node or one pod`(
        modes: String,
        volume: String,
        oneNode: Bool,
        onePod: Bool
    ) throws {
        let read = try #require(try read("\"spec\":{\"volumeName\":\"v\",\"accessModes\":\(modes)}", volume))
        #expect(read.attachesToOneNode == oneNode && read.isForOnePod == onePod)
    }

    @Test(arguments: [
        ("", [Cluster.ObjectKind.budgets, .namespaces, .volumes, .workloads]),
        (#"{"kind":"PersistentVolumeClaimList","items":[]}"#, [.budgets, .namespaces, .workloads]),
        (#"{"kind":"NamespaceList","items":[]}{"kind":"JobList","items":[]}"#, [.volumes]),
        (
            #"{"kind":"PodDisruptionBudgetList","items":[]}{"kind":"PersistentVolumeClaim","metadata":{"name":"c"},"spec":{"volumeName":"v"}}"#,
            [.namespaces, .volumes, .workloads]
        ),
    ])
    func `kinds that the snapshot lacks are reported as missing`(more: String, missing: [Cluster.ObjectKind]) throws {
        #expect(try folder.snapshot(Self.base + more).missingKinds == Set(missing))
    }

    @Test func `namespaces and leaders are read`() throws {
        let more = """
            {"kind":"Namespace","metadata":{"name":"a","labels":{"team":"x"}}}
            {"kind":"LeaseList","apiVersion":"coordination.k8s.io/v1","items":[
            {"metadata":{"namespace":"kube-system","name":"kube-scheduler"},"spec":{"holderIdentity":"n1_5f0e-11"}},
            {"metadata":{"namespace":"kube-system","name":"kube-controller-manager"},"spec":{"holderIdentity":"gone_5f"}},
            {"metadata":{"namespace":"kube-system","name":"other"},"spec":{"holderIdentity":"n2_5f"}},
            {"metadata":{"namespace":"mine","name":"kube-scheduler"},"spec":{"holderIdentity":"n2_5f"}}]}
            """
        let cluster = try folder.snapshot(Self.base + more + #"{"kind":"Node","metadata":{"name":"n2"}}"#)
        #expect(cluster.namespaces == ["a": ["team": "x", "kubernetes.io/metadata.name": "a"]])
        #expect(cluster.leaders == ["n1"])
    }
}
