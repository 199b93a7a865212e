import ClusterModel
import PlanModel
import Simulation
import Testing

struct UpgradeVersionTests {
    @Test(arguments: PlanCases.of(VendorVersionCases.cases, KubeletVersionSkewCases.cases))
    func `an upgrade is planned from the versions that actually run`(_ example: PlanCase) throws { try example.check() }

    @Test(arguments: ReleaseNoteCases.cases)
    func `an upgrade reports what the release notes require of the cluster`(_ example: PlanCase) throws {
        try example.check()
    }

    @Test func `an API server that only emulates an older version counts as upgraded`() throws {
        var cluster = try KubeletVersionSkewCases.raised(to: "v1.36.2", server: "v1.36.2").cluster()
        let target = try #require(Version("1.36.2"))
        cluster.effectiveServerVersions["cp-1"] = Version("1.35")
        cluster.effectiveServerVersions["cp-2"] = Version("1.35.4")
        #expect(cluster.nodes.filter { cluster.satisfies(target, on: $0) }.map(\.name) == ["cp-1", "cp-3", "w-1"])
    }

    @Test func `an API that is in use is reported if the upgrade removes it`() throws {
        var cluster = try TestCluster().nodes(["w-1"], version: "v1.31.4").cluster()
        cluster.upgradeCheckData.deprecatedAPIs = [
            DeprecatedAPI(name: "flowcontrol.apiserver.k8s.io/v1beta3 flowschemas", removedIn: "1.32"),
            DeprecatedAPI(name: "v1 componentstatuses", removedIn: ""),
            DeprecatedAPI(name: "example.com/v1 things", removedIn: "1.40"),
        ]
        let campaign = PlanRequest(purpose: .upgrade(to: Version(major: 1, minor: 32, patch: 1)))
        let plan = TestCluster.plan(campaign, MaintenancePolicy(), on: cluster, at: Instant(milliseconds: 0))
        let found = plan.findings.filter { $0.rule == .removedAPI }.map(\.message)
        #expect(found.map { $0.contains("flowschemas, which Kubernetes 1.32 no longer serves") } == [true])
    }
}

private let controlPlane = ["cp-1", "cp-2", "cp-3"]

/// One control-plane node and one worker.
private func pair(at version: String) -> TestCluster {
    TestCluster().nodes(["cp-1"], labels: TestLabels.controlPlane, version: version).nodes(["w-1"], version: version)
}

extension TestCluster {
    /// Adds an API server pod as kubeadm runs it. The pod has no owner, and its image registry has a port.
    fileprivate func server(on node: String, _ release: String = "v1.36.1", flags: [String] = []) -> TestCluster {
        let command = SpecBuilder.list(["kube-apiserver", "--secure-port=6443"] + flags)
        let image: FakeAPIJSONValue = "registry.example:5000/kube-apiserver:\(release)"
        let spec: FakeAPIJSONValue = ["containers": [["name": "kube-apiserver", "image": image, "command": command]]]
        return pod(
            "kube-system/kube-apiserver-\(node)",
            on: node,
            of: nil,
            app: "kube-apiserver",
            annotations: TestLabels.mirror,
            spec: spec
        )
    }

    /// Adds the output of `kubectl version -o json`.
    ///
    /// - Parameter minor: the minor version that the API server emulates.
    fileprivate func withServerVersion(_ version: String, as minor: FakeAPIJSONValue? = nil) -> TestCluster {
        let emulation: FakeAPIJSONValue = minor.map { ["emulationMajor": "1", "emulationMinor": $0] } ?? [:]
        let server = emulation.and(["gitVersion": .string(version)])
        return changed { $0.documents.append(["clientVersion": ["gitVersion": "v1.36.0"], "serverVersion": server]) }
    }
}

/// Vendor releases, managed control planes, and API servers that emulate an older version.
private enum VendorVersionCases {
    static let steps: [(present: String, wanted: String, nodes: Int)] = [
        ("v1.34.3+k3s1", "1.34.3+k3s2", 2), ("v1.34.3+rke2r1", "v1.34.3+rke2r3", 2), ("v1.33.1+k0s", "1.33.1", 0),
        ("v1.34.3+rke2r3", "1.34.3", 0), ("v1.34.3+rke2r3", "1.34.3+rke2r1", 0), ("v1.34.0-rc.1", "1.34.0", 2),
        ("v1.34.0-beta.2", "1.34.0-rc.0", 2), ("v1.34.5", "1.34.1", 0), ("v1.34.0", "1.34.0-rc.1", 0),
        ("v1.34.1-tke.4", "1.34.1-tke.2", 0),
    ]

    static let emulations: [(flags: [String], nodes: Int)] = [
        (["--emulated-version=1.35"], 0), (["--emulated-version=kube=1.35"], 0), (["--emulated-version", "1.35"], 0),
        (["--emulated-version=1.36"], 3), ([], 3),
    ]

    static let otherDistributions: [(present: String, wanted: String, fix: String)] = [
        ("v1.33.5+rke2r1", "1.34.1+k3s1", "remove +k3s1 from the version, or specify a release of RKE2"),
        ("v1.33.5+k3s1", "1.33.4+k0s.0", "remove +k0s.0 from the version, or specify a release of k3s"),
        ("v1.33.5", "1.34.1+rke2r1", "remove +rke2r1 from the version"),
    ]

    @PlanCases static var cases: [PlanCase] {
        for (present, wanted, nodes) in steps {
            PlanCase("a newer release of the vendor is an upgrade: \(present) to \(wanted)")
                .given(pair(at: present)).upgrade(to: wanted).takes(count: nodes)
        }
        let managed = TestCluster().nodes(["w-1"], version: "v1.30.4-eks-036c24b")
        PlanCase("under a managed control plane a patch needs no version of the API server")
            .given(managed).upgrade(to: "1.30.8").takes(["w-1"])
            .given(managed).upgrade(to: "1.31.3").takes([]).obstacle().advising("…--server-version…")
            .given(managed.withServerVersion("v1.31.1-eks-abc")).upgrade(to: "1.31.3").takes(["w-1"])
            .given(managed.withServerVersion("v1.31.1-eks-abc")).upgrade(to: "1.32.0").takes([])
        PlanCase("an API server that is newer than its kubelet is not taken back")
            .given(pair(at: "v1.31.4").withServerVersion("v1.33.2")).upgrade(to: "1.32.1").waves([])
            .obstacle(saying: "…API server downgrades are not supported…")
        let usual = pair(at: "v1.35.4")
        PlanCase("no kubelet becomes newer than what the API server behaves as")
            .given(usual.withServerVersion("v1.36.1", as: "35")).upgrade(to: "1.36.1").takes(count: 0)
            .given(usual.withServerVersion("v1.36.1", as: "36")).upgrade(to: "1.36.1").takes(count: 2)
        let two = usual.nodes(["cp-2"], labels: TestLabels.controlPlane).server(on: "cp-1").withServerVersion(
            "v1.36.1",
            as: "36"
        )
        for (flags, nodes) in emulations {
            PlanCase("an API server counts that behaves as an older version, whichever of them has answered: \(flags)")
                .given(two.server(on: "cp-2", flags: flags)).upgrade(to: "1.36.1").takes(count: nodes)
        }
        for (present, wanted, fix) in otherDistributions {
            PlanCase("no node becomes one of another distribution: \(present) to \(wanted)")
                .given(pair(at: present)).upgrade(to: wanted).waves([]).obstacle(on: "w-1", advising: fix)
        }
        let rke2 = pair(at: "v1.33.5+rke2r1")
        PlanCase("the verifier refuses a release of another distribution, and not one that names none")
            .given(pair(at: "v1.33.5+k3s1")).upgrade(to: "1.34.1+k3s1").takes(count: 2).verified(on: rke2).isRefused()
            .given(rke2).upgrade(to: "1.34.1").takes(count: 2)
        let k0s = pair(at: "v1.33.9+k0s")
        for wanted in ["1.36.2", "1.36.2+k0s.0"] {
            PlanCase("workers of k0s are never more than one minor behind: to \(wanted)")
                .given(k0s).upgrade(to: wanted).waves([["cp-1"], ["w-1"], ["cp-1"], ["w-1"], ["cp-1"], ["w-1"]])
                .holds { $0.waves.compactMap(\.version?.minor) == [34, 34, 35, 35, 36, 36] }
        }
        PlanCase("the way that other vendors allow is refused for k0s")
            .given(pair(at: "v1.33.4")).upgrade(to: "1.36.2").waves([["cp-1"], ["cp-1"], ["cp-1"], ["w-1"]])
            .verified(on: k0s).isRefused()
        let containers: FakeAPIJSONValue = [
            ["name": "kube-apiserver", "image": "registry.example/kube-apiserver:v1.36.1"],
            ["name": "healthcheck", "image": "registry.example/kube-apiserver-healthcheck:1.30.0"],
        ]
        PlanCase("the version of an API server is not that of the containers beside it")
            .given(usual.staticPods("kube-apiserver", on: ["cp-1"], spec: ["containers": containers]))
            .inCluster { $0.effectiveServerVersions == ["cp-1": Version(major: 1, minor: 36, patch: 1)] }
    }
}

/// Kubelets that `apt upgrade` made newer than their API servers, and old kubelets that may never be upgraded.
private enum KubeletVersionSkewCases {
    /// Three control-plane nodes and one worker.
    ///
    /// - Parameters:
    ///   - version: the version of the first kubelet, and of the others if `rest` is nil.
    ///   - server: the version of all API servers; nil if their pods are not visible.
    static func raised(to version: String = "v1.35.6", rest: String? = nil, server: String?) -> TestCluster {
        let nodes = TestCluster().nodes(["cp-1"], labels: TestLabels.controlPlane, version: version)
            .nodes(["cp-2", "cp-3"], labels: TestLabels.controlPlane, version: rest ?? version)
            .nodes(["w-1"], version: rest ?? version)
        return server.map { server in nodes.each(controlPlane) { $0.server(on: $1, server) } } ?? nodes
    }

    @PlanCases static var cases: [PlanCase] {
        let patched = "cp-1 v1.35.6, cp-2 v1.35.6, cp-3 v1.35.6"
        let twice = "cp-1 v1.35, cp-1 v1.36.1, cp-2 v1.35, cp-2 v1.36.1, cp-3 v1.35, cp-3 v1.36.1, w-1 v1.36.1"
        let upgrades: [(what: String, situation: TestCluster, target: String, visits: String)] = [
            ("a patch that the worker has already", raised(server: "v1.35.2"), "1.35.6", patched),
            ("one kubelet alone", raised(rest: "v1.34.3", server: "v1.34.3"), "1.35.6", "\(patched), w-1 v1.35.6"),
            ("API servers pass over no minor that only kubelets have", raised(server: "v1.34.3"), "1.36.1", twice),
            ("registries may number images as they like", raised(server: "v1.4.2"), "1.35.6", ""),
        ]
        for (what, situation, target, visits) in upgrades {
            PlanCase("a control-plane node is done once its API server is there too: \(what)")
                .given(situation).upgrade(to: target).obstacles([])
                .then { outcome in
                    let found = outcome.plan.waves.flatMap { wave in
                        wave.nodes.map { "\($0) \(wave.version?.description ?? "")" }
                    }
                    outcome.expect("visits", found.sorted().joined(separator: ", "), visits)
                }
        }
        for (rest, target) in [("v1.34.3", "1.35.6"), ("v1.35.6", "1.36.1")] {
            PlanCase("the verifier refuses a plan that takes the kubelets' word for the API servers: to \(target)")
                .given(raised(rest: rest, server: nil)).upgrade(to: target).holds { !$0.waves.isEmpty }
                .verified(on: raised(rest: rest, server: "v1.34.3")).isRefused()
        }
        PlanCase("a patch that the kubelet has passed is refused, with one that can be had")
            .given(raised(server: "v1.35.2")).upgrade(to: "1.35.4").waves([])
            .obstacle(on: "cp-1", advising: "choose v1.35.6 or newer…")

        let old = pair(at: "v1.35.3").nodes(["w-old"], version: "v1.31.2")
        PlanCase("a patch goes ahead, as it leaves an old kubelet no further behind")
            .given(old).upgrade(to: "1.35.6").takes(inAnyOrder: ["cp-1", "w-1", "w-old"]).obstacles([])
            .given(old).upgrade(to: "1.35.6").only("cp-1", "w-1").takes(["cp-1", "w-1"]).obstacles([])
        PlanCase("the next minor waits for an old kubelet that runs")
            .given(old).upgrade(to: "1.36.1").only("cp-1", "w-1").waves([])
            .obstacle(saying: "…w-old runs v1.31.2, which is too far behind v1.36.1…")
        PlanCase("a machine that is down holds nobody up, and is told with a way to be rid of it")
            .given(old.with("w-old", "status.conditions", [SpecBuilder.ready("Unknown")])).upgrade(to: "1.36.1")
            .takes(["cp-1", "w-1"]).obstacles([.nodeNotReady]).on("w-old")
            .reports(.versionSkew, times: 1).withSeverity(.warning).advising("…`kubectl delete node w-old`…")
        PlanCase("a virtual node has no kubelet that could be too old")
            .given(
                pair(at: "v1.35.3")
                    .nodes(["vk-hpc"], labels: ["type": "virtual-kubelet"], version: "v1.15.2-vk-v1.11.0")
            )
            .upgrade(to: "1.36.1").takes(["cp-1", "w-1"]).obstacles([])
    }
}

private enum ReleaseNoteCases {
    /// A node's runtime and OS, the current and target versions, and the minor version whose release note applies.
    static let machines: [(containerd: String, system: String, present: String, wanted: String, note: String?)] = [
        ("1.7.24", "Ubuntu 24.04.1 LTS", "1.37.2", "1.38.0", "1.38"),
        ("2.1.0", "Ubuntu 24.04.1 LTS", "1.37.2", "1.38.0", nil),
        ("1.7.24", "Ubuntu 24.04.1 LTS", "1.36.2", "1.37.0", nil),
        ("2.1.0", "Ubuntu 20.04.6 LTS", "1.34.2", "1.35.0", "1.35"),
        ("2.1.0", "Ubuntu 20.04.6 LTS", "1.35.0", "1.36.0", nil),
        ("2.1.0", "Amazon Linux 2", "1.34.2", "1.35.0", "1.35"),
        ("2.1.0", "Amazon Linux 2023.6.20250115", "1.34.2", "1.35.0", nil),
        ("2.1.0", "SUSE Linux Enterprise Server 15 SP5", "1.34.2", "1.35.0", "1.35"),
        ("2.1.0", "SUSE Linux Enterprise Server 15 SP6", "1.34.2", "1.35.0", nil),
        ("1.5.9", "Ubuntu 22.04.1 LTS", "1.25.4", "1.26.15", "1.26"),
        ("1.6.8", "Ubuntu 22.04.1 LTS", "1.25.4", "1.26.15", nil),
    ]

    /// The etcd versions on three control-plane nodes, the current and target versions, and the nodes that must upgrade
    /// etcd first.
    static let members: [(releases: [String], present: String, wanted: String, blocked: [String])] = [
        (["3.5.21-0", "3.5.21-0", "3.5.26-0"], "1.33.4", "1.34.2", ["cp-1", "cp-2"]),
        (["v3.5.21-k3s1-build20250612", "v3.5.26", "v3.5.26"], "1.33.4", "1.34.2", ["cp-1"]),
        (["3.5.26-0", "3.5.27-0", "3.5.26-0"], "1.33.4", "1.34.2", []),
        (["3.6.4-0", "3.5.21-0", "3.5.21-0"], "1.33.4", "1.34.2", []),
        (["3.5.21-0", "3.5.21-0", "3.5.21-0"], "1.32.4", "1.33.9", []),
        (["3.5.21-0", "3.5.21-0", "3.5.21-0"], "1.34.1", "1.34.2", []),
        (["latest", "latest", "latest"], "1.33.4", "1.34.2", []),
    ]

    static let ebs: FakeAPIJSONValue = ["awsElasticBlockStore": ["volumeID": "v"]]

    /// A cluster with volume types that Kubernetes 1.31 removed.
    static func ceph(at version: String) -> TestCluster {
        let volumes: FakeAPIJSONValue = [["name": "data", "rbd": ["image": "x"]], ["name": "none", "gitRepo": .null]]
        return TestCluster().nodes(twoWorkers, version: version).volume("disk", ebs, mode: nil)
            .each(["media", "music"]) { $0.volume($1, ["cephfs": ["path": "/"]], mode: "ReadWriteMany") }
            .pod("shop/db-0", on: "w-1", of: "StatefulSet", spec: ["volumes": volumes])
    }

    @PlanCases static var cases: [PlanCase] {
        for (containerd, system, present, wanted, note) in machines {
            let info = [
                "kubeletVersion": present, "containerRuntimeVersion": "containerd://\(containerd)", "osImage": system,
            ]
            PlanCase(
                "the notes of a version are told where a node concerns them: \(containerd) on \(system) to \(wanted)"
            )
            .given(TestCluster().nodes(["w-1"], status: ["nodeInfo": FakeAPIJSONValue(info)])).upgrade(to: wanted)
            .reports(.versionNote, times: note == nil ? 0 : 1).saying("…as of Kubernetes \(note ?? ""), the kubelet…")
        }
        for (releases, present, wanted, blocked) in members {
            let stores = TestCluster().nodes(controlPlane, labels: TestLabels.controlPlane, version: "v\(present)")
                .each(zip(controlPlane, releases)) { $0.program("etcd", $1.1, on: $1.0) }
            PlanCase("etcd 3.6 waits until no member is older than 3.5.26: \(releases) from \(present)")
                .given(stores).upgrade(to: wanted)
                .takes(count: blocked.isEmpty ? 3 : 0)
                .finds(times: blocked.isEmpty ? 0 : 1) { $0.rule == .versionNote && $0.severity == .obstacle }
                .saying("\(blocked.joined(separator: ", ")) run… etcd…")
                .given(stores).upgrade(to: wanted).waiving(.versionNote, blocked).waves(count: 3)
        }
        let manifest: FakeAPIJSONValue = #"{"apiVersion":"policy/v1beta1","kind":"PodDisruptionBudget","metadata":{}}"#
        let applied = TestCluster().nodes(["w-1"], version: "v1.24.9")
            .object("CronJob", "shop/report", api: "batch/v1beta1")
            .object("PodDisruptionBudget", "shop/web")
            .with("web", "metadata.annotations", ["kubectl.kubernetes.io/last-applied-configuration": manifest])
        PlanCase("a manifest in a version of the API that the upgrade removes is named")
            .given(applied).upgrade(to: "1.25.1").reports(.removedAPI, times: 2)
            .saying("…Kubernetes 1.25 no longer serves…")
            .finds {
                $0.message.hasPrefix("the object PodDisruptionBudget shop/web was last written through policy/v1beta1")
            }
        let users = [
            ("PersistentVolume media", "cephfs"), ("PersistentVolume music", "cephfs"), ("pod shop/db-0", "rbd"),
        ]
        let messages = users.map { "\($0) uses volume type \($1), which Kubernetes 1.31 cannot mount" }
        PlanCase("volumes that no node mounts after the upgrade are named")
            .given(ceph(at: "v1.30.8")).upgrade(to: "1.31.1").reports(.removedVolume, times: 3)
            .then { $0.expect("messages", $0.findings.map(\.message), messages) }
            .given(ceph(at: "v1.29.8")).upgrade(to: "1.30.1").never(.removedVolume)
            .given(ceph(at: "v1.31.4")).upgrade(to: "1.32.1").never(.removedVolume)
        let amazon = TestCluster().nodes(twoWorkers, version: "v1.24.9").volume("disk", ebs, mode: nil)
            .pod("shop/db-0", on: "w-1", of: nil, spec: ["volumes": [ebs.and(["name": "d"])]])
        PlanCase("a volume that only a driver mounts is named with the nodes that lack it")
            .given(amazon, amazon.driver("ebs.csi.aws.com", on: twoWorkers)).upgrade(to: "1.25.1").never(.removedVolume)
            .given(amazon.driver("ebs.csi.aws.com", on: ["w-2"])).upgrade(to: "1.25.1")
            .reports(.removedVolume, times: 2).saying("…ebs.csi.aws.com, which is missing on w-1")
    }
}
