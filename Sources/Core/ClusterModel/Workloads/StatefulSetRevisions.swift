/// Decides from which revision a StatefulSet creates each pod (`newVersionedStatefulSetPod` in its controller).
package struct StatefulSetRevisions: Hashable, Sendable {
    /// The StatefulSet's rolling update partition: pods with a lower ordinal keep the current revision. Nil if all pods
    /// get the newest revision.
    package var partition: Int?
    package var current = ""
    package var newest = ""
    /// The ordinal of the StatefulSet's first pod (`spec.ordinals.start`).
    package var start = 0

    package init() {}

    /// The label that holds a pod's revision.
    package static let label = "controller-revision-hash"

    /// The revision of the pod's replacement. Empty if unknown.
    package func revision(for pod: Pod) -> String {
        guard let partition, let ordinal = pod.id.name.split(separator: "-").last.flatMap({ Int($0) }) else {
            return newest
        }
        return ordinal < start + partition ? current : newest
    }

    /// The revision of the pod's replacement if it differs from the pod's own. Nil otherwise.
    package func changedRevision(of pod: Pod) -> String? {
        let next = revision(for: pod)
        guard !next.isEmpty, let own = pod.labels[Self.label], !own.isEmpty else { return nil }
        return next == own ? nil : next
    }

    package func isNewest(_ revision: String) -> Bool { revision == newest }

    /// True if the StatefulSet has two different revisions, so that an evicted pod might be recreated from a different
    /// revision than its own.
    package var mayChangePods: Bool { !newest.isEmpty && newest != current }
}
