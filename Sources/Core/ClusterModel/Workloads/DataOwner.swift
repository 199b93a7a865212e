/// A custom resource that manages data, such as an Elasticsearch or a CephCluster.
///
/// Its pods can be Ready long before their data is in sync again. Only the custom resource shows that.
package struct DataOwner: Hashable, Sendable, Comparable, CustomStringConvertible {
    package var kind: String
    package var apiVersion: String
    package var namespace: String
    /// Empty for all objects of the kind.
    package var name: String

    package init(kind: String, apiVersion: String, namespace: String = "", name: String = "") {
        self.kind = kind
        self.apiVersion = apiVersion
        self.namespace = namespace
        self.name = name
    }

    /// Nil if the owner is a controller of Kubernetes, or another kind that knows nothing about the data.
    package init?(_ owner: OwnerReference, in namespace: String) {
        if owner.isInstaller || Self.generalKinds.contains(owner.kind) { return nil }
        self.init(kind: owner.kind, apiVersion: owner.apiVersion, namespace: namespace, name: owner.name)
    }

    private static let generalKinds: Set<String> = [
        "CloneSet", "CronJob", "DaemonSet", "Deployment", "DeploymentConfig", "Job", "Node", "ReplicaSet",
        "ReplicationController", "Rollout", "StatefulSet", WorkloadID.serviceKind, WorkloadID.globalServiceKind,
    ]

    /// By CSI driver: the objects in which a storage system shows the health of its volumes. They own no pod.
    package static let byVolumeDriver = [Volume.longhorn: DataOwner(kind: "Volume", apiVersion: "longhorn.io/v1beta2")]

    package var description: String { name.isEmpty ? "\(kind) of \(apiVersion)" : "\(kind) \(namespace)/\(name)" }

    package static func < (left: DataOwner, right: DataOwner) -> Bool {
        (left.namespace, left.name, left.kind) < (right.namespace, right.name, right.kind)
    }

    /// A gate for the settings file that waits until `kubectl get` shows no bad word for this owner. Many owners have
    /// no word for being healthy.
    package var suggestedGate: String {
        let bad = (HealthCell.badValues + ["false", "notready"]).joined(separator: "|")
        return RecoveryGateText.text(
            name: name,
            command:
                "kubectl -n \(namespace) get \(kind) \(name) --no-headers | grep -viE '[^-a-z0-9](\(bad))([^a-z]|$)'"
        )
    }
}

/// Writes a gate as one line that users can copy into the settings file.
package enum RecoveryGateText {
    package static func text(name: String, command: String) -> String {
        "gates: [{name: \(name), timeout: 1h, command: \"\(command)\"}]"
    }
}

extension Cluster {
    /// The custom resource that manages the data of this pod. Nil if the pod has no data, or no such owner.
    package func dataOwner(of pod: Pod) -> DataOwner? {
        guard !pod.claims.isEmpty || pod.hostFolder != nil, !pod.isBatch, !pod.isVirtualMachine,
            let owner = pod.workload.flatMap({ workloads[$0]?.owner }) ?? pod.owner
        else { return nil }
        return DataOwner(owner, in: pod.id.namespace)
    }

    /// The indexes of the unfinished pods of each data owner.
    package var podsByDataOwner: [DataOwner: [Int]] {
        var found: [DataOwner: [Int]] = [:]
        for range in templateRanges {
            guard let owner = dataOwner(of: pods[range.lowerBound]) else { continue }
            found[owner, default: []] += range.filter { !pods[$0].isFinished }
        }
        return found
    }

    /// The nodes on which each data owner keeps data.
    package var nodesByDataOwner: [DataOwner: Set<String>] {
        var found = podsByDataOwner.mapValues { Set($0.compactMap { pods[$0].node }) }
        for (driver, owner) in DataOwner.byVolumeDriver {
            let storageNodes = volumeLimits.filter { $0.value[driver] != nil }.keys
            if !storageNodes.isEmpty { found[owner] = Set(storageNodes) }
        }
        return found
    }

    /// The owners whose data is safe only if the run waits for their health: they have several members, and neither
    /// their operator's PDB nor a shutdown hook delays an eviction until the data is in sync.
    package var unguardedDataOwners: [DataOwner: [Int]] {
        podsByDataOwner.filter { _, members in
            members.count > 1
                && members.allSatisfy { index in
                    let pod = pods[index]
                    return !pod.claims.isEmpty && !pod.hasUnlimitedGracePeriod
                        && budgets(of: pod).allSatisfy { $0.managingOperator == nil }
                }
        }
    }
}

extension Pod {
    /// True if the grace period is a day or more, which only means "never kill this pod". The RabbitMQ operator sets
    /// such a period, and its shutdown hook waits until the other members are in sync.
    package var hasUnlimitedGracePeriod: Bool { gracePeriod >= 86_400 }
}
