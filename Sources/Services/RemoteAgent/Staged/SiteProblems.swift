import Availability
import ClusterModel
import Reporting

/// The names of the nodes, workloads and probes of a site that do not work.
struct SiteProblems: Codable {
    var down: Set<String> = []
    /// The workloads that have some healthy pods, but too few.
    var degraded: Set<String> = []
}

extension SiteProblems {
    init(in cluster: Cluster) {
        down = Set(cluster.nodes.filter { !$0.ready }.map(\.name))
        for health in ClusterHealthTracker(cluster).currentHealth where health.healthy < health.wanted {
            guard case .workload(let id) = health.subject else { continue }
            let name = "\(id.namespace)/\(id.name)"
            if health.healthy > 0 { degraded.insert(name) } else { down.insert(name) }
        }
    }

    /// Adds the measured outages. One that maintenance has caused counts only while it lasts.
    mutating func add(_ recorded: AvailabilityReport, includesEnded: Bool) {
        let outages =
            recorded.workloads.map { ($0.workload, $0.outages) }
            + recorded.probes.map { ("\($0.workload) (probe)", $0.outages) }
        down.formUnion(outages.filter { $0.1.contains { !$0.over || includesEnded && !$0.planned } }.map(\.0))
    }
}
