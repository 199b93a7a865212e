import ClusterModel
import Foundation
import Rollout
import TestSupport
import Testing

@testable import Reporting

/// Keeps the messages in the source code and their Korean in step.
struct KoreanMessageTests {
    /// Each sentence in these files is a message, unless one of the two lists below says otherwise.
    private static let messageSources = [
        "Core/Rollout/", "Execution/Executor/", "/NodeStatusText", "/RunningStepTracker", "Execution/Checks/",
        "/ConnectionChecker", "/LiveWaveValidator", "/UnattendedRunSummary", "/EtcdQuorumCheck", "/RemoteScriptResult",
        "/SSHNodeShell+Steps",
        "/ChangeRequestFacts", "/PlanRequest+Title", "/RunStatusReport", "/RunLogFormatter.swift", "/RemoteSiteStatus+",
        "/MaintenanceScheduler+Windows",
        "/MaintenanceScheduler+Plans", "/StagedOrderRecord", "/StagedOrderProgress",
    ]
    /// The text of these calls goes only to a terminal or a log, which are always in English.
    private static let englishCalls: Set = ["UserError", "notice", "noteOnce", "log", "retry", "takenOver"]
    /// Names, search words, and parts of English notices.
    private static let otherTexts: Set = [
        "the machine was replaced, which discarded the playbook's changes", "undo of …", "health of the data",
        "a signal",
        "step …", "exit 1",
        "missed …",
        "kubectl -n …", "the remaining nodes will get the new version",
        "… changed during the run; …",
        "the remaining nodes will get the new version, but … received the old one. Copy the new version there and resume, "
            + "or run `…` and plan again",
        "firewall rule", " (removed)", "… more of this kind", "service …", "… (was …)",
        "… (was …, now …)",
        "allocatable … (was …, now …)", "its healthy status (the node now reports …)",
        "the ability to run …, because the node's … `…` changed",
        "… was uncordoned before its maintenance finished; draining it again before the next step",
        "…: found … on the node after the drain; draining again before the next step",
        "e: ", "could not", "no such", "not found", "no space", "timed out", ", as before", " but …", " with kubelet …",
        "… has", "… and … more have", ", for up to …", "…: waiting until … finished…",
        "…: maintenance window ended (…): …",
        "according to its boot ID, the machine at … is not ……; fix the address of … in the config or in ~/.ssh/config",
    ]

    private static let tables = [.run, .finding, .page, .report].map { TranslationCatalog.korean[$0] }

    private static func sources() throws -> [(path: String, text: String)] {
        try FileManager.default.subpathsOfDirectory(atPath: Project.file("Sources").path)
            .filter { $0.hasSuffix(".swift") || $0.hasSuffix("/findings.json") }
            .map { ($0, try Project.text(of: "Sources/\($0)")) }
    }

    private static func untranslated(in source: String) -> [String] {
        func lacksKorean(_ id: String) -> Bool {
            !ReportLanguage.ko.untranslatedIDs(in: LocalizableMessage(id)).isEmpty
        }
        return StringLiteralScanner(source).literals.filter { englishCalls.isDisjoint(with: $0.calls) }.map(\.id)
            .filter { $0.contains(" ") && $0.contains(where: \.isLowercase) && !otherTexts.contains($0) }
            .filter { lacksKorean($0) && lacksKorean("1 \($0)") }
    }

    @Test func `every message of a run has Korean`() throws {
        let sources = try Self.sources()
        for part in Self.messageSources {
            let files = sources.filter { $0.path.contains(part) }
            #expect(!files.isEmpty, "\(part)")
            for file in files { #expect(Self.untranslated(in: file.text) == [], "\(file.path)") }
        }
    }

    @Test func `a reworded message is found, and a notice is not`() {
        let source =
            #"Wait("\(pod.id) is " + "Terminating"); Wait("\(name(of: pod)) is stopping"); report(.notice("it is late"))"#
        #expect(Self.untranslated(in: source) == ["… is stopping"])
    }

    @Test func `all Korean is used`() throws {
        let sources = try Self.sources()
        let literals = Set(sources.flatMap { StringLiteralScanner($0.text).literals.map(\.id) })
        let dashboard = try ["html", "js"].map {
            try Project.text(of: "Sources/CLI/EvenkeelCommands/Board/Page/board.\($0)")
        }.joined()
        let enumCases = sources.flatMap { $0.text.utf8.split(separator: 10).map(Substring.init) }.filter {
            $0.drop(while: \.isWhitespace).hasPrefix("case ")
        }
        let rawValues = Set(enumCases.flatMap { $0.split { !$0.isLetter } }.map(String.init))
        // A finding can be put together from several literals.
        func isJoined(_ id: Substring, of count: Int) -> Bool {
            literals.contains(String(id))
                || count > 1
                    && id.indices.dropFirst().contains {
                        literals.contains(String(id[..<$0])) && isJoined(id[$0...], of: count - 1)
                    }
        }
        func isUsed(_ id: String) -> Bool {
            if let count = id.wholeMatch(of: /1 (.*)|… (.*)s/), literals.contains(String(count.1 ?? count.2 ?? "")) {
                return true
            }
            return isJoined(id[...], of: 4) || rawValues.contains(id) || dashboard.contains(id)
                || Self.computedPrefixes.contains(where: id.hasPrefix)
        }
        #expect(Self.tables.flatMap(\.keys).filter { !isUsed($0) }.sorted() == [])
        #expect(!isUsed("the node has melted"))
    }

    /// The code puts a word into these IDs.
    private static let computedPrefixes = [
        "verdict ", "1 unready ", "nodes NotReady during", "nodes NotReady outside", "… …: … of ",
    ]

    @Test func `a catalog may wrap its strings, as the tools of translators do`() {
        let text = #"""
            msgid ""
            msgstr "Language: ko\n"

            # A "comment"
            msgctxt "run"
            msgid ""
            "a \"long\" "
            "text"
            msgstr "b"
            """#
        #expect(TranslationCatalog(text)[.run] == [#"a "long" text"#: "b"])
    }

    @Test func `a translation has each value of its message`() {
        for (id, korean) in TranslationCatalog.korean[.run] {
            let used = Set(korean.matches(of: /\$(\d)/).compactMap { Int($0.1) })
            #expect(used == Set((0..<id.count { $0 == "…" }).map { $0 + 1 }), "\(id)")
        }
    }

    @Test func `a stored message is translated by its ID, whatever its values look like`() throws {
        let name = "$2”: exit status 9"
        let result = PlaybookStepResult(
            name: name,
            outcome: .failed,
            failure: "the reboot command failed with exit status \(3)"
        )
        let event = RunEvent.halted(reason: result.failureMessage)
        let data = try JSONEncoder().encode(WithStoredMessages(event))
        guard
            case .halted(let reason, _) = try JSONDecoder().decode(WithStoredMessages<RunEvent>.self, from: data).value
        else {
            Issue.record("another event")
            return
        }
        #expect(ReportLanguage.ko.text(reason) == "단계 “\(name)”: 재부팅: 종료 코드 3")
        let json = try #require(try JSONSerialization.jsonObject(with: data) as? [String: Any])
        #expect(
            (json["halted"] as? [String: String])?["reason"]
                == "step “\(name)”: the reboot command failed with exit status 3"
        )
        #expect(try JSONDecoder().decode(RunEvent.self, from: data) == event, "as an earlier release reads it")
    }

    @Test func `a stored message in an earlier wording keeps its Korean`() {
        let earlier: LocalizableMessage = "\("web-1") is ending"
        let current: LocalizableMessage = "\("web-1") is Terminating"
        #expect(ReportLanguage.ko.text(earlier) == ReportLanguage.ko.text(current))
        #expect(ReportLanguage.ko.text(earlier) != ReportLanguage.en.text(earlier))
    }

    @Test(arguments: [
        ("nothing could be started: it was paused", "아무것도 시작하지 못했습니다: 일시 중지되었습니다"),
        ("w-1: step “patch”: ran out of time after 10 min", "w-1: 단계 “patch”: 10분 안에 끝나지 않았습니다"),
        ("the disk is full", "the disk is full"),
    ])
    func `text without an ID is translated by its wording, and unknown text stays`(english: String, korean: String) {
        #expect(ReportLanguage.ko.text(LocalizableMessage(english)) == korean)
    }
}
