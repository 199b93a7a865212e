import ClusterModel
import Config
import Execution
import Monitoring

extension DatabaseSwitchoverSettings {
    /// Runs the site's command for a pod that leads.
    var switchOver: PrimarySwitchover {
        { primary, newPrimary in
            let variables = [
                "NAMESPACE": primary.id.namespace, "POD": primary.id.name, "WORKLOAD": primary.workload?.name ?? "",
                "NODE": primary.node ?? "", "REPLICA": newPrimary?.id.name ?? "",
            ]
            return try await LocalCommand.failure(of: command, variables: variables, timeout: timeout)
        }
    }
}
