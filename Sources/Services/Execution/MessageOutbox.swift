import ClusterModel
package import Support
import Synchronization

/// Messages to others, which never hold up what they tell of: what cannot be told in time is dropped.
package struct MessageOutbox<Message: Sendable>: Sendable {
    private let time: any WallClock
    private let deliver: @Sendable (Message) async -> Void
    private let waiting = UndeliveredMessageQueue<Message>()
    private let wakeSignal = AsyncStream<Void>.makeStream()

    /// - Parameter deliver: brings one message where it belongs; the next one waits for that.
    package init(time: any WallClock, deliver: @escaping @Sendable (Message) async -> Void) {
        (self.time, self.deliver) = (time, deliver)
    }

    /// Takes a message from anywhere and returns at once.
    package func put(_ message: Message) { if waiting.add(message) { wakeSignal.continuation.yield() } }

    /// What was not delivered, in its order. Only once ``during(_:)`` is over.
    package var undelivered: [Message] { waiting.all }

    /// Delivers while `body` runs, and for some seconds afterwards what is still to be told.
    package func during<Value: Sendable>(_ body: () async throws -> Value) async throws -> Value {
        try await Self.during([self], time: time, limit: .seconds(15), waitForStop: nil, body)
    }

    /// Delivers while `body` runs, and afterwards what is still to be told. No box waits for another one.
    ///
    /// - Parameters:
    ///   - limit: how long it may take afterwards.
    ///   - patience: begins afterwards, and returns when nobody wants to wait any longer; nil where nobody is asked.
    package static func during<Value: Sendable>(
        _ boxes: [MessageOutbox],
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

    private static func deliverAll(_ boxes: [MessageOutbox]) async {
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

/// What is still to be told, with the message that is on its way.
private final class UndeliveredMessageQueue<Message: Sendable>: Sendable {
    private static var maxCount: Int { 1000 }

    private struct State {
        var messages: [Message] = []
        /// There was no room for them.
        var refused: [Message] = []
    }

    private let state = Mutex(State())

    /// - Returns: whether there was room.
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
