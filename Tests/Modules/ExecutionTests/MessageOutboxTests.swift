import Execution
import TestClocks
import Testing

/// Tests outgoing messages when their receiver hangs.
struct MessageOutboxTests {
    /// Blocks until the task is cancelled.
    private static func hang() async {
        let (forever, end) = AsyncStream.makeStream(of: Void.self)
        for await _ in forever {}
        end.finish()
    }

    @Test func `messages that are not delivered in time remain in the outbox, in order`() async throws {
        let time = ManualClock()
        let box = BackgroundNotificationSender<Int>(time: time) { message in
            guard message == 2 else { return }
            await time.advance(.seconds(15), whileWaiting: 1)
            await Self.hang()
        }
        try await box.during { for message in 1...3 { box.put(message) } }
        #expect(box.undelivered == [2, 3])
    }

    @Test func `a receiver that hangs does not hold up another one`() async throws {
        let time = ManualClock()
        let hung = BackgroundNotificationSender<Int>(time: time) { _ in await Self.hang() }
        let well = BackgroundNotificationSender<Int>(time: time) { message in
            if message == 3 { await time.advance(.seconds(60), whileWaiting: 1) }
        }
        try await BackgroundNotificationSender.during([hung, well], time: time, limit: .seconds(60), waitForStop: nil) {
            for message in 1...3 {
                hung.put(message)
                well.put(message)
            }
        }
        #expect(hung.undelivered == [1, 2, 3])
    }
}
