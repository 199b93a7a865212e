import ClusterModel
import KubernetesReleases
import PlanModel
import Simulation
import Testing

/// Example upgrades, each with the rows of the release change table that the plan must report.
struct UpgradeFindingsTests {
    struct UpgradeExample: Sendable, CustomTestStringConvertible {
        var testDescription: String
        /// The current version, the intermediate versions, and the target version.
        var versions: [String]
        /// The container runtime of each node. The first node runs the control plane.
        var runtimes = ["containerd://2.1.4"]
        var system = (image: "Ubuntu 22.04.5 LTS", kernel: "5.15.0-130-generic")
        var isOfKubeadm = true
        var etcd = "3.5.26"
        /// The command-line arguments, indexed by component.
        var arguments: [String: [String]] = [:]
        var object: (version: String, kind: String, name: String)?
        /// The expected release changes, each as `MINOR COMPONENT KIND NAME`.
        var facts: [String] = []
        /// The highest expected severity. Nil if no finding is expected.
        var severity: Finding.Severity? = .obstacle
        var notMentioned: [String] = []
    }

    static let endpoint = "--container-runtime-endpoint=unix:///run/containerd/containerd.sock"

    static let upgrades: [UpgradeExample] = [
        UpgradeExample(
            testDescription: "pod security policies are on",
            versions: ["1.24.17", "1.25.16"],
            runtimes: ["containerd://1.6.36"],
            arguments: ["kube-apiserver": ["--enable-admission-plugins=NodeRestriction,PodSecurityPolicy"]],
            object: ("policy/v1beta1", "PodSecurityPolicy", "restricted"),
            facts: [
                "25 kube-apiserver flag --enable-admission-plugins=PodSecurityPolicy",
                "25 kube-apiserver note PodSecurityPolicy objects",
            ]
        ),
        UpgradeExample(
            testDescription: "a gate that is gone",
            versions: ["1.34.8", "1.35.6"],
            arguments: ["kube-apiserver": ["--feature-gates=UserNamespacesPodSecurityStandards=true,ImageVolume=true"]],
            facts: ["35 any gate UserNamespacesPodSecurityStandards"],
            notMentioned: ["ImageVolume"]
        ),
        // The flag is not reported if the worker is also upgraded to 1.35 first.
        UpgradeExample(
            testDescription: "workers skip the release that cleans up",
            versions: ["1.33.13", "1.34.9", "1.35.6", "1.36.3"],
            runtimes: ["containerd://2.1.4", "containerd://2.1.4"],
            etcd: "3.5.24",
            arguments: ["kubelet": [endpoint, "--pod-infra-container-image=registry.k8s.io/pause:3.10"]],
            facts: [
                "35 kubelet flag --pod-infra-container-image",
                "35 kubeadm note kubeadm-flags.env: --pod-infra-container-image",
                "34 etcd etcd members older than 3.5.26",
            ]
        ),
        UpgradeExample(
            testDescription: "old runtime flag, one release skipped",
            versions: ["1.25.16", "1.26.15", "1.27.16"],
            runtimes: ["containerd://1.6.36", "containerd://1.5.18"],
            arguments: ["kubelet": ["--container-runtime=remote", endpoint]],
            facts: [
                "27 kubelet flag --container-runtime", "26 kubeadm note kubeadm-flags.env: --container-runtime=remote",
                "26 kubelet runtime containerd older than 1.6",
            ]
        ),
        UpgradeExample(
            testDescription: "RHEL 8 on the way to 1.33",
            versions: ["1.32.13", "1.33.13"],
            runtimes: ["containerd://1.7.27"],
            system: ("Red Hat Enterprise Linux 8.10 (Ootpa)", "4.18.0-553.el8_10.x86_64"),
            arguments: ["kube-apiserver": ["--cloud-provider=external"]],
            facts: ["33 kubeadm runtime kernel older than 4.19", "33 kube-apiserver flag --cloud-provider"]
        ),
        UpgradeExample(
            testDescription: "log flags and the taint manager",
            versions: ["1.25.16", "1.26.15", "1.27.16"],
            runtimes: ["cri-o://1.25.5"],
            isOfKubeadm: false,
            arguments: [
                "kube-scheduler": ["--logtostderr=true", "--v=2"],
                "kube-controller-manager": ["--pod-eviction-timeout=1m0s"],
            ],
            facts: ["26 any flag --logtostderr", "27 kube-controller-manager flag --pod-eviction-timeout"],
            notMentioned: ["--v"]
        ),
        // `SidecarContainers=true` would work until 1.36, and prevent the start from 1.37 on.
        UpgradeExample(
            testDescription: "a gate set against its lock",
            versions: ["1.32.13", "1.33.13"],
            runtimes: ["containerd://1.7.27"],
            arguments: ["kubelet": ["--feature-gates=SidecarContainers=false"]],
            facts: ["33 any gate SidecarContainers"]
        ),
        UpgradeExample(
            testDescription: "etcd with experimental flags",
            versions: ["1.36.3", "1.37.0"],
            etcd: "3.6.8",
            arguments: [
                "etcd": ["--experimental-compaction-batch-limit=1000", "--quota-backend-bytes=8589934592"],
                "kubelet": ["--housekeeping-interval=10s", "--event-storage-event-limit=default=0"],
            ],
            facts: [
                "37 etcd etcd --experimental-compaction-batch-limit", "37 kubelet flag --event-storage-event-limit",
            ],
            notMentioned: ["--quota-backend-bytes", "--housekeeping-interval"]
        ),
        UpgradeExample(
            testDescription: "GPU cluster with old manifests",
            versions: ["1.37.0", "1.38.0"],
            runtimes: ["containerd://1.7.27"],
            isOfKubeadm: false,
            object: ("resource.k8s.io/v1beta1", "DeviceClass", "gpu.example.com"),
            facts: ["38 kube-apiserver api resource.k8s.io/v1beta1/DeviceClass", "38 kubelet runtime containerd 1.x"],
            severity: .warning
        ),
        UpgradeExample(
            testDescription: "nothing to say",
            versions: ["1.35.6", "1.36.3"],
            system: ("Debian GNU/Linux 13 (trixie)", "6.12.12-amd64"),
            etcd: "3.6.6",
            arguments: [
                "kube-apiserver": ["--enable-admission-plugins=NodeRestriction", "--authorization-mode=Node,RBAC"],
                "kubelet": ["--node-ip=10.0.0.5"],
            ],
            severity: nil
        ),
    ]

    @Test(arguments: upgrades, [false, true])
    func `an upgrade reports what the new version does not support, and nothing else`(
        _ upgrade: UpgradeExample,
        skipsMinors: Bool
    ) throws {
        let way = try upgrade.versions.map { try #require(Version($0)) }
        var campaign = PlanRequest(
            purpose: .upgrade(to: way[way.count - 1]),
            intermediateVersions: Array(way.dropFirst().dropLast())
        )
        campaign.skipsMinors = skipsMinors
        let findings = TestCluster.plan(
            campaign,
            MaintenancePolicy(),
            on: try upgrade.cluster(),
            at: Instant(milliseconds: 0)
        )
        .findings
        let found = Set(findings.compactMap(\.fact).map { "\($0.minor) \($0.component) \($0.kind) \($0.name)" })
        #expect(found.isSuperset(of: upgrade.facts))
        let severities = Set(findings.filter { $0.fact != nil }.map(\.severity))
        #expect([.obstacle, .warning, .note].first(where: severities.contains) == upgrade.severity)
        let text = findings.map(\.message).joined(separator: "\n")
        for word in upgrade.notMentioned { #expect(!text.contains("\(word) ") && !text.contains("\(word):")) }
    }
}

extension UpgradeFindingsTests.UpgradeExample {
    fileprivate func cluster() throws -> Cluster {
        let (nodes, version) = (Array(zip(["cp-1", "worker-1"], runtimes)), "v\(versions[0])")
        let annotations = isOfKubeadm ? ["kubeadm.alpha.kubernetes.io/cri-socket": "x"] : [:]
        let info = FakeAPIJSONValue([
            "kubeletVersion": version, "osImage": system.image, "kernelVersion": system.kernel,
        ])
        var situation = TestCluster()
        for (name, runtime) in nodes {
            situation =
                situation
                .nodes([name], labels: name == "cp-1" ? TestLabels.controlPlane : [:], annotations: annotations)
                .with(name, "status.nodeInfo", info.and(["containerRuntimeVersion": .string(runtime)]))
        }
        for name in ["etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler"] {
            situation =
                situation
                .program(name, name == "etcd" ? "\(etcd)-0" : version, arguments[name] ?? [], on: "cp-1")
        }
        if let object { situation = situation.object(object.kind, object.name, api: object.version) }
        var cluster = try situation.cluster()
        for (name, _) in nodes {
            cluster.upgradeCheckData.inspectedNodes.insert(name)
            let words = KubernetesComponentSetting.parse(arguments["kubelet"] ?? [], of: "kubelet", on: name)
            cluster.upgradeCheckData.arguments += words.compactMap(\.trimmed)
        }
        return cluster
    }
}
