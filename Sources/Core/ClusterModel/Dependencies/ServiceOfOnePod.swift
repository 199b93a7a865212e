/// A Service that selects only one pod, and whose outage the replica count of a workload does not show.
package struct ServiceOfOnePod: Hashable, Sendable {
    package var id: PodID
    package var selector: Labels
    package var workload: WorkloadID
    /// The number of pods that the workload had when the Service was read.
    package var workloadSize: Int

    /// The kind under which reports list such a Service. The kind `Service` belongs to Docker Swarm.
    package static let reportedKind = "Endpoints"

    package init(id: PodID, selector: Labels, workload: WorkloadID, workloadSize: Int) {
        (self.id, self.selector, self.workload, self.workloadSize) = (id, selector, workload, workloadSize)
    }

    package var reportedID: WorkloadID { WorkloadID(kind: Self.reportedKind, namespace: id.namespace, name: id.name) }

    package func selects(_ labels: Labels) -> Bool { selector.allSatisfy { labels[$0.key] == $0.value } }
}
