import Synchronization
import TestSupport
import Testing

@testable import EvenkeelCommands

/// Long work is spoken of, short work is not.
struct ProgressNoticeTests {
    @Test func `work that takes long is named after two seconds, and then every ten`() async throws {
        let time = AutoAdvancingClock()
        let printed = Mutex<[String]>([])
        let (done, finish) = AsyncStream<Void>.makeStream()
        let notice = ProgressNotice(time: time) { text in
            let count = printed.withLock { lines in
                lines.append(text)
                return lines.count
            }
            if count == 3 { finish.finish() }
        }
        try await notice.during("reading") { for await _ in done {} }
        #expect(printed.withLock { $0.prefix(3) } == ["reading …", "reading … (12 s)", "reading … (22 s)"])
    }

    @Test func `work that is done at once is not spoken of, and gives its value`() async throws {
        let notice = ProgressNotice(time: ManualClock()) { Issue.record("said \($0)") }
        #expect(try await notice.during("reading") { 7 } == 7)
    }
}
