import Config
import Execution
import Operations
import Support

/// Delivers the notifications of unattended maintenance to the hooks (webhooks or commands) from the settings.
struct UnattendedMaintenanceNotifier: Sendable {
    /// The user's hooks (webhooks or commands), each with the key that stored notifications use. The key is a hash,
    /// because a webhook's URL is often secret.
    private let hooks: [(key: String, settings: HookSettings)]
    private let cluster: String
    private let delivery: HookSender

    /// Creates the sender for the hooks (webhooks or commands) in the settings.
    ///
    /// - Parameter note: prints a message to the terminal or the log.
    init(
        _ settings: Settings,
        cluster: String,
        time: some WallClock,
        note: @escaping @Sendable (String) -> Void
    ) {
        hooks = settings.hooks.enumerated().map { index, hook in
            let earlier = settings.hooks[..<index].count { $0.target == hook.target }
            return ("\(ParsedPlanWithRawJSON.digest(of: hook.target.identity).prefix(12))-\(earlier)", hook)
        }
        delivery = HookSender(time: time, authorities: settings.caFile, note: note)
        self.cluster = cluster
    }

    /// Returns the keys of the hooks that subscribe to this event.
    func keys(for event: String) -> [String] {
        hooks.filter { $0.settings.triggers.contains { $0.rawValue == event } }.map(\.key)
    }

    /// Sends the notification to the hook (a webhook or a command) with this key. Returns true if the hook has accepted
    /// the notification.
    func deliver(_ notice: PendingHookNotification, to key: String) async -> Bool {
        guard let hook = hooks.first(where: { $0.key == key }) else { return false }
        var message = HookRunner.NotificationPayload(
            event: notice.event,
            run: "",
            cluster: cluster,
            at: "\(notice.at)",
            text: notice.text
        )
        (message.maintenance, message.outcome) = (notice.maintenance, notice.outcome?.result.rawValue)
        message.nodesDone = notice.outcome?.nodesDone
        message.nodesTotal = notice.outcome.map { $0.nodesDone + $0.nodesLeft }
        return await delivery.deliver(message, to: hook.settings)
    }
}

extension HookSettings.DeliveryMethod {
    /// A text that identifies the hook by its URL or command. Never change its format: stored notifications refer to
    /// their hook by a hash of this text.
    fileprivate var identity: String {
        switch self {
        case .webhook(let url): "webhook(\(url.debugDescription))"
        case .command(let command): "command(\(command.debugDescription))"
        }
    }
}
