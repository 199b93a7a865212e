package import BackendAPI
import ClusterModel
import HTTP
import Synchronization

/// Records Events for nodes and workloads, which `kubectl describe` shows.
extension KubernetesClient: EventRecorder {
    package var eventRecorder: (any EventRecorder)? { self }

    package func recordEvent(_ notice: NodeMaintenanceEvent) async throws {
        guard notice.workload == nil || !isSlow, let object = try await involvedObject(of: notice) else { return }
        let (namespace, time) = (quoted(object.namespace), quoted("\(notice.at)"))
        try await write(
            APITransport.Request(
                method: .POST,
                path: "/api/v1/namespaces/\(object.namespace)/events",
                purpose: "create events in namespace \(object.namespace)",
                json: """
                    {"metadata":{"generateName":\(quoted("\(object.name).")),"namespace":\(namespace)},\
                    "involvedObject":\(object.json),\
                    "type":"\(notice.isWarning ? "Warning" : "Normal")","reason":"\(notice.reason)",\
                    "message":\(quoted(String(notice.text.prefix(1000)))),"source":{"component":"evenkeel"},"count":1,\
                    "firstTimestamp":\(time),"lastTimestamp":\(time)}
                    """
            )
        )
    }

    /// Nil if the workload is gone, or if Evenkeel records no Events for its kind.
    private func involvedObject(of notice: NodeMaintenanceEvent) async throws -> EventInvolvedObject? {
        guard let workload = notice.workload else {
            // Like the kubelet, write node Events to the `default` namespace, and use the node's name as its UID.
            return EventInvolvedObject(
                apiVersion: "v1",
                kind: "Node",
                namespace: "default",
                name: notice.node,
                uid: notice.node
            )
        }
        guard let group = workload.resource?.group, let uid = try await uid(of: workload) else { return nil }
        return EventInvolvedObject(
            apiVersion: group,
            kind: workload.kind,
            namespace: workload.namespace,
            name: workload.name,
            uid: uid
        )
    }

    /// Returns the workload's UID, which `kubectl describe` uses to find Events.
    private func uid(of workload: WorkloadID) async throws -> String? {
        if let known = workloadUIDs.withLock({ $0[workload] }) { return known }
        let uid = try await read(workload) { cursor in
            var head = ObjectMetadata()
            try cursor.object(at: "metadata") { try head.read(&$0) }
            return head.uid
        }
        workloadUIDs.withLock { $0[workload] = uid }
        return uid
    }
}

/// The `involvedObject` of an Event.
private struct EventInvolvedObject {
    var apiVersion: String
    var kind: String
    var namespace: String
    var name: String
    var uid: String

    var json: String {
        // Omit the namespace from `involvedObject` for a node. A node has no namespace, although its Events are stored
        // in one.
        let namespaceField = kind == "Node" ? "" : "\"namespace\":\(quoted(namespace)),"
        return
            "{\"apiVersion\":\"\(apiVersion)\",\"kind\":\"\(kind)\",\(namespaceField)\"name\":\(quoted(name)),\"uid\":\(quoted(uid))}"
    }
}
