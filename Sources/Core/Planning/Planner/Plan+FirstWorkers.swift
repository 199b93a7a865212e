package import ClusterModel
package import PlanModel

extension Plan {
    /// The workers that a run is expected to maintain alone, by the index of their wave. Nothing has tested their kind or
    /// their updates by then.
    ///
    /// - Parameter treatsNodesAlike: true to return only the first worker of each version.
    package func firstWorkers(in cluster: Cluster, treatsNodesAlike: Bool = false) -> [Int: [String]] {
        guard playbook != nil, request.returnsNodes else { return [:] }
        let controlPlane = cluster.controlPlane
        let groups = treatsNodesAlike ? TestGroups() : TestGroups(PlannedChanges(of: self, in: cluster), nodes: nodes)
        var passed: [Version?: [Int]] = [:]
        var result: [Int: [String]] = [:]
        for (index, wave) in waves.enumerated() {
            let workers = wave.nodes.filter { !controlPlane.contains($0) }
            for node in workers.sorted(by: { groups.updateCount(of: $0) > groups.updateCount(of: $1) })
            where !groups.isTested(groups.group(of: node), by: passed[wave.version, default: []]) {
                passed[wave.version, default: []].append(groups.group(of: node))
                result[index, default: []].append(node)
            }
        }
        return result
    }
}
