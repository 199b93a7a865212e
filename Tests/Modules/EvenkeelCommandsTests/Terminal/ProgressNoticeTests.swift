import Synchronization
import TestClocks
import Testing

@testable import EvenkeelCommands
@testable import Operations

/// Long work prints a progress notice, and short work prints nothing.
struct ProgressNoticeTests {
    @Test func `long work prints a notice after two seconds, and then every ten seconds`() async throws {
        let time = AutoAdvancingClock()
        let printed = Mutex<[String]>([])
        let (done, finish) = AsyncStream<Void>.makeStream()
        let notice = ProgressMessagePrinter(time: time) { text in
            let count = printed.withLock { lines in
                lines.append(text)
                return lines.count
            }
            if count == 3 { finish.finish() }
        }
        try await notice.during("reading") { for await _ in done {} }
        #expect(printed.withLock { $0.prefix(3) } == ["reading …", "reading … (12 s)", "reading … (22 s)"])
    }

    @Test func `quick work prints no notice and returns its value`() async throws {
        let notice = ProgressMessagePrinter(time: ManualClock()) { Issue.record("said \($0)") }
        #expect(try await notice.during("reading") { 7 } == 7)
    }
}
