import ArgumentParser
import ClusterModel
import Config
import Foundation
import NodeAccess
import TestSupport
import Testing

@testable import EvenkeelCommands
@testable import Operations

/// Tests how the kind of site is recognized, and what `init` advises for it.
struct SiteKindTests {
    /// The objects of a cluster with one control-plane node, as `kubectl get -o json` prints them.
    struct Site: Sendable {
        var version = "v1.33.4"
        var system = "Ubuntu 24.04"
        var metadata = #""labels": {}"#
        /// The folder of the API server's certificates. Nil for a cluster without kubeadm.
        var certificates: String? = "/etc/kubernetes/pki"
        var endpoint = "10.0.0.1:6443"

        var json: String {
            let node = """
                {"apiVersion": "v1", "kind": "Node", "metadata": {"name": "cp-1", \(metadata)}, "status": {
                  "allocatable": {"cpu": "4", "memory": "8Gi", "pods": "110"},
                  "conditions": [{"type": "Ready", "status": "True"}],
                  "nodeInfo": {"kubeletVersion": "\(version)", "osImage": "\(system)"}}}
                """
            let kubeadm = certificates.map { folder in
                """
                , {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "kube-apiserver-cp-1",
                  "namespace": "kube-system", "labels": {"component": "kube-apiserver"},
                  "annotations": {"kubernetes.io/config.mirror": "1"}},
                  "spec": {"nodeName": "cp-1", "containers": [{"name": "kube-apiserver",
                    "image": "registry.k8s.io/kube-apiserver:\(version)",
                    "command": ["kube-apiserver", "--client-ca-file=\(folder)/ca.crt"]}]},
                  "status": {"phase": "Running", "conditions": [{"type": "Ready", "status": "True"}]}},
                {"apiVersion": "v1", "kind": "ConfigMap",
                  "metadata": {"name": "kubeadm-config", "namespace": "kube-system"},
                  "data": {"ClusterConfiguration": "controlPlaneEndpoint: \(endpoint)\\nkind: ClusterConfiguration"}}
                """
            }
            // A snapshot without pods is refused.
            let finishedPod = """
                {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "setup", "namespace": "shop"},
                  "spec": {"nodeName": "cp-1", "containers": [{"name": "setup"}]}, "status": {"phase": "Succeeded"}}
                """
            return #"{"apiVersion": "v1", "kind": "List", "items": [\#(node), \#(finishedPod)\#(kubeadm ?? "")]}"#
        }

        func cluster() async throws -> Cluster {
            try await ScratchFolder.with {
                try Cluster(snapshots: [try $0.write(json, to: "cluster.json")], startFirst: .off)
            }
        }
    }

    private static let sites: [(Site, String?)] = [
        (Site(), "kubeadm"),
        (Site(certificates: "/etc/kubernetes/ssl"), "Kubespray"),
        (Site(system: "Flatcar Container Linux by Kinvolk", certificates: "/etc/kubernetes/ssl"), "Kubespray"),
        (Site(system: "Flatcar Container Linux by Kinvolk"), "kubeadm on Flatcar"),
        (Site(endpoint: "lb.kubesphere.local:6443"), "KubeKey"),
        (Site(endpoint: "apiserver.cluster.local:6443"), "Sealos"),
        (Site(endpoint: "apiserver.cluster.local.example.com:6443"), "kubeadm"),
        (Site(version: "v1.33.4+k3s1", certificates: nil), "k3s"),
        (Site(version: "v1.33.4+rke2r1", certificates: nil), "RKE2"),
        (Site(version: "v1.33.4+k0s", certificates: nil), "k0s"),
        (Site(system: "Talos (v1.11.0)", certificates: nil), "Talos"),
        (Site(version: "v1.33.4-eks-99d6cc0", certificates: nil), "EKS"),
        (Site(version: "v1.33.4-gke.1", certificates: nil), "GKE"),
        (Site(metadata: #""labels": {"kubernetes.azure.com/cluster": "a"}"#, certificates: nil), "AKS"),
        (Site(metadata: #""labels": {"node.openshift.io/os_id": "rhcos"}"#, certificates: nil), "OpenShift"),
        (Site(metadata: #""labels": {"kops.k8s.io/instancegroup": "a"}"#, certificates: nil), "kops"),
        (Site(metadata: #""labels": {"microk8s.io/cluster": "true"}"#, certificates: nil), "MicroK8s"),
        (Site(metadata: #""labels": {"worker.gardener.cloud/pool": "a"}"#, certificates: nil), "Gardener"),
        (Site(metadata: #""annotations": {"cluster.x-k8s.io/machine": "a"}"#), "Cluster API"),
        (Site(system: "Flatcar Container Linux by Kinvolk", certificates: nil), nil),
    ]

    private func advice(
        _ cluster: Cluster,
        _ origins: Set<KubeletInstallMethod> = [],
        group: String? = nil
    ) -> UpgradeAdvice {
        let inventory = group.flatMap { AnsibleInventory(listing: #"{"_meta": {}, "\#($0)": {"hosts": ["cp-1"]}}"#) }
        return UpgradeAdvice(cluster, inventory: inventory, origins: origins, configArguments: [])
    }

    @Test(arguments: sites)
    func `the cluster's objects show the kind of site`(site: Site, name: String?) async throws {
        #expect(KubernetesInstallationType(of: try await site.cluster())?.name == name)
    }

    @Test func `plan suggests the playbook of the kind of site, also from an anonymous snapshot`() async throws {
        try await ScratchFolder.with { scratch in
            try scratch.write(Site(certificates: "/etc/kubernetes/ssl").json, to: "cluster.json")
            try await scratch.run("snapshot --snapshot cluster.json --anonymous --names names.tsv --file small.json")
            for file in ["cluster.json", "small.json"] {
                try await scratch.run("plan upgrade --to 1.34.3 --snapshot \(file)", exits: nil)
                    .prints("--playbook kubespray-upgrade")
            }
        }
    }

    @Test func `the machines and the inventory decide between the kinds that use kubeadm`() async throws {
        let cluster = try await Site().cluster()
        #expect(advice(cluster, [.systemPackage]).kind == .kubeadm)
        #expect(advice(cluster, [.plainFile]).kind == .kubeadmFiles)
        #expect(advice(cluster, [.plainFile], group: "web").kind == .kubeadmFiles)
        #expect(advice(cluster, [.plainFile], group: "kube_control_plane").kind == .kubespray)
        #expect(advice(cluster, [.systemPackage], group: "kube_control_plane").kind == .kubeadm)
        #expect(advice(cluster, [.systemPackage, .plainFile]).kind == nil)
    }

    @Test func `a kind that is not known comes with the reason and the choices`() async throws {
        let unreached = try advice(try await Site().cluster()).lines().joined(separator: "\n")
        #expect(
            unreached.hasPrefix(
                "Evenkeel cannot choose an upgrade playbook because it could not tell whether the kubelets in this kubeadm cluster"
            )
        )
        for name in ["kubeadm-upgrade", "kubeadm-upgrade-binaries", "kubespray-upgrade"] {
            #expect(unreached.contains("--playbook \(name) "))
        }
        var refused = try await Site(certificates: nil).cluster()
        refused.upgradeCheckData.failedQueries[.configuration] = "403"
        #expect(
            try advice(refused).lines().first
                == "Evenkeel cannot choose an upgrade playbook because the kubeadm config could not be read: 403."
        )
    }

    @Test func `the command names the next minor, or the version of an unfinished upgrade`() async throws {
        var cluster = try await Site(metadata: #""annotations": {"cluster.x-k8s.io/machine": "a"}"#).cluster()
        #expect(try advice(cluster).lines().contains("    evenkeel plan upgrade --to 1.34.1"))
        cluster.serverVersion = Version("1.34.3")
        #expect(try advice(cluster).lines().contains("    evenkeel plan upgrade --to 1.34.3"))
    }

    @Test func `the commands for a managed control plane check the nodes against the next version`() async throws {
        let site = Site(version: "v1.33.4-gke.1", certificates: nil)
        let cluster = try await site.cluster()
        let commands = try advice(cluster).commands(for: try #require(KubernetesInstallationType(of: cluster)))
        let lines = commands.map { String($0.dropFirst("evenkeel ".count)) }
        try await ScratchFolder.with { scratch in
            try scratch.write(site.json, to: "cluster.json")
            try await scratch.run("\(lines[0]) --snapshot cluster.json")
            try await scratch.run(lines[1]).prints("can be upgraded to v1.34.1")
        }
    }

    @Test func `only a cluster of one node is told about its downtime`() throws {
        let nodes = ["a", "b"].map { Node(name: $0, allocatable: ResourceAmounts()) }
        #expect(try advice(Cluster(nodes: [nodes[0]])).lines().last?.contains("#single-node-clusters") == true)
        #expect(try !advice(Cluster(nodes: nodes)).lines().joined().contains("#single-node-clusters"))
    }

    @Test func `each printed command parses, and gives its playbook the inputs that it needs`() async throws {
        let upgradeAdvice = advice(try await Site().cluster())
        for kind in KubernetesInstallationType.all {
            let parts = kind.guide.split(separator: "#").map(String.init)
            #expect(
                try MarkdownPage(path: "docs/\(parts[0])").anchors.isSuperset(of: parts.dropFirst()),
                "\(kind.name)"
            )
        }
        for (name, kinds) in Dictionary(grouping: KubernetesInstallationType.all, by: \.playbook) {
            let words = CommandLineText(place: "", text: try upgradeAdvice.commands(for: kinds[0])[0]).words
            _ = try Evenkeel.parseAsRoot(Array(words.dropFirst()))
            guard let name else { continue }
            let playbook = try #require(try PlaybookCatalog.playbook(named: name), "\(name)")
            let given = Set(words.filter { $0.contains("=") }.map { String($0.prefix { $0 != "=" }) })
            #expect(words.contains(name) && given.isSubset(of: playbook.inputs.map(\.name)), "\(name)")
            #expect(given.isSuperset(of: playbook.inputs.filter(\.required).map(\.name)), "\(name)")
            #expect(given.isEmpty == (name == "talos-upgrade"), "\(name)")
        }
    }
}
