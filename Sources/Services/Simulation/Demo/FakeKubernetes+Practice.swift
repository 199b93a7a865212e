import ClusterModel

extension FakeKubernetes {
    private static let controlPlaneNodes = ["cp-1", "cp-2", "cp-3"]
    private static let ledgerBudget = ObjectKey(namespace: "payments", name: "ledger")

    /// Builds the demo cluster for use in real time. Its pods start and stop quickly, and its clock is not ahead of
    /// `now`.
    static func practice(seed: UInt64, at now: Instant) -> FakeKubernetes {
        var options = FakeKubernetesOptions()
        options.startDelay = .milliseconds(500) ... .seconds(1)
        options.readyDelay = .milliseconds(500) ... .milliseconds(1500)
        options.stopDelay = .milliseconds(500) ... .milliseconds(1500)
        var cluster = demo(seed: seed, startingAt: now + .seconds(-3600), options: options)
        cluster.create(FakeAPIObject.budget(ledgerBudget.namespace, ledgerBudget.name, minAvailable: 2))
        // `evenkeel doctor` reads the version of etcd from its image.
        for node in controlPlaneNodes {
            cluster.update(.pod, ObjectKey(namespace: "kube-system", name: "etcd-\(node)")) { pod in
                var container = pod["spec", "containers"]?.array?.first ?? [:]
                container["image"] = "registry.k8s.io/etcd:3.6.11-0"
                pod["spec", "containers"] = .array([container])
            }
        }
        for node in PracticeCluster.nodeNames {
            cluster.update(.node, ObjectKey(name: node)) {
                $0["status", "nodeInfo", "containerRuntimeVersion"] = "containerd://2.1.4"
            }
        }
        cluster.updateServerVersion()
        cluster.advanceUntilIdle()
        return cluster
    }

    /// The one API server stands for three, and has the version of the oldest.
    private mutating func updateServerVersion() {
        let versions = objects(.node).filter { Self.controlPlaneNodes.contains($0.key.name) }
            .compactMap { Version($0.object["status", "nodeInfo", "kubeletVersion"]?.string ?? "") }
        options.serverVersion = versions.min() ?? options.serverVersion
    }

    /// The workload of this PDB has three pods.
    mutating func setLedgerBudget(allowsEvictions: Bool) {
        update(.budget, Self.ledgerBudget) { $0["spec", "minAvailable"] = FakeAPIJSONValue(allowsEvictions ? 2 : 3) }
    }

    /// Makes the node show what has changed on its practice machine.
    mutating func report(_ new: PracticeMachine.State, after old: PracticeMachine.State, of node: String) {
        if let version = new.version, version != old.version {
            setKubeletVersion(node: node, version: version)
            updateServerVersion()
        }
        if new.isUp, !old.isUp || new.bootID != old.bootID {
            rebootUnnoticed(node: node, kubeletAfter: .zero, bootID: new.bootID)
        } else if old.isUp, !new.isUp {
            // The machine stays down until a later call ends the outage.
            reboot(node: node, duration: .seconds(365 * 86_400))
        }
    }
}
