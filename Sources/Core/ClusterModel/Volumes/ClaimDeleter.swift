/// A controller that deletes the local claims of a StatefulSet's pod that stays Pending. It takes a node in maintenance
/// for a lost one, and the pod starts elsewhere with an empty volume.
package struct ClaimDeleter: Hashable, Sendable {
    /// The workload that runs the controller, as `NAMESPACE/NAME`.
    package var workload: String
    /// The flag that turns the controller on.
    package var flag: String
    /// Empty if it watches all namespaces.
    package var namespace: String
    /// It leaves pods without these labels alone.
    package var labels: Labels

    package init(workload: String, flag: String, namespace: String, labels: Labels) {
        (self.workload, self.flag, self.namespace, self.labels) = (workload, flag, namespace, labels)
    }

    func governs(_ pod: Pod) -> Bool {
        pod.owner?.kind == "StatefulSet" && (namespace.isEmpty || namespace == pod.id.namespace)
            && labels.allSatisfy { pod.labels[$0.key] == $0.value }
    }
}
