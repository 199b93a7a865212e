import Foundation
import TestSupport

/// Random workloads in their own namespace, each with a different placement constraint.
struct RandomWorkloads {
    private enum PlacementConstraint: CaseIterable {
        /// Pod anti-affinity: no two pods share a node.
        case apart
        /// Topology spread: the pods are spread evenly over the zones.
        case spread
        /// The pods run only on nodes of the special pool.
        case pool
        /// Each pod has a volume that is local to one node.
        case localVolume
        /// Each pod has a volume that every node can access.
        case volume
        /// The pod template changes after the start, so replacement pods can run in only one zone.
        case changed

        var isOrdered: Bool { self != .spread && self != .pool }
        var hasVolume: Bool { self == .localVolume || self == .volume }
    }

    private struct Workload {
        var name: String
        var rule: PlacementConstraint
        var replicas: Int
    }

    private let namespace: String
    private let workloads: [Workload]
    private var random: SplitMix
    private let zone: String
    private let volumes: [String]

    init(seed: UInt64) {
        namespace = "random-waves-\(seed)"
        var random = SplitMix(seed: seed)
        workloads = PlacementConstraint.allCases.enumerated().map { number, rule in
            Workload(name: "app\(number)", rule: rule, replicas: 2 + random.below(2))
        }
        zone = ["b", "c"][random.below(2)]
        self.random = random
        volumes = workloads.filter(\.rule.hasVolume).flatMap { workload in
            (0..<workload.replicas).map { "\(workload.name)-\($0)" }
        }
    }

    /// Returns one to three random workers of the lab.
    mutating func someNodes() -> Set<String> {
        var left = (2...8).map { "node-\($0)" }
        return Set((0..<(1 + random.below(3))).map { _ in left.remove(at: random.below(left.count)) })
    }

    mutating func create(on lab: LabCluster) async throws {
        try await lab.create("/api/v1/namespaces", JSONObject(["metadata": ["name": namespace]]).text)
        for workload in workloads {
            for number in 0..<(workload.rule.hasVolume ? workload.replicas : 0) {
                let home = workload.rule == .localVolume ? "node-\(2 + random.below(2) + 3 * random.below(2))" : nil
                let volume = volume("\(workload.name)-\(number)", on: home)
                try await lab.create("/api/v1/persistentvolumes", volume.text)
            }
            try await lab.create(apiPath(of: workload), object(workload).text)
            try await lab.create(
                lab.budgets(in: namespace),
                JSONObject([
                    "metadata": ["name": workload.name],
                    "spec": ["maxUnavailable": 1, "selector": ["matchLabels": ["app": workload.name]]],
                ]).text
            )
        }
        try await lab.until("the random workloads run") { try await $0.missing() }
        let selector = JSONObject(["nodeSelector": ["topology.kubernetes.io/zone": zone]]).text
        for workload in workloads where workload.rule == .changed {
            try await lab.patch(
                "\(apiPath(of: workload))/\(workload.name)",
                "{\"spec\":{\"template\":{\"spec\":\(selector)}}}"
            )
        }
    }

    func remove(from lab: LabCluster) async throws {
        try await lab.remove("/api/v1/namespaces/\(namespace)")
        for volume in volumes { try await lab.remove("/api/v1/persistentvolumes/\(namespace)-\(volume)") }
    }

    private func apiPath(of workload: Workload) -> String {
        "/apis/apps/v1/namespaces/\(namespace)/\(workload.rule.isOrdered ? "statefulsets" : "deployments")"
    }

    // MARK: Objects

    private func object(_ workload: Workload) -> JSONObject {
        let labels = ["app": workload.name]
        var spec: [String: Any] = [
            "replicas": workload.replicas, "selector": ["matchLabels": labels],
            "template": ["metadata": ["labels": labels], "spec": pod(workload)],
        ]
        if workload.rule.isOrdered {
            spec["serviceName"] = workload.name
            spec["podManagementPolicy"] = "Parallel"
            spec["updateStrategy"] = ["type": "OnDelete"]
        }
        if workload.rule.hasVolume {
            let claim: [String: Any] = [
                "accessModes": ["ReadWriteOnce"], "storageClassName": "",
                "resources": ["requests": ["storage": "1Gi"]],
            ]
            spec["volumeClaimTemplates"] = [["metadata": ["name": "data"], "spec": claim]]
        }
        return JSONObject(["metadata": ["name": workload.name], "spec": spec])
    }

    private func pod(_ workload: Workload) -> [String: Any] {
        let selector = ["matchLabels": ["app": workload.name]]
        var pod: [String: Any] = [
            "terminationGracePeriodSeconds": 1, "automountServiceAccountToken": false,
            "containers": [
                [
                    "name": "main", "image": "lab.invalid/app:1",
                    "resources": ["requests": ["cpu": "10m", "memory": "16Mi"]],
                ]
            ],
        ]
        switch workload.rule {
        case .apart:
            let term: [String: Any] = ["topologyKey": "kubernetes.io/hostname", "labelSelector": selector]
            pod["affinity"] = ["podAntiAffinity": ["requiredDuringSchedulingIgnoredDuringExecution": [term]]]
        case .spread:
            let constraint: [String: Any] = [
                "maxSkew": 1, "topologyKey": "topology.kubernetes.io/zone", "whenUnsatisfiable": "DoNotSchedule",
                "labelSelector": selector,
            ]
            pod["topologySpreadConstraints"] = [constraint]
        case .pool:
            pod["nodeSelector"] = ["pool": "special"]
            pod["tolerations"] = [["key": "pool", "operator": "Exists"]]
        case .localVolume, .volume, .changed: break
        }
        return pod
    }

    /// Returns a PersistentVolume that is already bound to its claim.
    private func volume(_ name: String, on node: String?) -> JSONObject {
        var spec: [String: Any] = [
            "capacity": ["storage": "1Gi"], "accessModes": ["ReadWriteOnce"], "storageClassName": "",
            "persistentVolumeReclaimPolicy": "Retain", "hostPath": ["path": "/tmp"],
            "claimRef": ["namespace": namespace, "name": "data-\(name)"],
        ]
        if let node {
            let here: [String: Any] = ["key": "kubernetes.io/hostname", "operator": "In", "values": [node]]
            spec["nodeAffinity"] = ["required": ["nodeSelectorTerms": [["matchExpressions": [here]]]]]
        }
        return JSONObject(["metadata": ["name": "\(namespace)-\(name)"], "spec": spec])
    }
}
