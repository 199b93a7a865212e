import ClusterModel

/// Recognizes the PDBs that a Kubernetes operator uses to delay a drain. Such a PDB blocks all evictions until the
/// operator has prepared or moved the pods.
///
/// The selectors come from each operator's source code. They must not match its ordinary PDBs, such as those for
/// connection poolers. The operator never relaxes those.
extension DisruptionBudget.ManagingOperator {
    init?(of selector: LabelSelector?) {
        guard let selector else { return nil }
        let known: [(LabelSelector) -> Self?] = [
            Self.longhorn, Self.kubeVirt, Self.strimzi, Self.cloudNativePG, Self.zalando, Self.rook, Self.portworx,
            Self.elastic,
        ]
        guard let managingOperator = known.lazy.compactMap({ $0(selector) }).first else { return nil }
        self = managingOperator
    }

    /// Recognizes Longhorn's PDBs. Source: `generateInstanceManagerPDBManifest` in
    /// `controller/instance_manager_controller.go`.
    private static func longhorn(_ selector: LabelSelector) -> Self? {
        guard selector.value(of: "longhorn.io/component") == "instance-manager" else { return nil }
        return Self(
            name: "Longhorn",
            actionText: "removes the PDB once the node is cordoned and the pods using Longhorn volumes are gone"
        )
    }

    /// Recognizes the PDBs of KubeVirt up to 1.6. Source: `createPDB` in `disruptionbudget.go`. If a VM's disks are not
    /// shared between nodes, KubeVirt's webhook denies the eviction.
    private static func kubeVirt(_ selector: LabelSelector) -> Self? {
        guard selector.value(of: "kubevirt.io/created-by") != nil else { return nil }
        return Self(
            name: "KubeVirt",
            actionText: "migrates the virtual machine to another node on eviction",
            migratesLive: true
        )
    }

    /// Recognizes Strimzi's PDBs for the pods that its Drain Cleaner moves. Source: `matchingLabel` in
    /// `ValidatingWebhook.java` of the Drain Cleaner.
    private static func strimzi(_ selector: LabelSelector) -> Self? {
        guard let name = selector.value(of: StrimziDrainCleaner.label), !StrimziDrainCleaner.suffix(of: name).isEmpty
        else {
            return nil
        }
        return Self(
            name: "Strimzi",
            actionText: """
                restarts the pod on another node when an eviction is requested, provided that the Strimzi Drain \
                Cleaner is running
                """
        )
    }
}

/// Recognizes the PDBs of Kubernetes operators for databases and storage systems, whose pods replicate each other's
/// data.
extension DisruptionBudget.ManagingOperator {
    /// Recognizes the PDB for the primary of CloudNativePG, or of EDB's operator that derives from it. Source:
    /// `BuildPrimaryPodDisruptionBudget` in `pkg/specs/poddisruptionbudget.go`. Until CloudNativePG 1.24, the key of
    /// the role label had no domain prefix.
    private static func cloudNativePG(_ selector: LabelSelector) -> Self? {
        for (name, domain) in [("CloudNativePG", "cnpg.io"), ("EDB Postgres for Kubernetes", "k8s.enterprisedb.io")] {
            let roles = ["\(domain)/instanceRole", "role"]
            guard let cluster = selector.value(of: "\(domain)/cluster"),
                let role = roles.first(where: { selector.value(of: $0) == "primary" })
            else { continue }
            return Self(
                name: name,
                actionText: "switches over once the node is cordoned, but only if the database has a second instance",
                // Select the database instances: the pods with both the cluster label and a role label. Pods of the
                // connection pooler have the cluster label too, but no role label.
                failoverPeers: LabelSelector(matchLabels: ["\(domain)/cluster": cluster], having: role),
                fix: "add a second instance to the database's Cluster resource, or set its enablePDB to false"
            )
        }
        return nil
    }

    /// Recognizes the PDBs that Zalando's postgres-operator relaxes to allow an eviction. Source:
    /// `generatePrimaryPodDisruptionBudget` and `generateCriticalOpPodDisruptionBudget` in `pkg/cluster/k8sres.go`.
    ///
    /// With `pdb_master_label_selector` off, the primary's PDB selects all instances and is never relaxed.
    private static func zalando(_ selector: LabelSelector) -> Self? {
        let (name, role) = ("Zalando's postgres-operator", "spilo-role")
        if selector.value(of: "critical-operation") == "true" {
            return Self(
                name: name,
                actionText:
                    "blocks eviction of pods labeled critical-operation, such as during a database upgrade",
                condition: "the critical-operation label is removed from the pods"
            )
        }
        let others = selector.matchLabels.filter { $0.key != role }
        guard selector.value(of: role) == "master", !others.isEmpty else { return nil }
        return Self(
            name: name,
            actionText: "switches over once the node is cordoned, but only if the database has a second instance",
            failoverPeers: LabelSelector(matchLabels: others, having: role),
            fix: "set numberOfInstances to 2 in the database's postgresql object"
        )
    }

    /// Recognizes Rook's PDBs for Ceph OSDs and monitors. Rook never changes the PDBs of its other pods. Source:
    /// `pkg/operator/ceph/disruption/clusterdisruption/osd.go` and `cluster/mon/drain.go`.
    private static func rook(_ selector: LabelSelector) -> Self? {
        let app = selector.value(of: "app")
        if app == "rook-ceph-mon" {
            return Self(
                name: "Rook",
                actionText: "allows a Ceph monitor to be evicted only while the other monitors are in quorum",
                condition: "all Ceph monitors are in quorum",
                guardsQuorum: true
            )
        }
        let isOfFailureDomain = selector.matchLabels.keys.contains { $0.hasPrefix("topology-location-") }
        guard app == "rook-ceph-osd" || isOfFailureDomain else { return nil }
        return Self(
            name: "Rook",
            actionText: "allows evictions on one node at a time, and waits for Ceph to recover between nodes",
            requiredHealthyPods: LabelSelector(matchLabels: ["app": "rook-ceph-osd"]),
            releasesWholeNodes: true
        )
    }

    /// Recognizes Portworx's PDBs, one for each storage node. Source: `updateMinAvailableForNodePDB` in
    /// `disruption_budget.go`.
    private static func portworx(_ selector: LabelSelector) -> Self? {
        guard selector.value(of: "operator.libopenstorage.org/node-name") != nil else { return nil }
        return Self(
            name: "Portworx",
            actionText: "lifts the PDB once the node is cordoned and the storage cluster can tolerate losing that node"
        )
    }

    /// Recognizes the PDBs of Elastic Cloud on Kubernetes (ECK). Source: `buildPDBSpec` and `selectorForStatefulSets`
    /// in `pkg/controller/elasticsearch/pdb`.
    private static func elastic(_ selector: LabelSelector) -> Self? {
        let domain = "elasticsearch.k8s.elastic.co"
        let keys = Set(selector.matchLabels.keys).union(selector.matchExpressions.map(\.key))
        guard selector.value(of: "\(domain)/cluster-name") != nil,
            keys.isSubset(of: ["\(domain)/cluster-name", "\(domain)/statefulset-name"])
        else { return nil }
        return Self(
            name: "ECK",
            actionText: """
                allows one eviction at a time, provided that Elasticsearch is green and every role has more than one \
                node
                """,
            condition: "Elasticsearch is green"
        )
    }
}

/// Recognizes the Kafka and ZooKeeper pods that Strimzi's Drain Cleaner moves. It checks the suffix of their
/// `strimzi.io/name` label.
enum StrimziDrainCleaner {
    static let label = "strimzi.io/name"

    /// Returns `-kafka` or `-zookeeper` if the `strimzi.io/name` label ends with it. Otherwise empty.
    static func suffix(of name: String) -> String { ["-kafka", "-zookeeper"].first(where: name.hasSuffix) ?? "" }
}

extension LabelSelector {
    /// Selects pods that have all of these labels, and any value for `key`.
    fileprivate init(matchLabels: Labels, having key: String) {
        self.init(matchLabels: matchLabels, matchExpressions: [Requirement(key: key, operator: .exists)])
    }

    /// The single value that the selector accepts for a label, from `matchLabels` or from an `In` expression.
    fileprivate func value(of key: String) -> String? {
        if let value = matchLabels[key] { return value }
        let wanted = matchExpressions.first { $0.key == key && $0.operator == .in && $0.values.count == 1 }
        return wanted?.values.first
    }
}
