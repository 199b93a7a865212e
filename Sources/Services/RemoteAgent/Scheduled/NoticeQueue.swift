package import Execution

/// Notices stay in a queue until every hook that listens has taken them.
extension [PendingHookNotification] {
    /// The oldest notices are dropped beyond this, as the record must fit into a ConfigMap.
    private static var maxCount: Int { 100 }

    /// Writes the notice to the log, and queues it for the hooks that listen.
    package mutating func post(_ notice: PendingHookNotification, through channel: some HookNotificationSender) {
        channel.log(notice.text)
        var notice = notice
        notice.text = notice.text.truncatedForRecord
        notice.waitingHooks = channel.hooks(for: notice.event)
        if !notice.waitingHooks.isEmpty { self = Array((self + [notice]).suffix(Self.maxCount)) }
    }

    /// Tries each hook until it fails once, so that it gets its notices in order. A notice for a hook that was removed or
    /// changed goes to the present ones.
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

extension String {
    /// A text for the record, which must fit into a ConfigMap.
    var truncatedForRecord: String { utf8.count <= 2_000 ? self : String(prefix(2_000)) }
}
