import ClusterModel
import Testing

@testable import KubernetesReleases

struct AddOnTests {
    private func check(_ images: String..., on kubelet: String = "1.34.3") -> AddOnCompatibilityCheck {
        var cluster = Cluster(nodes: [Node(name: "n1", allocatable: .zero, kubeletVersion: Version(kubelet))])
        cluster.upgradeCheckData.addOns = images.compactMap { AddOnTable.standard.addOn(ofImage: $0) }
        return AddOnCompatibilityCheck(cluster, isManaged: false)
    }

    @Test(arguments: [
        ("quay.io/cilium/cilium:v1.15.7@sha256:0a", "", "Cilium 1.15.7"),
        ("rancher/mirrored-cilium-cilium:v1.15.7", "", "Cilium 1.15.7"),
        ("rancher/mirrored-calico-node:v3.26.1", "", "Calico 3.26.1"),
        ("rancher/nginx-ingress-controller:nginx-1.9.6-hardened1", "", "ingress-nginx 1.9.6-hardened1"),
        ("mirror.example:5000/k8s/cilium:v1.15.7", "", "Cilium 1.15.7"),
        ("mirror.example/k8s/cert-manager-controller:v1.7.3", "", "cert-manager 1.7.3"),
        ("mirror.example/quay.io_calico_node:v3.26.1", "", "Calico 3.26.1"),
        ("mirror.example/k8s/node:v3.26.1", "calico-node", "Calico 3.26.1"),
        ("mirror.example:5000/cilium/cilium@sha256:0a", "", "Cilium"),
        ("longhornio/longhorn-manager:v1.3.2", "", "Longhorn 1.3.2"),
        ("node:20.11", "shop", nil), ("mirror.example/k8s/controller:v1.9.6", "orders-controller", nil),
        ("quay.io/cilium/operator-generic:v1.15.7", "cilium-operator", nil),
        ("rancher/hardened-cluster-autoscaler:v1.10.3", "coredns-autoscaler", nil),
    ])
    func `an add-on is recognised behind a mirror, and other programs are not`(
        image: String,
        workload: String,
        addOn: String?
    ) {
        #expect(AddOnTable.standard.addOn(ofImage: image, in: workload)?.description == addOn)
    }

    @Test(arguments: [
        ("cilium/cilium:v1.15.7", "Cilium 1.15.7 supports Kubernetes only up to 1.29"),
        (
            "cilium/cilium:v1.11.20",
            "Cilium 1.11.20 is older than release 1.12, and even that release supports Kubernetes only up to 1.24"
        ),
        ("netapp/trident:25.06.1", "Trident 25.6.1 supports Kubernetes only up to 1.33"),
        ("longhornio/longhorn-manager:v1.7.1", "Longhorn 1.7.1 is tested upstream with Kubernetes only up to 1.30"),
        ("cilium/cilium:v1.19.1", nil), ("hashicorp/consul-k8s-control-plane:1.9.0", nil),
        ("autoscaling/vpa-recommender:1.5.0", nil), ("metallb/controller:v0.14.9", nil),
    ])
    func `an add-on is too old if its vendor's stated limit is below the target`(image: String, message: String?) {
        #expect(check(image).tooOld(for: 35).map(\.message) == [message].compactMap(\.self))
        #expect(check(image).missedChecks(for: 35).isEmpty)
    }

    @Test(arguments: [
        ("cilium/cilium:v1.99.0", "Cilium 1.99.0: this version of Evenkeel has no compatibility data for that release"),
        ("cilium/cilium:latest", "Cilium: its image tag does not identify a release"),
        (
            "kubereboot/kured:1.18.0",
            "kured 1.18.0: this version of Evenkeel has no compatibility data for that release"
        ),
    ])
    func `a release that the table lacks is not checked`(image: String, message: String) {
        #expect(check(image).missedChecks(for: 33).map { "\($0.message)" } == ["could not check the add-on \(message)"])
        #expect(check(image).tooOld(for: 33).isEmpty)
    }

    @Test func `a retired add-on is upgraded only as far as it has releases`() {
        let retirement =
            "ingress-nginx is retired, and even its final release supports Kubernetes only up to 1.35; "
            + "move to another ingress controller"
        #expect(check("ingress-nginx/controller:v1.15.1").tooOld(for: 36).map(\.fix) == [retirement])
        let upgrade = "upgrade ingress-nginx first, to a release that supports the target version"
        #expect(check("ingress-nginx/controller:v1.14.0").tooOld(for: 35).map(\.fix) == ["\(upgrade); \(retirement)"])
    }

    @Test(arguments: [
        ("rancher/mirrored-cilium-cilium:v1.18.1", "1.34.1+rke2r1", false),
        ("rancher/mirrored-cilium-cilium:v1.15.7", "1.34.1+rke2r1", true),
        ("rancher/mirrored-cilium-cilium:v1.18.1", "1.34.1", true), ("cilium/cilium:v1.18.1", "1.34.1+rke2r1", true),
    ])
    func `an add-on that the distribution keeps up to date is not too old`(image: String, kubelet: String, isOld: Bool)
    {
        #expect(check(image, on: kubelet).tooOld(for: 35).count == (isOld ? 1 : 0))
    }

    @Test func `the summary lists the recognised add-ons and says that other images were not checked`() {
        #expect(
            check("shop/web:1.0").summary
                == "no known add-on images were found, so add-on compatibility was not checked"
        )
        #expect(
            check("metallb/controller:v0.14.9", "cilium/cilium:v1.19.1", "shop/web:1.0").summary
                == "add-ons recognized from their images: Cilium 1.19.1, MetalLB 0.14.9 (no documented maximum Kubernetes version); "
                + "other images were not checked"
        )
    }

    @Test func `every release in the table finds its own row`() throws {
        for addOn in AddOnTable.standard.addOns {
            for (release, minors) in addOn.releases {
                let newest = try #require(minors.split(separator: ".").last.flatMap { Int($0) })
                #expect(addOn.limit(of: Version(release)) == .stated(minor: newest), "\(addOn.name) \(release)")
            }
        }
    }
}
