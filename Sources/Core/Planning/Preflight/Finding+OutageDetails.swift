import ClusterModel
import PlanModel

extension Finding {
    /// Adds what the screen needs to group an outage with others, and to offer the best fix.
    func withOutageDetails(in cluster: Cluster) -> Finding {
        guard isOutage, outage == nil, let pod = pod.flatMap({ cluster.pod($0) }) else { return self }
        var finding = self
        finding.application = pod.application
        let hasOnePod = pod.workload.flatMap { cluster.workloads[$0] }?.replicas == 1
        finding.startFirstHelps = hasOnePod && pod.hostFolder == nil && cluster.startFirstOption(of: pod) == .flag
        return finding
    }
}
