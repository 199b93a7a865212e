import Foundation
import Reporting
import Rollout
import Testing

struct StepNoticeTests {
    static var journal: TestJournal {
        var journal = TestJournal(waves: [["w-1", "w-2"]], [0.2: .admission])
        journal.add([
            1: .stepNotice(node: "w-2", step: "patch", text: "a <b> waits"),
            2: .stepNotice(node: "w-1", step: "snapshot", text: "saved"),
            3: .stepNotice(node: "w-1", step: "patch", text: "a <b> waits"),
            4: .stepNotice(node: "w-1", step: "patch", text: "a <b> waits"),
        ])
        return journal
    }

    @Test func `equal notices are listed once with their nodes, in every form of the report`() {
        let notices = Self.journal.report().notices.map { "\($0.step): \($0.text) \($0.nodes)" }
        #expect(notices == [#"patch: a <b> waits ["w-1", "w-2"]"#, #"snapshot: saved ["w-1"]"#])
        let lines = "notice from w-1, w-2 (step “patch”): a <b> waits\nnotice from w-1 (step “snapshot”): saved\n"
        #expect(Self.journal.text().contains(lines))
        let period = RunReportBuilder(Self.journal.entry, now: TestJournal.at(10)).availabilityReport(in: .gmt)
        let page = Document(period, language: .en).html
        #expect(page.contains(">a &lt;b&gt; waits</span>"))
        let markdown = Document(period, language: .en).markdown
        #expect(markdown.contains(#"| a \<b\> waits | w-1, w-2 |"#))
    }

    @Test func `the text report says how many notices it leaves out`() {
        var journal = TestJournal()
        for number in 1...23 { journal.add([1: .stepNotice(node: "w-1", step: "s", text: "n\(number)")]) }
        let text = journal.text()
        #expect(text.contains("(step “s”): n20\nand 3 more notices") && journal.report().notices.count == 23)
    }
}
