import ClusterModel
import Config
import Execution
import Foundation
import Operations
import Reporting
import Rollout
import Support
import Synchronization

/// Sends the events of a run to the user's hooks (webhooks or commands). Never blocks the run: a message that takes too
/// long is dropped and reported.
final class HookRunner: Sendable {
    struct NotificationPayload: Encodable, Sendable {
        var event: String
        var run: String
        var cluster: String
        var at: String
        var text: String
        var wave: Int?
        var node: String?
        var reason: String?
        /// The number of nodes whose maintenance is finished. Only set when the run has ended or halted.
        var nodesDone: Int?
        var nodesTotal: Int?
        /// The state of the run, as `evenkeel status` shows it. Set together with `nodesDone`.
        var state: RunState?
        /// The time in which any workload was down since the run began its work, in seconds.
        var secondsDown: Double?
        /// The command that the user has to run next. Nil if there is none.
        var next: String?
        /// The steps and packages that might have made a node fail.
        var likelyCause: String?
        /// The name of the `maintenance` entry in the settings that the message is about.
        var maintenance: String?
        /// The outcome of the maintenance window that the message is about.
        var outcome: String?

        /// The values that replace the placeholders in a hook's template for the request body.
        var templateValues: [String: String] {
            let values = [
                "event": event, "run": run, "cluster": cluster, "at": at, "text": text, "wave": wave.map { "\($0)" },
                "node": node, "reason": reason, "next": next, "maintenance": maintenance, "outcome": outcome,
                "nodesDone": nodesDone.map { "\($0)" }, "nodesTotal": nodesTotal.map { "\($0)" },
                "secondsDown": secondsDown.map { "\($0)" }, "state": state?.rawValue, "likelyCause": likelyCause,
            ]
            return values.compactMapValues(\.self)
        }

        /// Adds the result of the run to the message.
        fileprivate mutating func add(_ ending: RunResult) {
            (state, nodesDone, nodesTotal) = (ending.state, ending.nodesDone, ending.nodesTotal)
            (secondsDown, next, likelyCause) = (ending.secondsDown, ending.nextCommand, ending.likelyCause)
            let down = DurationFormatter.text(.seconds(ending.secondsDown))
            let progress = ending.tasks.progressText(nodesDone: ending.nodesDone, nodesTotal: ending.nodesTotal)
            text += "; \(progress) done, with \(down) of workload downtime"
            if let likelyCause { text += "; likely cause: \(likelyCause)" }
            if let next { text += "; next: `\(next)`" }
        }
    }

    /// How long queued messages are still delivered after the run has ended. Enough for a receiver that hangs for a
    /// minute.
    private static let finalDeliveryTimeout: Duration = .seconds(120)

    private let run: RunMetadata
    private let waves: Mutex<PlannedWaveTracker>
    private let time: any WallClock
    private let waitForStop: (@Sendable () async -> Void)?
    private let note: @Sendable (String) -> Void
    /// One queue for each hook, so that a hanging hook does not block the others. `moments` are the events that the
    /// hook subscribes to.
    private let outboxes: [(moments: Set<HookSettings.Trigger>, box: BackgroundNotificationSender<NotificationPayload>)]

    /// - Parameters:
    ///   - authorities: a file with extra CA certificates for webhooks.
    ///   - ending: returns the run's result, if known.
    ///   - waitForStop: returns when the user no longer wants to wait for the last messages.
    init(
        _ hooks: [HookSettings],
        run: RunMetadata,
        waves: PlannedWaveTracker = PlannedWaveTracker([]),
        time: any WallClock,
        authorities: String? = nil,
        ending: @escaping @Sendable (_ isOver: Bool) async -> RunResult? = { _ in nil },
        note: @escaping @Sendable (String) -> Void,
        waitForStop: (@Sendable () async -> Void)? = nil
    ) {
        (self.run, self.time, self.waitForStop, self.note) = (run, time, waitForStop, note)
        self.waves = Mutex(waves)
        let delivery = HookSender(time: time, authorities: authorities, note: note)
        outboxes = hooks.map { hook in
            (
                moments: hook.triggers,
                box: BackgroundNotificationSender(time: time) { message in
                    var message = message
                    if let isOver = message.endsRun, let end = await ending(isOver) { message.add(end) }
                    await delivery.deliver(message, to: hook)
                }
            )
        }
    }

    /// Queues the hook messages for a progress update of the run, and returns at once. Can be called from any thread.
    func handle(_ update: RunProgressUpdate) {
        guard !outboxes.isEmpty, case .event(let event, let instant) = update else { return }
        for event in waves.withLock({ $0.translate(event) }) { enqueue(event, at: instant) }
    }

    private func enqueue(_ event: RunEvent, at instant: Instant) {
        guard let moment = event.hookEvent else { return }
        var message = NotificationPayload(
            event: moment.rawValue,
            run: run.id,
            cluster: run.cluster,
            at: "\(instant)",
            text: RunLogFormatter().texts(for: event).first?.description ?? moment.rawValue
        )
        (message.node, message.wave) = (event.node, event.wave)
        switch event {
        case .waveFinished(let wave) where waves.withLock({ $0.wavesWithFailure.contains(wave) }):
            message.text = "wave \(wave) ended with a failed node"
        case .halted(let reason, _), .nodeFailed(_, _, let reason): message.reason = reason.description
        default: break
        }
        for (moments, box) in outboxes where moments.contains(moment) { box.put(message) }
    }

    /// Delivers the queued messages while `body` runs, and for a limited time afterwards.
    func during<Value: Sendable>(_ body: () async throws -> Value) async throws -> Value {
        if outboxes.isEmpty { return try await body() }
        defer { for (_, box) in outboxes { reportUndelivered(box.undelivered) } }
        return try await BackgroundNotificationSender.during(
            outboxes.map { $0.box },
            time: time,
            limit: Self.finalDeliveryTimeout,
            waitForStop: waitForStop,
            body
        )
    }

    private func reportUndelivered(_ messages: [NotificationPayload]) {
        if messages.isEmpty { return }
        let names = messages.map { message in message.node.map { "\(message.event) (\($0))" } ?? message.event }
        let others = names.count > 10 ? "\(names.count - 10) earlier events, " : ""
        note("evenkeel: timed out sending these events to a hook: \(others)\(names.suffix(10).joined(separator: ", "))")
    }
}

extension HookRunner.NotificationPayload {
    /// True if this message reports that the run has finished or was aborted. False if it reports that the run has
    /// halted. Nil for any other message.
    fileprivate var endsRun: Bool? {
        switch HookSettings.Trigger(rawValue: event) {
        case .halted: false
        case .aborted, .finished: true
        default: nil
        }
    }
}

extension RunEvent {
    /// The name under which a hook (a webhook or a command) subscribes to this event. Nil if hooks never get the event.
    fileprivate var hookEvent: HookSettings.Trigger? {
        switch self {
        case .sessionStarted: .started
        case .waveAdmitted: .waveStarted
        case .waveFinished: .waveFinished
        case .cordoned: .nodeStarted
        case .uncordoned, .retired: .nodeFinished
        case .nodeFailed: .nodeFailed
        case .apiLost: .blocked
        // Send no `halted` message if the run only waits for its next maintenance window. The hooks get a separate
        // message about the outcome of the window.
        case .halted(_, .awaitsWindow): nil
        case .halted: .halted
        case .aborted: .aborted
        case .finished: .finished
        default: nil
        }
    }
}
