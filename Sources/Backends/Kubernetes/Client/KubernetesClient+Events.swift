package import BackendAPI
import ClusterModel
import HTTP
import Synchronization

/// Events on nodes and workloads, as `kubectl describe` shows them.
extension KubernetesClient: EventRecorder {
    package var eventRecorder: (any EventRecorder)? { self }

    package func recordEvent(_ notice: NodeMaintenanceEvent) async throws {
        guard let object = try await subject(of: notice) else { return }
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

    /// Nil for a workload that is gone, or of a kind that no event is written for.
    private func subject(of notice: NodeMaintenanceEvent) async throws -> EventInvolvedObject? {
        guard let workload = notice.workload else {
            // Events of what belongs to no namespace lie in this one, and name the node by its name where others have a UID:
            // both as the kubelet has it.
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

    /// `kubectl describe` finds events by it.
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

/// What an event is about.
private struct EventInvolvedObject {
    var apiVersion: String
    var kind: String
    var namespace: String
    var name: String
    var uid: String

    var json: String {
        // A node has no namespace, though its events have one.
        let namespaceField = kind == "Node" ? "" : "\"namespace\":\(quoted(namespace)),"
        return
            "{\"apiVersion\":\"\(apiVersion)\",\"kind\":\"\(kind)\",\(namespaceField)\"name\":\(quoted(name)),\"uid\":\(quoted(uid))}"
    }
}
