package import ClusterModel

/// Caches which label selectors match the last checked pod. Pods are sorted by name, so replicas follow each other and
/// can reuse the result.
package struct SelectorMatchCache {
    private var last: (pod: Pod, selecting: [Int])?

    package init() {}

    package mutating func selecting(_ pod: Pod, _ lookUp: (Pod) -> [Int]) -> [Int] {
        if let last, last.pod.sharesTemplate(with: pod) || Self.areAlike(last.pod, pod) { return last.selecting }
        let selecting = lookUp(pod)
        last = (pod, selecting)
        return selecting
    }

    private static func areAlike(_ one: Pod, _ other: Pod) -> Bool {
        one.labels == other.labels && one.id.namespace == other.id.namespace
            && one.isExemptFromBudgets == other.isExemptFromBudgets
    }
}
