package import ClusterModel
import Config
import Execution

extension NoticeChannel {
    /// Tells the hooks for `heartbeat` that a service runs. A heartbeat that cannot be delivered is not kept: a late one would
    /// say nothing.
    package func sendHeartbeat(of service: String, at now: Instant) async {
        let event = HookSettings.Moment.heartbeat.rawValue
        let notice = MaintenanceNotice(event: event, at: now, text: "\(service) is running")
        for hook in hooks(for: event) { _ = await deliver(notice, to: hook) }
    }
}
