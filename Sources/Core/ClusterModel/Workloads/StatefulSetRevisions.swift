/// By which revision a StatefulSet makes its pods (`newVersionedStatefulSetPod` of its controller).
package struct StatefulSetRevisions: Hashable, Sendable {
    /// Pods of lower ordinals are made by the current revision; nil where every pod is made by the newest one.
    package var partition: Int?
    package var current = ""
    package var newest = ""
    /// The first ordinal.
    package var start = 0

    package init() {}

    /// The label that tells a pod's revision.
    package static let label = "controller-revision-hash"

    /// The revision in which the pod comes back; empty if the StatefulSet does not say it.
    package func revision(for pod: Pod) -> String {
        guard let partition, let ordinal = pod.id.name.split(separator: "-").last.flatMap({ Int($0) }) else {
            return newest
        }
        return ordinal < start + partition ? current : newest
    }

    /// The same where it is another one than the pod's own.
    package func changedRevision(of pod: Pod) -> String? {
        let next = revision(for: pod)
        guard !next.isEmpty, let own = pod.labels[Self.label], !own.isEmpty else { return nil }
        return next == own ? nil : next
    }

    package func isNewest(_ revision: String) -> Bool { revision == newest }

    /// Some of its pods may be of another revision than they come back in.
    package var mayChangePods: Bool { !newest.isEmpty && newest != current }
}
