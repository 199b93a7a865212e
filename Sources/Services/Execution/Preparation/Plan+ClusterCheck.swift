package import ClusterModel
package import PlanModel
import Support

extension Plan {
    /// Checks that the plan was made for this cluster.
    ///
    /// - Throws: ``UserError`` if nodes have the planned names but different UIDs.
    package func requireSameCluster(as cluster: Cluster) throws {
        guard isForOtherNodes(than: cluster) else { return }
        throw UserError(
            "the plan was made for another cluster, or all its nodes were installed again since: their names are the same, "
                + "but not their UIDs: check which cluster you name, for example by --context, or plan again"
        )
    }
}
