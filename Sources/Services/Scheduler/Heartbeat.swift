package import ClusterModel
import Config
import Execution

extension HookNotificationSender {
    /// Sends a heartbeat from a long-running command (`service`) to the subscribed hooks. A failure is not retried,
    /// because a late heartbeat is meaningless.
    package func sendHeartbeat(of service: String, at now: Instant) async {
        let event = HookSettings.Trigger.heartbeat.rawValue
        let notice = PendingHookNotification(event: event, at: now, text: "\(service) is running")
        for hook in hooks(for: event) { _ = await deliver(notice, to: hook) }
    }
}
