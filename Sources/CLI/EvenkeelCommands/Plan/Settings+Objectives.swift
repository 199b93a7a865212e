import Availability
import ClusterModel
import Config
import Reporting

extension Settings {
    /// An objective that stands for no workload is a misspelt name mostly, and nothing is counted for it. The workload may also
    /// come some day, so this refuses nothing.
    ///
    /// - Parameter file: of the settings, as it was named.
    func notesOnObjectives(in cluster: Cluster, file: String?) -> [String] {
        if objectives.isEmpty { return [] }
        let labels = cluster.labelsOfWorkloads
        let workloads = Set(cluster.workloads.keys).union(labels.keys)
        return objectives.map { NamedObjective($0, labels: labels) }
            .filter { !workloads.contains(where: $0.matches) }
            .map {
                "\(file ?? "evenkeel.yaml"): objectives: the cluster has no workload `\($0.name)`: correct the name"
            }
    }
}
