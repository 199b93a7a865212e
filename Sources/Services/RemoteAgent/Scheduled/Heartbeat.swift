package import ClusterModel
import Config
import Execution

extension HookNotificationSender {
    /// Tells the `heartbeat` hooks that a long-running Evenkeel command, such as the agent, is alive. A failed
    /// heartbeat is not queued for a retry, because a late heartbeat is meaningless.
    package func sendHeartbeat(of service: String, at now: Instant) async {
        let event = HookSettings.Trigger.heartbeat.rawValue
        let notice = PendingHookNotification(event: event, at: now, text: "\(service) is running")
        for hook in hooks(for: event) { _ = await deliver(notice, to: hook) }
    }
}
