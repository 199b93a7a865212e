import ClusterModel
import Simulation

/// Records the outages and failovers of workloads during a run. Also simulates the database operators: if a database
/// has no primary, the first ready replica is promoted.
struct OutageAndFailoverRecorder {
    /// The durations in which a workload had no ready pod, by workload name.
    private(set) var outages: [String: [Duration]] = [:]
    /// The number of times that a replica was promoted to primary.
    private(set) var failovers = 0

    private var downSince: [String: Instant] = [:]
    private var seen = -1

    /// The annotation that marks a StatefulSet as a database. Its value is the label key that identifies the primary.
    static let databaseAnnotation = "operator-label"
    /// The labels with which CloudNativePG and Zalando's operator mark a primary.
    static let labels = ["cnpg.io/instanceRole": "primary", "spilo-role": "master"]

    var longestOutage: Duration { outages.values.joined().max() ?? .zero }

    /// - Parameter choice: the nodes whose replicas are promoted first, as in a switchover.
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
