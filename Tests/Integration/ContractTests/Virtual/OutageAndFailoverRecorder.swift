import ClusterModel
import Simulation

/// What those who use a cluster's workloads notice of a campaign. It also plays the databases' operators: where a
/// database has no primary, the first replica that is Ready becomes it.
struct OutageAndFailoverRecorder {
    /// Workloads without a single Ready pod, by their names.
    private(set) var outages: [String: [Duration]] = [:]
    /// How often another replica had to take over.
    private(set) var failovers = 0

    private var downSince: [String: Instant] = [:]
    private var seen = -1

    /// A StatefulSet with this annotation is a database; the value is the label by which its operator marks the primary.
    static let databaseAnnotation = "operator-label"
    /// Of CloudNativePG and of Zalando's operator, with what a primary has there.
    static let labels = ["cnpg.io/instanceRole": "primary", "spilo-role": "master"]

    var longestOutage: Duration { outages.values.joined().max() ?? .zero }

    /// - Parameter choice: nodes whose replicas take over first, as a switch-over names them.
    mutating func update(at cluster: inout FakeKubernetes, choice: Set<String> = []) {
        guard seen != cluster.resourceVersion else { return }
        var ready: [String: [ObjectKey]] = [:]
        var led: Set<String> = []
        for (key, pod) in cluster.objects(.pod) where pod.isReady && !pod.isTerminating {
            let app = "\(key.namespace)/\(pod.app)"
            ready[app, default: []].append(key)
            if Self.labels.contains(where: { pod["metadata", "labels", $0]?.string == $1 }) { led.insert(app) }
        }
        for kind in [ResourceKind.deployment, .statefulSet] {
            for (key, _) in cluster.objects(kind) { note("\(key.namespace)/\(key.name)", ready, at: cluster.now) }
        }
        for (key, database) in cluster.objects(.statefulSet) {
            let name = "\(key.namespace)/\(key.name)"
            guard let label = database["metadata", "annotations", Self.databaseAnnotation]?.string, !led.contains(name)
            else {
                continue
            }
            let replicas = (ready[name] ?? []).sorted { $0.name < $1.name }
            let chosen = replicas.first { cluster.object(.pod, $0)?.nodeName.map(choice.contains) == true }
            guard let next = chosen ?? replicas.first else { continue }
            promote(next, label, in: &cluster)
            if seen >= 0 { failovers += 1 }
        }
        seen = cluster.resourceVersion
    }

    private mutating func note(_ app: String, _ ready: [String: [ObjectKey]], at now: Instant) {
        if ready[app] == nil {
            downSince[app] = downSince[app] ?? now
        } else if let since = downSince.removeValue(forKey: app) {
            outages[app, default: []].append(now.since(since))
        }
    }

    private func promote(_ pod: ObjectKey, _ label: String, in cluster: inout FakeKubernetes) {
        var patch: FakeAPIJSONValue = ["metadata": ["labels": [:]]]
        patch["metadata", "labels", label] = .string(Self.labels[label] ?? "")
        cluster.send("PATCH", "/api/v1/namespaces/\(pod.namespace)/pods/\(pod.name)", patch)
    }
}
