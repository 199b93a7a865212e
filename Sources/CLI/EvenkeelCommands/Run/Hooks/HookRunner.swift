import ClusterModel
import Config
import Execution
import Foundation
import Rollout
import Support

/// Tells others what a run does. It never holds the run up: what cannot be told in time is dropped, and said to be.
struct HookRunner: Sendable {
    struct Message: Encodable, Sendable {
        var event: String
        var run: String
        var cluster: String
        var at: String
        var text: String
        var wave: Int?
        var node: String?
        var reason: String?
        /// How many nodes are done when the run has ended or halted.
        var nodesDone: Int?
        var nodesTotal: Int?
        /// How long workloads were down by then, summed.
        var secondsDown: Double?
        /// What a person has to type next; nil where nothing is to be done.
        var next: String?
        /// The entry under `maintenance` that it is about.
        var maintenance: String?
        /// How its window has ended.
        var outcome: String?

        /// For the places of a template.
        var values: [String: String] {
            let values = [
                "event": event, "run": run, "cluster": cluster, "at": at, "text": text, "wave": wave.map { "\($0)" },
                "node": node, "reason": reason, "next": next, "maintenance": maintenance, "outcome": outcome,
                "nodesDone": nodesDone.map { "\($0)" }, "nodesTotal": nodesTotal.map { "\($0)" },
                "secondsDown": secondsDown.map { "\($0)" },
            ]
            return values.compactMapValues(\.self)
        }

        /// Adds what came of the run.
        fileprivate mutating func add(_ ending: RunResult) {
            (nodesDone, nodesTotal) = (ending.nodesDone, ending.nodesTotal)
            (secondsDown, next) = (ending.secondsDown, ending.next)
            let down = DurationFormatter.text(.seconds(ending.secondsDown))
            text += "; \(ending.nodesDone) of \(ending.nodesTotal) nodes are done, and workloads were down for \(down)"
            if let next { text += "; next: `\(next)`" }
        }
    }

    /// What came of a run that has ended or halted.
    struct RunResult: Sendable {
        var nodesDone: Int
        var nodesTotal: Int
        /// Summed over the workloads.
        var secondsDown: Double
        /// What a person has to type next; nil where nothing is to be done.
        var next: String?
    }

    /// How long the last messages may take once the run is over. A receiver that hangs for a minute still gets them.
    private static let finalDeliveryTimeout: Duration = .seconds(120)

    private let run: RunRecord
    private let waves: PlannedWaveTracker
    private let time: any WallClock
    private let waitForStop: (@Sendable () async -> Void)?
    private let note: @Sendable (String) -> Void
    /// One for each hook, so that a receiver that hangs does not hold up the others.
    private let outboxes: [(moments: Set<HookSettings.Trigger>, box: MessageOutbox<Message>)]

    /// - Parameters:
    ///   - waves: those of the plan.
    ///   - authorities: a file of certificate authorities that webhooks may have besides the machine's.
    ///   - ending: asked when the run has ended or halted; nil if that is unknown.
    ///   - patience: begins once the run is over, and returns when nobody wants to wait for the last messages any longer.
    init(
        _ hooks: [HookSettings],
        run: RunRecord,
        waves: PlannedWaveTracker = PlannedWaveTracker([]),
        time: any WallClock,
        authorities: String? = nil,
        ending: @escaping @Sendable (_ isOver: Bool) async -> RunResult? = { _ in nil },
        note: @escaping @Sendable (String) -> Void,
        waitForStop: (@Sendable () async -> Void)? = nil
    ) {
        (self.run, self.time, self.waitForStop, self.note) = (run, time, waitForStop, note)
        self.waves = waves
        let delivery = HookDelivery(time: time, authorities: authorities, note: note)
        outboxes = hooks.map { hook in
            (
                moments: hook.triggers,
                box: MessageOutbox(time: time) { message in
                    var message = message
                    if let isOver = message.endsRun, let end = await ending(isOver) { message.add(end) }
                    await delivery.deliver(message, to: hook)
                }
            )
        }
    }

    /// Takes news from anywhere and returns at once.
    func handle(_ update: RunUpdate) {
        guard !outboxes.isEmpty, case .event(let event, let instant) = update else { return }
        for event in waves.translate(event) { enqueue(event, at: instant) }
    }

    private func enqueue(_ event: RunEvent, at instant: Instant) {
        guard let moment = event.hookEvent else { return }
        var message = Message(
            event: moment.rawValue,
            run: run.id,
            cluster: run.cluster,
            at: "\(instant)",
            text: RunLogFormatter().texts(for: event).first ?? moment.rawValue
        )
        message.node = event.node
        switch event {
        case .waveAdmitted(let wave, _), .waveFinished(let wave): message.wave = wave
        case .halted(let reason, _), .nodeFailed(_, _, let reason): message.reason = reason
        default: break
        }
        for (moments, box) in outboxes where moments.contains(moment) { box.put(message) }
    }

    /// Delivers while `body` runs, and for a while afterwards what is still to be told.
    func during<Value: Sendable>(_ body: () async throws -> Value) async throws -> Value {
        if outboxes.isEmpty { return try await body() }
        defer { for (_, box) in outboxes { reportUndelivered(box.undelivered) } }
        return try await MessageOutbox.during(
            outboxes.map { $0.box },
            time: time,
            limit: Self.finalDeliveryTimeout,
            waitForStop: waitForStop,
            body
        )
    }

    private func reportUndelivered(_ messages: [Message]) {
        if messages.isEmpty { return }
        let names = messages.map { message in message.node.map { "\(message.event) (\($0))" } ?? message.event }
        let others = names.count > 10 ? "\(names.count - 10) earlier events, " : ""
        note("evenkeel: a hook was not notified in time of \(others)\(names.suffix(10).joined(separator: ", "))")
    }
}

extension HookRunner.Message {
    /// False where the run has halted, and true where it is over for good; nil for any other message.
    fileprivate var endsRun: Bool? {
        switch HookSettings.Trigger(rawValue: event) {
        case .halted: false
        case .aborted, .finished: true
        default: nil
        }
    }
}

extension RunEvent {
    /// What a hook may ask to be told of.
    fileprivate var hookEvent: HookSettings.Trigger? {
        switch self {
        case .takenUp: .started
        case .waveAdmitted: .waveStarted
        case .waveFinished: .waveFinished
        case .cordoned: .nodeStarted
        case .uncordoned, .retired: .nodeFinished
        case .nodeFailed: .nodeFailed
        // The outcome of the window tells of this.
        case .halted(_, .awaitsWindow): nil
        case .halted: .halted
        case .aborted: .aborted
        case .finished: .finished
        default: nil
        }
    }
}
