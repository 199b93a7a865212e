import ClusterModel
import Testing

@testable import Kubernetes

/// Tests which workloads are found behind the addresses that pods name.
struct AddressTests {
    private static let server = WorkloadID(kind: "StatefulSet", namespace: "a", name: "server")
    private static let client = WorkloadID(kind: "DaemonSet", namespace: "a", name: "client")

    /// A Service in front of the pod `server-0`, and a pod with this spec.
    private func cluster(client spec: String) throws -> Cluster {
        let service = """
            {"metadata":{"namespace":"a","name":"store"},"status":{"loadBalancer":{"ingress":[{"ip":"192.0.2.50"}]}},
             "spec":{"type":"LoadBalancer","selector":{"app":"server"},"clusterIPs":["10.96.0.7","fd00::7"],
             "ports":[{"port":5000,"nodePort":31999}]}}
            """
        let node = #"{"metadata":{"name":"n1"},"status":{"addresses":[{"type":"InternalIP","address":"192.0.2.1"}]}}"#
        let labels = #""labels":{"app":"server"}"#
        return try KubernetesObjectCollector(reading: [
            ("Node", node), ("Service", service),
            ("Pod", object("server-0", labels, owner("StatefulSet", "server"), spec: #""nodeName":"n1""#)),
            ("Pod", object("client-x", owner("DaemonSet", "client"), spec: #""nodeName":"n1",\#(spec)"#)),
        ]).cluster()
    }

    @Test(arguments: [
        ("10.96.0.7:5000", true), ("[fd00::7]:5000", true), ("192.0.2.50:5000", true), ("localhost:31999", true),
        ("127.0.0.1:31999", true), ("192.0.2.1:31999", true), ("n1:31999", true), ("store.a:5000", true),
        ("store.a.svc.cluster.local:5000", true), ("server-0.store.a.svc:5000", true), ("localhost:5000", false),
        ("198.51.100.9:31999", false), ("store.a.example:5000", false), ("store.b.svc:5000", false),
    ])
    func `the host of an image leads to the pods of a Service`(host: String, isInside: Bool) throws {
        let read = try cluster(client: #""containers":[{"image":"\#(host)/app:1"}]"#)
        let services = read.sharedServices
        #expect(services.registry(ofImage: "\(host)/app:1")?.servers == (isInside ? [Self.server] : nil))
        let pod = try #require(read.pod(PodID(namespace: "a", name: "client-x")))
        #expect(services.used(by: pod).count == (isInside ? 1 : 0))
    }

    @Test(arguments: [
        (["/var/lib/cassandra"], true), (["/mnt/disk1", "/dev"], true), (["/var/lib/collector", "/var/log"], false),
        (["/mnt/cache"], false), (["/var/lib/kubelet"], false), (["/etc/ssl"], false),
    ])
    func `a DaemonSet behind a Service keeps data if it writes to a folder of its own`(
        paths: [String],
        keepsData: Bool
    ) throws {
        let volumes = paths.map { #"{"name":"v","hostPath":{"path":"\#($0)"}}"# }.joined(separator: ",")
        let spec = #""containers":[{"volumeMounts":[{"name":"v"}]}],"volumes":[\#(volumes)]"#
        let cluster = try KubernetesObjectCollector(reading: [
            ("Service", object("ring", spec: #""selector":{"app":"ring"}"#)),
            ("Pod", object("ring-x", #""labels":{"app":"ring"}"#, owner("DaemonSet", "ring"), spec: spec)),
        ]).cluster()
        #expect(cluster.sharedServices.dataKeepers.count == (keepsData ? 1 : 0))
    }

    @Test func `a registry on a node itself makes that node's address needed`() throws {
        let cluster = try self.cluster(client: #""containers":[{"image":"192.0.2.1:5000/app:1"}]"#)
        #expect(cluster.dependentsByAddress == ["n1": ["Registry 192.0.2.1:5000"]])
    }

    @Test(arguments: [
        #""nfs":{"server":"10.96.0.7"}"#, #""nfs":{"server":"fd00::7"}"#, #""iscsi":{"targetPortal":"[fd00::7]:3260"}"#,
        #""csi":{"volumeAttributes":{"source":"//store.a.svc/share"}}"#,
    ])
    func `the server of an inline volume leads to the pods of a Service`(volume: String) throws {
        let services = try cluster(client: #""volumes":[{"name":"v",\#(volume)}]"#).sharedServices
        #expect(services.served(by: Self.server).map(\.users) == [[Self.client]])
    }

    @Test(arguments: [
        (#""env":[{"name":"KUBERNETES_SERVICE_HOST","value":"192.0.2.1"}]"#, true),
        (#""env":[{"name":"API","value":"https://user:secret@n1:6443/"}]"#, true),
        (#""args":["--master","https://n1"]"#, true), (#""command":["agent","--server=https://n1:6443"]"#, true),
        (#""args":["--servers=https://n1:6443,https://n2:6443"]"#, false),
        (#""env":[{"name":"KUBERNETES_SERVICE_HOST","value":"127.0.0.1"}]"#, false),
        (#""env":[{"name":"COLLECTOR","value":"n1:4317"}]"#, false),
    ])
    func `a pod depends on one API server if it names that one and no other`(container: String, isFixed: Bool) throws {
        let services = try cluster(client: #""containers":[{\#(container)}]"#).sharedServices
        #expect(services.all.filter { $0.kind == .apiServer }.map(\.node) == (isFixed ? ["n1"] : []))
    }
}
