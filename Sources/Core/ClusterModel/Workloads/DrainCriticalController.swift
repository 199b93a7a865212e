/// A cluster component that must work for a drain to succeed. Examples are a scheduler, a workload controller, a CSI
/// controller, or a Kubernetes operator that relaxes its PDBs for a drain.
package struct DrainCriticalController: Hashable, Sendable {
    /// The usual names of the component's workload or static pods, without the prefix of a Helm release.
    private var names: [String]
    /// The component's name if it is a Kubernetes operator that relaxes its PDBs for a drain. See
    /// `DisruptionBudget.ManagingOperator`.
    private var operatorName: String?
    /// The workload kinds whose pods this component creates.
    private var kinds: Set<String>
    /// The name suffix of the CSI driver whose volumes this component attaches.
    private var driver: String?
    /// The `schedulerName` that this component serves. Empty for the default scheduler.
    private var schedulerName: String?

    private init(
        _ names: String...,
        operatorName: String? = nil,
        kinds: Set<String> = [],
        driver: String? = nil,
        schedulerName: String? = nil
    ) {
        (self.names, self.operatorName, self.kinds, self.driver) = (names, operatorName, kinds, driver)
        self.schedulerName = schedulerName
    }

    var name: String { names[0] }

    private static let all = [
        Self("kube-scheduler", schedulerName: ""),
        Self(
            "kube-controller-manager",
            kinds: ["ReplicaSet", "ReplicationController", "StatefulSet", "DaemonSet", "Job"]
        ),
        Self("cnpg-controller-manager", "cloudnative-pg", operatorName: "CloudNativePG", kinds: ["Cluster"]),
        Self("postgresql-operator-controller-manager", operatorName: "EDB Postgres for Kubernetes"),
        Self("strimzi-cluster-operator", operatorName: "Strimzi", kinds: ["StrimziPodSet"]),
        Self("strimzi-drain-cleaner", operatorName: "Strimzi"),
        Self("postgres-operator", operatorName: "Zalando's postgres-operator"),
        Self("virt-controller", operatorName: "KubeVirt", kinds: ["VirtualMachineInstance"]),
        Self("rook-ceph-operator", operatorName: "Rook"),
        Self("longhorn-manager", operatorName: "Longhorn"),
        Self("portworx-operator", operatorName: "Portworx"),
        Self("elastic-operator", operatorName: "ECK"),
        Self("kruise-controller-manager", kinds: ["CloneSet"]),
        Self("ebs-csi-controller", driver: "ebs.csi.aws.com"),
        Self("csi-azuredisk-controller", driver: "disk.csi.azure.com"),
        Self("csi-gce-pd-controller", driver: "pd.csi.storage.gke.io"),
        Self("vsphere-csi-controller", driver: "csi.vsphere.vmware.com"),
        Self(
            "csi-cinder-controllerplugin",
            "openstack-cinder-csi-controllerplugin",
            driver: "cinder.csi.openstack.org"
        ),
        Self("hcloud-csi-controller", driver: "csi.hetzner.cloud"),
        Self("csi-do-controller", driver: "dobs.csi.digitalocean.com"),
        Self("csi-attacher", driver: "driver.longhorn.io"),
        Self("csi-rbdplugin-provisioner", driver: "rbd.csi.ceph.com"),
    ]

    /// The names of all known components, CSI drivers, network plugins and server products, grouped by the first word of the name.
    private static let publicNames = Dictionary(
        grouping: all.flatMap { $0.names + ($0.driver.map { [$0] } ?? []) } + networkPlugins
            + KnownServerProducts.names,
        by: \.firstWord
    )

    /// Returns the well-known component name at the start of `text`. An anonymized snapshot may keep such a name,
    /// because it is not private.
    package static func publicName(atStartOf text: Substring) -> Substring? {
        let names = publicNames[text.firstWord]?.filter { name in
            text.hasPrefix(name) && text.dropFirst(name.count).first?.isLetter != true
        }
        return names?.map(\.count).max().map(text.prefix)
    }

    private static let byName = Dictionary(
        all.flatMap { program in program.names.map { ($0, program) } },
        uniquingKeysWith: { first, _ in first }
    )

    /// The last word of each known component name, such as `operator`. Used to rule out other workloads quickly.
    private static let lastWords = Set(byName.keys.map { String($0[...].lastWord) })

    /// Recognizes a known component or a custom scheduler by the name of its workload.
    ///
    /// - Parameter schedulers: The `schedulerName` values in use. A scheduler's workload usually has the same name.
    fileprivate init?(_ workload: String, _ schedulers: Set<String>) {
        if let known = Self(workload: workload) {
            self = known
            return
        }
        let names = [workload, workload.hasSuffix("-scheduler") ? String(workload.dropLast(10)) : workload]
        let found = schedulers.filter { name in names.contains { $0 == name || $0.hasSuffix("-\(name)") } }
        guard let found = found.min() else { return nil }
        self.init(found, schedulerName: found)
    }

    /// Recognizes a known component by the name of its workload. Ignores a prefix, such as the name of a Helm release
    /// or a namespace, and a version suffix such as `-v0.45.0`.
    private init?(workload: String) {
        let end = workload.versionSuffixIndex(startingWith: "-v")
        var rest = end.map { workload[..<$0] } ?? workload[...]
        guard Self.lastWords.contains(String(rest.lastWord)) else { return nil }
        while true {
            if let program = Self.byName[String(rest)] {
                self = program
                return
            }
            guard let dash = rest.firstIndex(of: "-") else { return nil }
            rest = rest[rest.index(after: dash)...]
        }
    }

    fileprivate func schedules(_ pod: Pod) -> Bool { schedulerName == pod.schedulerName ?? "" }

    fileprivate var isScheduler: Bool { schedulerName != nil }

    func relaxes(budgetsOf managingOperator: String) -> Bool { self.operatorName == managingOperator }

    fileprivate func creates(podsOf kind: String) -> Bool { kinds.contains(kind) }

    fileprivate func attaches(_ volume: Volume) -> Bool {
        guard let driver, let own = volume.driver else { return false }
        return own.hasSuffix(driver)
    }
}

extension StringProtocol {
    fileprivate var firstWord: String { String(prefix { $0.isLetter || $0.isNumber }) }
}

extension Substring {
    /// The text after the last dash.
    fileprivate var lastWord: Substring {
        utf8.lastIndex(of: UInt8(ascii: "-")).map { self[utf8.index(after: $0)...] } ?? self
    }
}

extension String {
    /// Returns the index at which a version suffix begins, such as `-v0.45.0` in `operator-v0.45.0`. Nil if the name
    /// has no such suffix.
    fileprivate func versionSuffixIndex(startingWith beginning: String) -> String.Index? {
        guard let dash = utf8.lastIndex(of: UInt8(ascii: "-")), self[dash...].hasPrefix(beginning) else { return nil }
        return self[dash...].dropFirst(beginning.count).first?.isNumber == true ? dash : nil
    }
}

/// A component that drains need, but that has no healthy pod. Examples are a scheduler and a CSI controller.
package struct UnhealthyDrainCriticalController: Hashable, Sendable {
    let component: DrainCriticalController
    /// For example `Deployment cnpg-system/cnpg-controller-manager has 0 replicas`.
    package let reason: LocalizableMessage
    package let fix: LocalizableMessage

    /// Returns the risk of evicting `pod` while this component is down: the pod might not start again. Nil if the pod
    /// does not need the component.
    func risk(for pod: Pod, with volumes: [Volume]) -> EvictionRisk? {
        let loss: LocalizableMessage
        if component.isScheduler {
            guard component.schedules(pod) else { return nil }
            loss = "no new pod can be scheduled"
        } else if let kind = pod.owner?.kind, component.creates(podsOf: kind) {
            loss = "pods owned by a \(kind) cannot be recreated"
        } else if let volume = volumes.first(where: component.attaches) {
            loss = "the volume of PVC \(volume.claim) cannot be attached to another node"
        } else {
            return nil
        }
        return .forbidden(why: "\(loss) right now, because \(reason)", fix: fix)
    }
}

extension Cluster {
    /// The components that drains need, but that have no healthy pod. Examples are schedulers and CSI controllers. Only
    /// components that appear in the snapshot are listed.
    package var unavailableComponents: [UnhealthyDrainCriticalController] {
        cachedUnavailableComponents ?? findUnavailableComponents()
    }

    /// Whether the cluster has a pod of this Kubernetes operator, healthy or not.
    package func hasPod(of managingOperator: DisruptionBudget.ManagingOperator) -> Bool {
        templateRanges.contains { row in
            let first = pods[row.lowerBound]
            let name = first.workload?.name ?? first.id.name
            return DrainCriticalController(name, [])?.relaxes(budgetsOf: managingOperator.name) == true
        }
    }

    private func findUnavailableComponents() -> [UnhealthyDrainCriticalController] {
        let schedulers = Set(templateRanges.compactMap { pods[$0.lowerBound].schedulerName })
        var broken: [DrainCriticalController: Pod] = [:]
        var running: Set<DrainCriticalController> = []
        for row in templateRanges {
            let first = pods[row.lowerBound]
            let name = first.isMirror ? first.staticPodName : first.workload?.name ?? first.id.name
            guard let program = DrainCriticalController(name, schedulers) else { continue }
            for index in row where !pods[index].isFinished {
                if pods[index].isHealthy {
                    running.insert(program)
                } else {
                    broken[program] = broken[program] ?? pods[index]
                }
            }
        }
        var absent: [DrainCriticalController: UnhealthyDrainCriticalController] = [:]
        for workload in workloads.values where workload.replicas == 0 {
            guard let program = DrainCriticalController(workload.id.name, schedulers) else { continue }
            absent[program] = UnhealthyDrainCriticalController(
                component: program,
                reason: "\(workload.id) has 0 replicas",
                fix: "scale up \(workload.id) first"
            )
        }
        for (program, pod) in broken {
            absent[program] = UnhealthyDrainCriticalController(
                component: program,
                reason: "no \(program.name) pod is Ready (see \(pod.id))",
                fix: "wait for \(pod.id) to become Ready, or fix it if it does not recover"
            )
        }
        return absent.filter { !running.contains($0.key) }.values.sorted { $0.component.name < $1.component.name }
    }
}

extension Cluster {
    /// The unhealthy CNI and CSI pods on Ready nodes, sorted by node. The scheduler still uses these nodes, but new
    /// pods cannot start there.
    package var unhealthyNodeAgents: [Pod] {
        let agents = podIndices { $0.isDaemon && $0.workload.map(DrainCriticalController.isNodeAgent) ?? false }
        return agents.map { pods[$0] }.filter { pod in
            !pod.isHealthy && !pod.isFinished && pod.node.flatMap(node)?.ready == true
        }.sorted { ($0.node ?? "", $0.id) < ($1.node ?? "", $1.id) }
    }

    /// The CSI DaemonSets that a node lacks, although its CSINode lists their drivers. A CSINode keeps a driver after
    /// the plugin is gone, so the scheduler still sends pods with such volumes there.
    ///
    /// A node counts only if it has fewer plugins than drivers, and a node with the same drivers has more plugins.
    package var missingStoragePlugins: [(node: String, plugin: WorkloadID)] {
        var plugins: [String: Set<WorkloadID>] = [:]
        for index in podIndices(whereTemplate: { $0.isDaemon && $0.workload?.isStoragePlugin == true }) {
            guard let node = pods[index].node, let workload = pods[index].workload else { continue }
            plugins[node, default: []].insert(workload)
        }
        let groups = Dictionary(grouping: nodes.filter(\.ready).map(\.name).sorted()) {
            Set(volumeLimits[$0, default: [:]].keys)
        }
        return groups.flatMap { drivers, names -> [(node: String, plugin: WorkloadID)] in
            let most = names.map { plugins[$0, default: []] }.max { $0.count < $1.count } ?? []
            return names.compactMap { node in
                let own = plugins[node, default: []]
                guard own.count < min(drivers.count, most.count) else { return nil }
                return most.subtracting(own).min().map { (node, $0) }
            }
        }.sorted { $0.node < $1.node }
    }
}

extension DrainCriticalController {
    fileprivate static func isNodeAgent(_ workload: WorkloadID) -> Bool {
        networkPlugins.contains { workload.name.hasPrefix($0) } || workload.isStoragePlugin
    }

    /// The name prefixes of the DaemonSets of network plugins.
    private static let networkPlugins = [
        "antrea-agent", "aws-node", "azure-cns", "calico-node", "canal", "cilium", "kindnet", "kube-flannel",
        "kube-ovn-cni",
        "kube-router", "ovnkube-node", "rke2-canal", "weave-net",
    ]
}

extension WorkloadID {
    fileprivate var isStoragePlugin: Bool { name.split(separator: "-").contains("csi") }
}

extension Pod {
    /// The pod's custom scheduler. Nil for the default scheduler.
    fileprivate var schedulerName: String? {
        for case .scheduler(let name) in evictionRisks { return name }
        return nil
    }

    /// The name in the static pod's manifest, without the node suffix that the kubelet adds.
    fileprivate var staticPodName: String {
        let end = node.map { "-\($0)" } ?? ""
        return id.name.hasSuffix(end) ? String(id.name.dropLast(end.count)) : id.name
    }
}
