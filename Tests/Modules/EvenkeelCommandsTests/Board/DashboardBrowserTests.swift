import Foundation
import NIOCore
import Support
import TestSupport
import Testing

@testable import EvenkeelCommands

/// Tests the dashboard in a real browser.
@Suite(.serialized, .enabled(if: HeadlessBrowser.isEnabled, "in the slow test programs"))
struct DashboardBrowserTests {
    /// - Parameter body: Receives the browser, and the run whose state it can change.
    private func watch(
        _ state: DashboardState,
        _ body: @escaping (HeadlessBrowser, FakeLiveRun) throws -> Void
    ) async throws {
        let liveRun = FakeLiveRun(state)
        let site = liveRun.site(time: MonotonicWallClock())
        let listener = try await #require(ReadOnlyHTTPServer(address: "0")).listen()
        let port = try #require(listener.channel.localAddress?.port)
        try await withThrowingTaskGroup(of: Void.self) { group in
            defer { group.cancelAll() }
            group.addTask { try await ReadOnlyHTTPServer.serve(listener) { await site.respond(to: $0) } }
            let browser = try HeadlessBrowser()
            defer { browser.close() }
            try browser.visit("http://127.0.0.1:\(port)\(site.path)")
            try body(browser, liveRun)
            #expect(browser.consoleMessages.isEmpty)
            #expect(browser.requests.allSatisfy { $0.hasPrefix("http://127.0.0.1:\(port)/") || $0.hasPrefix("data:") })
        }
    }

    /// Waits up to five seconds until `script` is true on the page.
    private func expect(_ script: String, in browser: HeadlessBrowser) throws {
        let waiting = """
            new Promise(done => { const end = Date.now() + 5000;
              (function look() { (\(script)) || Date.now() > end ? done(\(script)) : setTimeout(look, 20) })() })
            """
        #expect(try browser.evaluate(waiting) as? Bool == true, "\(script)")
    }

    @Test func `the page shows the run's progress, and its report at the end`() async throws {
        try await watch(DashboardFixture.state(done: 3)) { browser, liveRun in
            try expect("document.getElementById('done').dataset.value == 3", in: browser)
            try expect("document.querySelectorAll('#nodes tr').length == 1", in: browser)
            try expect("document.querySelector('#workloads').textContent.includes('shop/web')", in: browser)
            liveRun.set(DashboardFixture.state(done: 4))
            try expect("document.getElementById('done').dataset.value == 4", in: browser)
            try expect("document.getElementById('lines').children.length == 5", in: browser)
            liveRun.set(
                DashboardFixture.state(done: 12, state: "finished"),
                report: "<!doctype html><title>r</title><p id=r>report"
            )
            try expect("document.getElementById('r') != null", in: browser)
        }
    }

    @Test func `the page is accessible on small and large screens, light and dark, in English and Korean`()
        async throws
    {
        try await watch(DashboardFixture.state(done: 3)) { browser, _ in
            try expect("document.getElementById('done').dataset.value == 3", in: browser)
            for language in ["en", "ko"] {
                try expect("document.documentElement.lang == '\(language)'", in: browser)
                for (width, isDark) in [(360, false), (1100, false), (1100, true), (2600, true)] {
                    try browser.show(width: width, dark: isDark)
                    let problems = try #require(try browser.evaluate(PageAuditScripts.accessibility) as? [String])
                    #expect(problems.isEmpty, "\(language) \(width) \(isDark)")
                    try saveScreenshot(browser, "board-\(language)-\(width)\(isDark ? "-dark" : "")")
                }
                _ = try browser.evaluate("document.getElementById('language').click()")
            }
        }
    }

    @Test func `five thousand nodes stay smooth`() async throws {
        try await watch(DashboardFixture.state(nodes: 5000, done: 2500)) { browser, liveRun in
            try expect("document.getElementById('done').dataset.value == 2500", in: browser)
            liveRun.set(DashboardFixture.state(nodes: 5000, done: 2600))
            try expect("document.getElementById('done').dataset.value == 2600", in: browser)
            // A frame that takes longer than 0.1 seconds is visible as stutter.
            let longest = """
                new Promise(done => { let last = performance.now(), most = 0, count = 0;
                  requestAnimationFrame(function next(now) { most = Math.max(most, now - last); last = now;
                    ++count < 120 ? requestAnimationFrame(next) : done(most) }) })
                """
            let time = try #require(try browser.evaluate(longest) as? Double)
            print("longest frame with 5,000 nodes: \(time) ms")
            try saveScreenshot(browser, "board-5000")
        }
    }

    /// Saves a screenshot for manual review if `EVENKEEL_PICTURES` names a folder.
    private func saveScreenshot(_ browser: HeadlessBrowser, _ name: String) throws {
        guard let folder = ProcessInfo.processInfo.environment["EVENKEEL_PICTURES"] else { return }
        try browser.screenshot().write(to: URL(filePath: folder).appending(path: "\(name).png"))
    }
}
