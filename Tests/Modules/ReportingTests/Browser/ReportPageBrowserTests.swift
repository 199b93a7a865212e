import Foundation
import TestSupport
import Testing

@testable import Reporting

/// Tests the report page in a real browser.
@Suite(.serialized, .enabled(if: HeadlessBrowser.isEnabled, "in the slow test programs"))
struct ReportPageBrowserTests {
    private static let languages = [ReportLanguage.en, .ko]

    @Test(arguments: languages) func `the page causes no browser errors and makes no network requests`(
        language: ReportLanguage
    ) throws {
        try Self.browse(language: language) { browser in
            #expect(browser.consoleMessages.isEmpty)
            #expect(browser.requests.isEmpty)
        }
    }

    @Test(arguments: languages) func `every number on the page matches the JSON`(language: ReportLanguage) throws {
        try Self.browse(language: language) { browser in
            let problems = try #require(try browser.evaluate(PageAuditScripts.numbers) as? [String])
            #expect(problems.isEmpty)
            let count = try browser.evaluate("document.querySelectorAll('data').length") as? Int
            #expect(count ?? 0 > 40)
        }
    }

    @Test(arguments: languages) func `the page is accessible on a phone, a screen and paper, in light and dark mode`(
        language: ReportLanguage
    ) throws {
        try Self.browse(language: language) { browser in
            for mode in DisplayMode.all + [DisplayMode(name: "phone", width: 360)] {
                try mode.show(in: browser)
                let problems = try #require(try browser.evaluate(PageAuditScripts.accessibility) as? [String])
                #expect(problems.isEmpty, "\(mode.name)")
            }
        }
    }

    @Test func `the page of a large run is also correct and accessible`() throws {
        try Self.browse(LargeRunFixture.report) { browser in
            for mode in [
                DisplayMode(name: "phone", width: 390), DisplayMode(name: "paper", width: 688, isOnPaper: true),
            ] {
                try mode.show(in: browser)
                for audit in [PageAuditScripts.numbers, PageAuditScripts.accessibility] {
                    let problems = try #require(try browser.evaluate(audit) as? [String])
                    #expect(problems.isEmpty, "\(mode.name)")
                }
            }
        }
    }

    @Test func `the keyboard skips to the content and reaches whatever scrolls`() throws {
        try Self.browse(language: .en) { browser in
            try browser.show(width: 500)
            try browser.press("Tab")
            try Self.expectFocus(on: "skip", in: browser)
            try browser.press("Enter")
            #expect(try browser.evaluate("location.hash") as? String == "#content")
            let boxes = try browser.evaluate("document.querySelectorAll('.scroll').length") as? Int ?? 0
            for _ in 0..<boxes {
                try browser.press("Tab")
                try Self.expectFocus(on: "scroll", in: browser)
            }
        }
    }

    @Test(arguments: languages) func `the customer's part of a month fits two sheets, and no column is cut`(
        language: ReportLanguage
    ) throws {
        try Self.browse(MonthFixture.report, language: language) { browser in
            let cut =
                "[...document.querySelectorAll('.scroll')].filter(box => box.scrollWidth > box.clientWidth + 1).length"
            for mode in DisplayMode.all {
                try mode.show(in: browser)
                #expect(try browser.evaluate(cut) as? Int == 0, "\(mode.name)")
                for audit in [PageAuditScripts.numbers, PageAuditScripts.accessibility] {
                    let problems = try #require(try browser.evaluate(audit) as? [String])
                    #expect(problems.isEmpty, "\(mode.name)")
                }
            }
            // An A4 sheet has room for 1,009 pixels. A tenth is left for rows that move to the next sheet.
            try browser.show(width: 688, dark: false, onPaper: true)
            let height = try browser.evaluate("document.querySelector('.appendix').offsetTop") as? Int
            #expect(try #require(height) < 1816)
        }
    }

    @Test(arguments: DisplayMode.all) func `the page looks as recorded`(mode: DisplayMode) throws {
        try Self.browse(language: mode.language) { browser in
            try mode.show(in: browser)
            let screenshot = try browser.screenshot()
            let file = Project.file("Tests/Modules/ReportingTests/Golden/page-\(mode.name).png")
            if ProcessInfo.processInfo.environment["EVENKEEL_RECORD"] == "1" {
                try screenshot.write(to: file)
                Issue.record("recorded \(file.lastPathComponent): look at it")
                return
            }
            let golden = try Data(contentsOf: file).base64EncodedString()
            // Opens a blank page, because the report's content security policy forbids scripts to fetch anything.
            try browser.open("<!doctype html><title>-</title>")
            let difference = PageAuditScripts.difference(golden, screenshot.base64EncodedString())
            #expect(try browser.evaluate(difference) as? Double ?? 1 < 0.02)
        }
    }

    private static func expectFocus(on style: String, in browser: HeadlessBrowser) throws {
        let focus = try #require(try browser.evaluate(PageAuditScripts.focus) as? [Any])
        let (styles, isSeen) = (focus[0] as? String ?? "", focus[1] as? Bool)
        #expect(styles.contains(style) && isSeen == true)
    }

    private static func browse(
        _ report: AvailabilityReport = PeriodFixture.whole,
        language: ReportLanguage = .en,
        _ body: (HeadlessBrowser) throws -> Void
    ) throws {
        let browser = try HeadlessBrowser()
        defer { browser.close() }
        try browser.open(Document(report, language: language).html)
        try body(browser)
    }
}

/// The width, color scheme, medium and language in which the page is shown.
struct DisplayMode: Sendable, CustomTestStringConvertible {
    static let all = [
        DisplayMode(name: "light"), DisplayMode(name: "dark", isDark: true), DisplayMode(name: "korean", language: .ko),
        // The width of A4 paper without its margins.
        DisplayMode(name: "paper", width: 688, isOnPaper: true),
    ]

    var name: String
    var language = ReportLanguage.en
    var width = 1100
    var isDark = false
    var isOnPaper = false

    var testDescription: String { name }

    func show(in browser: HeadlessBrowser) throws { try browser.show(width: width, dark: isDark, onPaper: isOnPaper) }
}
