import Availability
import ClusterModel
import Config
import Reporting

extension Settings {
    /// Returns a warning for each SLO that matches no workload. This is not an error, because the workload might be
    /// created later.
    func notesOnObjectives(in cluster: Cluster, file: String?) -> [String] {
        if objectives.isEmpty { return [] }
        let labels = cluster.labelsOfWorkloads
        let workloads = Set(cluster.workloads.keys).union(labels.keys)
        let named = objectives.map { WorkloadSLO($0, labels: labels) }
        return zip(named, ObjectiveIndex(named).distribute(workloads) { $0 }).filter { $1.isEmpty }.map(\.0)
            .map {
                """
                \(file ?? "evenkeel.yaml"): `objectives` refers to `\($0.name)`, which matches no workload in the \
                cluster; fix the name
                """
            }
    }
}
