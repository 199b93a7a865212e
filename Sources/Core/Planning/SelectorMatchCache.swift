import ClusterModel

/// Caches which label selectors match the most recently checked pod. Pods are sorted by name, so replicas follow each
/// other and can reuse one result.
///
/// The result is reused if the next pod has the same namespace and labels. For the selectors of PDBs, `Pod.startsFirst`
/// must be equal too. That property is true if the replacement pod starts before the old pod stops.
struct SelectorMatchCache {
    private var last: (pod: Pod, selecting: [Int])?

    mutating func selecting(_ pod: Pod, _ lookUp: (Pod) -> [Int]) -> [Int] {
        if let last, last.pod.sharesTemplate(with: pod) || Self.areAlike(last.pod, pod) { return last.selecting }
        let selecting = lookUp(pod)
        last = (pod, selecting)
        return selecting
    }

    private static func areAlike(_ one: Pod, _ other: Pod) -> Bool {
        one.labels == other.labels && one.id.namespace == other.id.namespace && one.startsFirst == other.startsFirst
    }
}
