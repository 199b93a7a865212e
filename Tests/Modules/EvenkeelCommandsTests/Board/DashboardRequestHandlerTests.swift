import Foundation
import TestClocks
import Testing

@testable import EvenkeelCommands

struct DashboardRequestHandlerTests {
    private func get(_ path: String, _ site: DashboardRequestHandler) async -> String {
        await reply(to: path) { await site.respond(to: $0) }
    }

    /// The server-sent events of the page, each with its name and data.
    private func events(_ site: DashboardRequestHandler) async -> [(name: String, data: String)] {
        await get("/s3cret/events", site).components(separatedBy: "\n\n").compactMap { block in
            let lines = block.components(separatedBy: "\n")
            guard let data = lines.first(where: { $0.hasPrefix("data: ") }) else { return nil }
            let name = lines.first { $0.hasPrefix("event: ") }?.dropFirst(7) ?? "message"
            return (String(name), String(data.dropFirst(6)))
        }
    }

    @Test func `the page is self-contained and has a strict content security policy`() async {
        let site = FakeLiveRun(DashboardFixture.state(done: 1)).site(time: AutoAdvancingClock())
        let page = await get("/s3cret/", site)
        #expect(page.hasPrefix("HTTP/1.1 200 OK\r\nContent-Type: text/html; charset=utf-8\r\n"))
        #expect(page.contains("Content-Security-Policy: default-src 'none';"))
        #expect(!page.contains("http://") && !page.contains("https://"))
        #expect(await get("/s3cret/board.js", site).contains("Content-Type: text/javascript"))
        #expect(await get("/s3cret/status", site).hasSuffix("{\"nodesDone\": 1}"))
    }

    @Test func `paths without the link's secret, and unknown paths, return 404`() async {
        let site = FakeLiveRun(DashboardFixture.state(done: 1)).site(time: AutoAdvancingClock())
        #expect(site.path == "/s3cret/")
        for path in ["/", "/status", "/other/status", "/s3cret", "/s3cret/other"] {
            #expect(await get(path, site).hasPrefix("HTTP/1.1 404 "), "\(path)")
        }
    }

    @Test func `each change is sent once, and the report comes last`() async throws {
        let liveRun = FakeLiveRun(DashboardFixture.state(done: 1))
        let time = AutoAdvancingClock { wait in
            if wait == 3 { liveRun.set(DashboardFixture.state(done: 2)) }
            if wait == 5 { liveRun.set(DashboardFixture.state(done: 12, state: "finished"), report: "<p>report</p>") }
        }
        let events = await events(liveRun.site(time: time))
        #expect(events.map(\.name) == ["message", "message", "message", "report"])
        #expect(events[0].data.contains("\"isWhole\":true") && events[1].data.contains("\"isWhole\":false"))
        #expect(events[3].data == "\"<p>report</p>\"")
    }

    @Test func `a stopping run sends its last state and an end event`() async {
        let liveRun = FakeLiveRun(DashboardFixture.state(done: 1))
        let site = liveRun.site(time: AutoAdvancingClock())
        liveRun.set(DashboardFixture.state(done: 1, state: "halted"))
        await site.end()
        let events = await events(site)
        #expect(events.map(\.name) == ["message", "end"])
        #expect(events[0].data.contains("halted"))
    }
}
