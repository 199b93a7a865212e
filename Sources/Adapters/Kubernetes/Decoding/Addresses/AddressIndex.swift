import ClusterModel

/// The addresses that the collected objects have or name.
struct AddressIndex: Sendable {
    var services: [PodID: ServiceSelectorAndExposure] = [:]
    var ingresses: [PodID: IngressRegistryRoutes] = [:]
    /// The servers of the volumes that pods define without a claim.
    var inlineVolumeServers: [PodID: [String]] = [:]
    /// Has one pod of each controller.
    var systemPods: [PodID: SystemPodDetails] = [:]

    /// Records the addresses that a pod names.
    ///
    /// - Parameter previous: the pod before it in the list. Pods of one controller are adjacent, and are read once.
    mutating func add(_ pod: Pod, _ spec: PartiallyParsedPodSpec, after previous: Pod?, json: JSONCursor) {
        if let previous, pod.sharesTemplate(with: previous) { return }
        if !spec.volumeServers.isEmpty { inlineVolumeServers[pod.id] = spec.volumeServers }
        if let workload = pod.workload, workload == previous?.workload { return }
        if let details = SystemPodDetails(pod, json: json) { systemPods[pod.id] = details }
    }

    mutating func merge(_ other: AddressIndex) {
        services.merge(other.services) { _, last in last }
        ingresses.merge(other.ingresses) { _, last in last }
        inlineVolumeServers.merge(other.inlineVolumeServers) { _, last in last }
        systemPods.merge(other.systemPods) { _, last in last }
    }
}
