import Testing

@testable import EvenkeelCommands

struct DashboardUpdateTests {
    @Test func `a page that has just been opened gets everything`() throws {
        let state = DashboardFixture.state(done: 3)
        let update = try #require(DashboardUpdate(to: state, from: nil, now: 1))
        #expect(update.isFullState && update.head == state.head)
        #expect(update.nodes.count == 12 && update.workloads.count == 2 && update.log.count == 4)
    }

    @Test func `a later update has only the changes`() throws {
        let (old, new) = (DashboardFixture.state(done: 3), DashboardFixture.state(done: 4))
        let update = try #require(DashboardUpdate(to: new, from: old, now: 1))
        #expect(!update.isFullState && update.head == new.head)
        #expect(update.nodes.map(\.node) == ["worker-4", "worker-5"])
        #expect(update.workloads.map(\.name) == ["shop/web"])
        #expect(update.log.map(\.number) == [5])
    }

    @Test func `there is no update if nothing has changed`() {
        #expect(
            DashboardUpdate(to: DashboardFixture.state(done: 3), from: DashboardFixture.state(done: 3), now: 1) == nil
        )
    }

    @Test func `a new run replaces the whole state`() {
        let update = DashboardUpdate(
            to: DashboardFixture.state(done: 0, run: "run-2"),
            from: DashboardFixture.state(done: 3),
            now: 1
        )
        #expect(update?.isFullState == true && update?.nodes.count == 12)
    }
}
