package import ClusterModel
import Config
import Execution

extension HookNotificationSender {
    /// Tells the hooks for `heartbeat` that a service runs. A heartbeat that cannot be delivered is not kept: a late one would
    /// say nothing.
    package func sendHeartbeat(of service: String, at now: Instant) async {
        let event = HookSettings.Trigger.heartbeat.rawValue
        let notice = PendingHookNotification(event: event, at: now, text: "\(service) is running")
        for hook in hooks(for: event) { _ = await deliver(notice, to: hook) }
    }
}
