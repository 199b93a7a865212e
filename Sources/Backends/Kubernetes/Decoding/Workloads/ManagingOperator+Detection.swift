import ClusterModel

/// Operators that keep a budget at zero so that nobody but they moves their pods; told by the selectors that they write.
///
/// A vendor's other budgets, such as those of poolers, connectors, exporters and dashboards, are ordinary ones: nobody lifts
/// them. Each selector below was found in the source of its operator.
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

    /// Longhorn: `generateInstanceManagerPDBManifest` in `controller/instance_manager_controller.go`.
    private static func longhorn(_ selector: LabelSelector) -> Self? {
        guard selector.value(of: "longhorn.io/component") == "instance-manager" else { return nil }
        return Self(
            name: "Longhorn",
            actionText: "takes it away once the node is cordoned and the users of its volumes have left"
        )
    }

    /// KubeVirt until its 1.6: `createPDB` in `disruptionbudget.go`. Without shared disks its webhook denies the eviction.
    private static func kubeVirt(_ selector: LabelSelector) -> Self? {
        guard selector.value(of: "kubevirt.io/created-by") != nil else { return nil }
        return Self(
            name: "KubeVirt",
            actionText: "migrates the virtual machine to another node when it is to be evicted",
            migratesLive: true
        )
    }

    /// Strimzi: `matchingLabel` in `ValidatingWebhook.java` of the Drain Cleaner, which looks after no other pods.
    private static func strimzi(_ selector: LabelSelector) -> Self? {
        guard let name = selector.value(of: StrimziDrainCleaner.label), !StrimziDrainCleaner.suffix(of: name).isEmpty
        else {
            return nil
        }
        return Self(
            name: "Strimzi",
            actionText: "restarts the pod elsewhere when it is to be evicted, if its Drain Cleaner runs"
        )
    }
}

/// Those of databases and stores, whose pods keep copies of each other's data.
extension DisruptionBudget.ManagingOperator {
    /// CloudNativePG, and what EDB makes of it: `BuildPrimaryPodDisruptionBudget` in `pkg/specs/poddisruptionbudget.go`. Until
    /// 1.24 the role had a label without a domain.
    private static func cloudNativePG(_ selector: LabelSelector) -> Self? {
        for (name, domain) in [("CloudNativePG", "cnpg.io"), ("EDB Postgres for Kubernetes", "k8s.enterprisedb.io")] {
            let roles = ["\(domain)/instanceRole", "role"]
            guard let cluster = selector.value(of: "\(domain)/cluster"),
                let role = roles.first(where: { selector.value(of: $0) == "primary" })
            else { continue }
            return Self(
                name: name,
                actionText: "lets another instance take over once the node is cordoned",
                // Its poolers have the label of the cluster too, and no role.
                peers: LabelSelector(matchLabels: ["\(domain)/cluster": cluster], having: role),
                fix: "give its Cluster a second instance, or set enablePDB to false there"
            )
        }
        return nil
    }

    /// Zalando's postgres-operator: `generatePrimaryPodDisruptionBudget` and `generateCriticalOpPodDisruptionBudget` in
    /// `pkg/cluster/k8sres.go`. Without `pdb_master_label_selector` the first one counts all instances, and is never lifted.
    private static func zalando(_ selector: LabelSelector) -> Self? {
        let (name, role) = ("Zalando's postgres-operator", "spilo-role")
        if selector.value(of: "critical-operation") == "true" {
            return Self(
                name: name,
                actionText:
                    "lets no pod go that has the label critical-operation, as during an upgrade of the database",
                condition: "that label is gone from its pods"
            )
        }
        let others = selector.matchLabels.filter { $0.key != role }
        guard selector.value(of: role) == "master", !others.isEmpty else { return nil }
        return Self(
            name: name,
            actionText: "lets another instance take over once the node is cordoned",
            peers: LabelSelector(matchLabels: others, having: role),
            fix: "set numberOfInstances to 2 in its postgresql object"
        )
    }

    /// Rook: `pkg/operator/ceph/disruption/clusterdisruption/osd.go`, and `cluster/mon/drain.go` for monitors. Those of its other
    /// pods never change.
    private static func rook(_ selector: LabelSelector) -> Self? {
        let app = selector.value(of: "app")
        if app == "rook-ceph-mon" {
            return Self(
                name: "Rook",
                actionText: "lets a monitor of Ceph go while the others are in quorum",
                condition: "all monitors of Ceph are in quorum"
            )
        }
        let isOfFailureDomain = selector.matchLabels.keys.contains { $0.hasPrefix("topology-location-") }
        guard app == "rook-ceph-osd" || isOfFailureDomain else { return nil }
        return Self(
            name: "Rook",
            actionText: "lets one node's pods go together, and the next ones once Ceph is whole again",
            requiredHealthyPods: LabelSelector(matchLabels: ["app": "rook-ceph-osd"]),
            releasesWholeNodes: true
        )
    }

    /// Portworx: `updateMinAvailableForNodePDB` in `disruption_budget.go`: one for each storage node.
    private static func portworx(_ selector: LabelSelector) -> Self? {
        guard selector.value(of: "operator.libopenstorage.org/node-name") != nil else { return nil }
        return Self(
            name: "Portworx",
            actionText: "lifts it once the node is cordoned and the other storage nodes can do without it"
        )
    }

    /// ECK: `buildPDBSpec` and `selectorForStatefulSets` in `pkg/controller/elasticsearch/pdb`.
    private static func elastic(_ selector: LabelSelector) -> Self? {
        let domain = "elasticsearch.k8s.elastic.co"
        let keys = Set(selector.matchLabels.keys).union(selector.matchExpressions.map(\.key))
        guard selector.value(of: "\(domain)/cluster-name") != nil,
            keys.isSubset(of: ["\(domain)/cluster-name", "\(domain)/statefulset-name"])
        else { return nil }
        return Self(
            name: "ECK",
            actionText: "lets one pod go at a time while Elasticsearch is green, and no role has one node only",
            condition: "Elasticsearch is green"
        )
    }
}

/// Which pods Strimzi's Drain Cleaner moves: brokers of Kafka and nodes of ZooKeeper, by the ends of their names.
enum StrimziDrainCleaner {
    static let label = "strimzi.io/name"

    /// The part of the name by which it knows them; empty for other pods.
    static func suffix(of name: String) -> String { ["-kafka", "-zookeeper"].first(where: name.hasSuffix) ?? "" }
}

extension LabelSelector {
    /// Those with all of these labels, and with any value of `key`.
    fileprivate init(matchLabels: Labels, having key: String) {
        self.init(matchLabels: matchLabels, matchExpressions: [Requirement(key: key, operator: .exists)])
    }

    /// The only value of the label that it accepts, whether it says so as a plain label or as an expression.
    fileprivate func value(of key: String) -> String? {
        if let value = matchLabels[key] { return value }
        let wanted = matchExpressions.first { $0.key == key && $0.operator == .in && $0.values.count == 1 }
        return wanted?.values.first
    }
}
