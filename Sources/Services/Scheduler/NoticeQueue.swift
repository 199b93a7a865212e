import ClusterModel
package import Execution

/// A queue of notifications. A notification stays in the queue until it is delivered to every hook (webhook or command)
/// that subscribes to its event.
extension [PendingHookNotification] {
    /// The maximum length of the queue. The oldest notifications are dropped, because the queue is saved in a
    /// ConfigMap, which has a size limit.
    private static var maxCount: Int { 100 }

    /// Writes the notification to the log, and queues it for the hooks (webhooks or commands) that subscribe to its
    /// event.
    package mutating func post(_ notice: PendingHookNotification, through channel: some HookNotificationSender) {
        channel.log(notice.text)
        var notice = notice
        notice.text = LocalizableMessage(notice.text).truncatedForRecord.description
        notice.waitingHooks = channel.hooks(for: notice.event)
        if !notice.waitingHooks.isEmpty { self = Array((self + [notice]).suffix(Self.maxCount)) }
    }

    /// Delivers the queued notifications to the hooks (webhooks or commands).
    ///
    /// After a failure, the hook's later notifications wait too, to keep their order. Notifications for a removed or
    /// changed hook go to the current hooks.
    package mutating func deliver(through channel: some HookNotificationSender) async {
        var failed: Set<String> = []
        for index in indices {
            let current = channel.hooks(for: self[index].event)
            let hooks = self[index].waitingHooks.allSatisfy(current.contains) ? self[index].waitingHooks : current
            var remaining: [String] = []
            for hook in hooks {
                if !failed.contains(hook), await channel.deliver(self[index], to: hook) { continue }
                failed.insert(hook)
                remaining.append(hook)
            }
            self[index].waitingHooks = remaining
        }
        removeAll(where: \.waitingHooks.isEmpty)
    }
}

extension LocalizableMessage {
    /// The first 2,000 characters of the text. The limit is needed because the text is saved in a ConfigMap, which has
    /// a size limit.
    var truncatedForRecord: LocalizableMessage { mapText { String($0.prefix(2_000)) } }
}
