import ClusterModel
import Testing

@testable import KubernetesReleases

struct AddOnUpgradeTests {
    private func outdated(_ image: String, through minors: ClosedRange<Int>) -> [AddOnCompatibilityCheck.OutdatedAddOn]
    {
        var cluster = Cluster(nodes: [Node(name: "n1", allocatable: .zero, kubeletVersion: Version("1.32.3"))])
        cluster.upgradeCheckData.addOns = [AddOnTable.standard.addOn(ofImage: image)].compactMap(\.self)
        return AddOnCompatibilityCheck(cluster, isManaged: false).tooOld(onTheWayThrough: minors)
    }

    @Test func `an add-on that is due before the first minor says so, with the releases for both sides`() throws {
        let calico = try #require(outdated("calico/node:v3.29.1", through: 33...35).first)
        #expect(
            calico.message.hasSuffix(
                "up to 1.32: the add-on must be upgraded before 1.33 (the first Kubernetes minor version in this plan)"
            )
        )
        #expect(
            calico.fix
                == "before upgrading to Kubernetes 1.33, upgrade the add-on to release 3.30 or 3.31 (supports Kubernetes 1.32 to 1.35); "
                + "to automate this, add a step under `once` in the playbook with `when: beforeFirstNode` and `minors: [\"1.33\"]`"
        )
    }

    @Test func `an add-on is due before the first minor that it does not support, and not at all if it supports all`()
        throws
    {
        let cilium = try #require(outdated("cilium/cilium:v1.18.2", through: 33...35).first)
        #expect(
            cilium.message
                == "Cilium 1.18.2 supports Kubernetes only up to 1.33: the add-on must be upgraded before 1.34"
        )
        #expect(cilium.upgrades.map(\.releases) == [["1.19", "1.20"]])
        #expect(outdated("cilium/cilium:v1.19.1", through: 33...35).isEmpty)
    }

    @Test func `an add-on gets the release that lasts longest, and is due again when that one ends`() throws {
        let cilium = try #require(outdated("cilium/cilium:v1.17.4", through: 33...36).first)
        #expect(cilium.upgrades.map(\.minor) == ["1.33", "1.36"])
        #expect(cilium.upgrades.map(\.releases) == [["1.19"], ["1.20"]])
        #expect(cilium.fix.contains("; release 1.18 also works, but would need another upgrade sooner"))
        #expect(cilium.fix.hasSuffix("`minors: [\"1.33\", \"1.36\"]`"))
    }

    @Test func `an older release with long support is never suggested`() throws {
        let manager = try #require(outdated("jetstack/cert-manager-controller:v1.13.3", through: 28...29).first)
        #expect(manager.upgrades.map(\.releases) == [["1.14", "1.15", "1.16"]])
    }

    @Test func `an add-on with one release for each minor follows the control plane`() throws {
        let provider = try #require(outdated("provider-aws/cloud-controller-manager:v1.32.0", through: 33...34).first)
        #expect(provider.upgrades.map(\.releases) == [["1.33"], ["1.34"]])
        #expect(provider.upgrades.map(\.isAfterControlPlane) == [true, true])
        #expect(provider.fix.hasSuffix("`when: afterControlPlane` and `minors: [\"1.33\", \"1.34\"]`"))
    }

    @Test func `a minor for which the table has no release gets no advice to use a step`() throws {
        let ingress = try #require(outdated("ingress-nginx/controller:v1.15.1", through: 35...36).first)
        #expect(ingress.upgrades.map(\.releases) == [[]])
        #expect(
            ingress.fix.hasPrefix(
                "postpone the upgrade to Kubernetes 1.36 until a compatible release of the add-on is listed"
            )
                && ingress.fix.contains("is retired")
        )
        #expect(!ingress.fix.contains("once"))
    }
}
