import ClusterModel
import Config
import Execution
import Monitoring

extension DatabaseSwitchoverSettings {
    /// Runs the user's switchover command from the settings. The command moves the primary role, for example of a
    /// database, away from a pod before its eviction.
    var switchOver: PrimarySwitchover {
        { primary, newPrimary in
            let variables = [
                "NAMESPACE": primary.id.namespace, "POD": primary.id.name, "WORKLOAD": primary.workload?.name ?? "",
                "NODE": primary.node ?? "", "REPLICA": newPrimary?.id.name ?? "",
            ]
            return try await ShellCommandRunner.failure(of: command, variables: variables, timeout: timeout)
        }
    }
}
