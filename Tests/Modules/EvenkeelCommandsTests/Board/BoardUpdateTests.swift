import Testing

@testable import EvenkeelCommands

struct BoardUpdateTests {
    @Test func `a page that has just been opened gets everything`() throws {
        let state = Night.state(done: 3)
        let update = try #require(BoardUpdate(to: state, from: nil, now: 1))
        #expect(update.isWhole && update.head == state.head)
        #expect(update.nodes.count == 12 && update.workloads.count == 2 && update.log.count == 4)
    }

    @Test func `later it gets only what differs`() throws {
        let (old, new) = (Night.state(done: 3), Night.state(done: 4))
        let update = try #require(BoardUpdate(to: new, from: old, now: 1))
        #expect(!update.isWhole && update.head == new.head)
        #expect(update.nodes.map(\.node) == ["worker-4", "worker-5"])
        #expect(update.workloads.map(\.name) == ["shop/web"])
        #expect(update.log.map(\.number) == [5])
    }

    @Test func `nothing is told where nothing is new`() {
        #expect(BoardUpdate(to: Night.state(done: 3), from: Night.state(done: 3), now: 1) == nil)
    }

    @Test func `another run makes what was shown void`() {
        let update = BoardUpdate(to: Night.state(done: 0, run: "run-2"), from: Night.state(done: 3), now: 1)
        #expect(update?.isWhole == true && update?.nodes.count == 12)
    }
}
