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
            "the node names match the plan but their UIDs do not, so either the plan is for another cluster or all "
                + "nodes were reinstalled: check which cluster you are targeting (for example, --context), or plan "
                + "again"
        )
    }
}
