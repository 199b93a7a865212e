import ClusterModel
import Config
import PlanModel
import Testing

@testable import EvenkeelCommands
@testable import Operations

@Suite struct PlaybookRequirementCheckTests {
    private static let upgrade = PlanRequest(purpose: .upgrade(to: Version(major: 1, minor: 36, patch: 2)))

    private func cluster(_ version: String, _ system: String, isKubeadm: Bool = false) -> Cluster {
        var node = Node(name: "a", allocatable: ResourceAmounts())
        (node.kubeletVersion, node.systemImage) = (Version(version), system)
        var cluster = Cluster(nodes: [node])
        cluster.upgradeCheckData.isKubeadm = isKubeadm
        return cluster
    }

    private func unmet(_ name: String, _ campaign: PlanRequest, _ cluster: Cluster) throws -> [String] {
        let playbook = try #require(try PlaybookCatalog.playbook(named: name))
        return try PlaybookRequirementCheck(campaign, in: cluster).findings(of: playbook).compactMap(\.subject)
    }

    @Test(arguments: [
        ("k3s-upgrade", "1.35.1", "Debian GNU/Linux 12", ["distributions"]),
        ("kernel-reboot", "1.35.1", "Debian GNU/Linux 12", ["purpose"]),
        ("kubeadm-upgrade", "1.35.1", "Talos (v1.9.0)", ["distributions", "systems"]),
        ("kubeadm-upgrade", "1.35.1", "Flatcar Container Linux by Kinvolk", ["systems"]),
        ("kubeadm-upgrade", "1.35.1+rke2r1", "Ubuntu 24.04", ["distributions"]),
        ("kubeadm-upgrade", "1.35.1", "openEuler 22.03", []), ("rke2-upgrade", "1.35.1+rke2r1", "Ubuntu 24.04", []),
    ])
    func `an upgrade rejects a playbook for another purpose, distribution or OS`(
        name: String,
        version: String,
        system: String,
        keys: [String]
    ) throws {
        #expect(try unmet(name, Self.upgrade, cluster(version, system)) == keys)
    }

    @Test(arguments: [
        ("kubeadm-upgrade", "1.35.1", false), ("ansible", "1.35.1", true), ("kubeadm-upgrade", "1.35.1-eks-1", true),
    ])
    func `with a playbook for kubeadm, workers of an unknown distribution skip no minor`(
        name: String,
        version: String,
        maySkip: Bool
    ) throws {
        var cluster = cluster(version, "Ubuntu")
        let playbook = try #require(try PlaybookCatalog.playbook(named: name))
        PlaybookRequirementCheck.assumeDistribution(of: playbook, in: &cluster)
        #expect(cluster.skewPolicy.workersMaySkipMinors == maySkip)
    }

    @Test func `a playbook for upgrades is refused in a maintenance`() throws {
        #expect(
            try unmet("kubeadm-upgrade", PlanRequest(purpose: .maintenance), cluster("1.35.1", "Ubuntu")) == ["purpose"]
        )
    }

    @Test func `a matching playbook is suggested only if one is known to match`() throws {
        func suggestion(_ campaign: PlanRequest, _ cluster: Cluster) throws -> String? {
            try PlaybookRequirementCheck(campaign, in: cluster).suggestion()
        }
        #expect(try suggestion(Self.upgrade, cluster("1.35.1", "Ubuntu", isKubeadm: true)) == "kubeadm-upgrade")
        #expect(try suggestion(Self.upgrade, cluster("1.35.1+k3s1", "Ubuntu")) == "k3s-upgrade")
        #expect(try suggestion(Self.upgrade, cluster("1.35.1", "Talos (v1.9.0)")) == "talos-upgrade")
        #expect(
            try suggestion(Self.upgrade, cluster("1.35.1", "Flatcar", isKubeadm: true)) == "kubeadm-upgrade-binaries"
        )
        #expect(try suggestion(Self.upgrade, cluster("1.35.1", "Ubuntu")) == nil)
        #expect(try suggestion(PlanRequest(purpose: .maintenance), cluster("1.35.1", "Rocky Linux 9")) == "os-patch")
        #expect(try suggestion(PlanRequest(purpose: .maintenance), cluster("1.35.1", "Flatcar")) == "kernel-reboot")
        #expect(try suggestion(PlanRequest(purpose: .maintenance), cluster("1.35.1", "Talos (v1.9.0)")) == nil)
    }
}
