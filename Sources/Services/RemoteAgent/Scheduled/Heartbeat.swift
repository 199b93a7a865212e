package import ClusterModel
import Config
import Execution

extension HookNotificationSender {
    /// Sends a heartbeat to the hooks (webhooks or commands) that subscribe to the `heartbeat` event. `service` names
    /// the sender: a long-running Evenkeel command, such as the agent. A failed heartbeat is not retried, because a
    /// late heartbeat is meaningless.
    package func sendHeartbeat(of service: String, at now: Instant) async {
        let event = HookSettings.Trigger.heartbeat.rawValue
        let notice = PendingHookNotification(event: event, at: now, text: "\(service) is running")
        for hook in hooks(for: event) { _ = await deliver(notice, to: hook) }
    }
}
