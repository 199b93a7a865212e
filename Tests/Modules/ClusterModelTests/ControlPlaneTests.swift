import ClusterModel
import Testing

struct ControlPlaneTests {
    private let member: Labels = ["node-role.kubernetes.io/control-plane": ""]

    /// Returns the control plane of a cluster with the nodes `a` to `d`.
    private func plane(_ labels: [String: Labels] = [:], _ pods: [Pod] = []) -> ControlPlane {
        let nodes = ["a", "b", "c", "d"].map { Node(name: $0, labels: labels[$0] ?? [:], allocatable: .zero) }
        return Cluster(nodes: nodes, pods: pods).controlPlane
    }

    /// Returns a static pod.
    private func pod(
        _ name: String,
        on node: String,
        in namespace: String = "kube-system",
        _ labels: Labels = [:],
        ready: Bool = true
    ) -> Pod {
        let id = PodID(namespace: namespace, name: "\(name)-\(node)")
        return Pod(id: id, labels: labels, node: node, ready: ready, owner: OwnerReference(kind: "Node", name: node))
    }

    @Test(
        arguments: [
            ["node-role.kubernetes.io/control-plane": ""], ["node-role.kubernetes.io/master": ""],
            ["node-role.kubernetes.io/controlplane": "true"], ["kubernetes.io/role": "master"],
            ["node.kubernetes.io/microk8s-controlplane": "microk8s-controlplane"],
            ["kops.k8s.io/kops-controller-pki": ""],
        ] as [Labels]
    )
    func `the labels of every installer are known`(labels: Labels) {
        let plane = plane(["a": labels, "b": ["kubernetes.io/role": "node"]])
        #expect(plane.servers == ["a": .healthy])
        #expect(plane.members == ["a": .healthy])
    }

    @Test func `a taint identifies a control plane node like a label`() {
        let taint = Taint(key: "node-role.kubernetes.io/control-plane", effect: .noSchedule)
        let cluster = Cluster(nodes: [
            Node(name: "a", taints: [taint], allocatable: .zero), Node(name: "b", allocatable: .zero),
        ])
        #expect(cluster.controlPlane.contains("a") && !cluster.controlPlane.contains("b"))
    }

    @Test func `etcd may have nodes of its own`() {
        let plane = plane([
            "a": ["node-role.kubernetes.io/control-plane": "true"], "b": ["node-role.kubernetes.io/etcd": "true"],
        ])
        #expect(plane.servers == ["a": .healthy] && plane.members == ["b": .healthy])
    }

    @Test func `a node that only serves the API has no etcd`() {
        let plane = plane(["a": member, "b": ["node-role.kubernetes.io/api-server": ""]])
        #expect(Set(plane.servers.keys) == ["a", "b"])
        #expect(Set(plane.members.keys) == ["a"])
    }

    @Test(arguments: [
        ("kube-system", "kube-apiserver", "etcd"), ("openshift-kube-apiserver", "kube-apiserver", "etcd"),
        ("kube-system", "kube-apiserver", "etcd-manager-main"), ("kube-system", "apiserver", "etcd-member"),
    ])
    func `static pods identify control plane nodes without any label`(namespace: String, server: String, member: String)
    {
        let places = [(server, "a"), (member, "a"), (member, "b"), ("etcd-guard", "c")]
        let plane = plane([:], places.map { pod($0, on: $1, in: namespace) })
        #expect(plane.servers == ["a": .healthy])
        #expect(plane.members == ["a": .healthy, "b": .healthy])
    }

    @Test func `the etcd pods of an application do not belong to the control plane`() {
        var store = pod("etcd", on: "a")
        store.owner = OwnerReference(kind: "StatefulSet", name: "etcd")
        #expect(!plane([:], [store]).contains("a"))
    }

    @Test func `a static pod with any name is recognized by its labels`() {
        let plane = plane(
            [:],
            [pod("front", on: "a", ["component": "kube-apiserver"]), pod("store", on: "b", ["k8s-app": "etcd"])]
        )
        #expect(plane.servers == ["a": .healthy])
        #expect(plane.members == ["b": .healthy])
    }

    @Test func `the API server of an application does not belong to the control plane`() {
        #expect(
            plane([:], [pod("apiserver", on: "a", in: "shop"), pod("kube-apiserver-proxy", on: "a")]).servers.isEmpty
        )
    }

    @Test func `etcd in another namespace counts only if no other etcd is found`() {
        let pods = ["a", "b", "c"].map { pod("etcd", on: $0, in: "storage") } + [pod("kube-apiserver", on: "d")]
        #expect(plane([:], pods).members.keys.sorted() == ["a", "b", "c"])
        #expect(plane([:], pods + [pod("etcd", on: "d")]).members == ["d": .healthy])
    }

    @Test func `a single pod of an unknown etcd does not mark the other members as missing`() {
        let plane = plane(["a": member, "b": member, "c": member], [pod("etcd", on: "a", in: "shop")])
        #expect(plane.members == ["a": .healthy, "b": .healthy, "c": .healthy])
    }

    @Test(arguments: ["etcd-manager-cilium", "etcd-manager-events", "etcd-server-events", "etcd-proxy"])
    func `members of a second etcd do not count for the majority`(name: String) {
        let pods = [pod("etcd-manager-main", on: "a"), pod(name, on: "b", ["app": "etcd"])]
        #expect(plane([:], pods).members == ["a": .healthy])
    }

    @Test func `of two pods for one member the broken one counts`() {
        let (sound, broken) = (pod("etcd", on: "a"), pod("etcd-member", on: "a", ready: false))
        for pods in [[sound, broken], [broken, sound]] {
            #expect(plane([:], pods).members == ["a": .notReady(broken.id)])
        }
    }

    @Test func `a member is as healthy as its pod`() {
        let broken = pod("etcd", on: "b", ready: false)
        let plane = plane(["a": member, "b": member, "c": member], [pod("etcd", on: "a"), broken])
        #expect(plane.members == ["a": .healthy, "b": .notReady(broken.id), "c": .missing])
        #expect(plane.servers == ["a": .healthy, "b": .healthy, "c": .healthy])
    }

    @Test func `the API server addresses identify the nodes that serve the API`() {
        var node = Node(name: "a", allocatable: .zero)
        node.addresses = ["10.0.0.1", "192.168.1.1"]
        var cluster = Cluster(nodes: [node, Node(name: "b", allocatable: .zero)])
        cluster.apiHosts = ["192.168.1.1", "10.9.9.9"]
        #expect(Set(cluster.controlPlane.servers.keys) == ["a"])
    }
}
