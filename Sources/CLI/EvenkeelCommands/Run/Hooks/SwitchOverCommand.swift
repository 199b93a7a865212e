import ClusterModel
import Config
import Execution
import Monitoring

extension DatabaseSwitchoverSettings {
    /// Runs the site's command for a pod that leads.
    var switchOver: PrimarySwitchover {
        { leader, successor in
            let variables = [
                "NAMESPACE": leader.id.namespace, "POD": leader.id.name, "WORKLOAD": leader.workload?.name ?? "",
                "NODE": leader.node ?? "", "REPLICA": successor?.id.name ?? "",
            ]
            return try await LocalCommand.failure(of: command, variables: variables, timeout: timeout)
        }
    }
}
