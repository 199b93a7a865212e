import ClusterModel
package import Support
import Synchronization

/// Delivers messages in the background, so that they never block the sender. Messages that cannot be delivered in time
/// are dropped.
package struct BackgroundNotificationSender<Message: Sendable>: Sendable {
    private let time: any WallClock
    private let deliver: @Sendable (Message) async -> Void
    private let waiting = PendingNotificationQueue<Message>()
    private let wakeSignal = AsyncStream<Void>.makeStream()

    /// Creates an empty outbox.
    ///
    /// - Parameter deliver: delivers one message. The next message is delivered only after this closure has returned.
    package init(time: any WallClock, deliver: @escaping @Sendable (Message) async -> Void) {
        (self.time, self.deliver) = (time, deliver)
    }

    /// Adds a message and returns at once. Can be called from any thread.
    package func put(_ message: Message) { if waiting.add(message) { wakeSignal.continuation.yield() } }

    /// The messages that were not delivered, in order. Valid only after ``during(_:)`` has returned.
    package var undelivered: [Message] { waiting.all }

    /// Delivers messages while `body` runs. After `body` has ended, continues to deliver the remaining messages for up
    /// to 15 seconds.
    package func during<Value: Sendable>(_ body: () async throws -> Value) async throws -> Value {
        try await Self.during([self], time: time, limit: .seconds(15), waitForStop: nil, body)
    }

    /// Delivers the messages of all outboxes while `body` runs. Afterwards, delivery continues for at most `limit`, or
    /// until `waitForStop` returns.
    package static func during<Value: Sendable>(
        _ boxes: [BackgroundNotificationSender],
        time: any WallClock,
        limit: Duration,
        waitForStop: (@Sendable () async -> Void)?,
        _ body: () async throws -> Value
    ) async throws -> Value {
        try await withTaskGroup(of: Void.self) { group in
            group.addTask { await deliverAll(boxes) }
            let outcome: Result<Value, any Error>
            do { outcome = .success(try await body()) } catch { outcome = .failure(error) }
            for box in boxes { box.wakeSignal.continuation.finish() }
            group.addTask { try? await time.sleep(until: time.now + limit) }
            if let waitForStop { group.addTask { await waitForStop() } }
            await group.next()
            group.cancelAll()
            return outcome
        }.get()
    }

    private static func deliverAll(_ boxes: [BackgroundNotificationSender]) async {
        await withTaskGroup(of: Void.self) { group in
            for box in boxes { group.addTask { await box.deliverMessages() } }
        }
    }

    private func deliverMessages() async {
        for await _ in wakeSignal.stream {
            guard let message = waiting.first else { continue }
            await deliver(message)
            if Task.isCancelled { return }
            waiting.removeFirst()
        }
    }
}

/// The messages that are not delivered yet, including the one that is being delivered.
private final class PendingNotificationQueue<Message: Sendable>: Sendable {
    private static var maxCount: Int { 1000 }

    private struct MutexProtectedState {
        var messages: [Message] = []
        /// The messages that did not fit into the queue.
        var refused: [Message] = []
    }

    private let state = Mutex(MutexProtectedState())

    /// Adds a message to the end of the queue.
    ///
    /// - Returns: false if the queue is full.
    func add(_ message: Message) -> Bool {
        state.withLock { state in
            let fits = state.messages.count < Self.maxCount
            if fits { state.messages.append(message) } else { state.refused.append(message) }
            return fits
        }
    }

    var first: Message? { state.withLock { $0.messages.first } }
    var all: [Message] { state.withLock { $0.messages + $0.refused } }

    func removeFirst() { state.withLock { _ = $0.messages.removeFirst() } }
}
