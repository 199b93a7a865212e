import ClusterModel
import Foundation
import Simulation
import Subprocess
import TestSupport
import Testing

/// Checks that the sample output in the documentation matches what the program prints for the demo cluster.
struct DocumentedOutputTests {
    /// With `EVENKEEL_RECORD=1`, the test updates the pages with the current output. It then fails, as a reminder to
    /// review them.
    private static let isRecording = ProcessInfo.processInfo.environment["EVENKEEL_RECORD"] == "1"

    @Test func `every sample output in the documentation is what the program prints`() async throws {
        // Kubernetes rounds timestamps down to seconds. A start at a whole second gives the same estimates each time.
        let start = Instant(milliseconds: SSHClusterFixture.now.milliseconds / 1000 * 1000)
        try await APIOnlyFixture.with(cluster: .demo(seed: 1, startingAt: start).withVersionOfGuides()) { site in
            let tool = try Self.reader(at: site)
            // Cache the output by command, because several pages show the same screen.
            var printed: [String: [String]] = [:]
            for page in try MarkdownPage.all() {
                for screen in page.screens where printed[screen.command] == nil {
                    let result = try await tool.shell(screen.command)
                    #expect(!result.output.isEmpty, "\(page.path): \(screen.command): \(result.errors)")
                    let text = result.output.trimmingCharacters(in: .newlines)
                    printed[screen.command] = text.components(separatedBy: "\n")
                }
                try Self.compare(page, with: printed)
            }
        }
    }

    private static func compare(_ page: MarkdownPage, with printed: [String: [String]]) throws {
        var lines = page.lines.map(\.text)
        // Replace from the last screen backwards, so that earlier line numbers stay valid.
        for screen in page.screens.reversed() {
            let now = printed[screen.command] ?? []
            if now.map(undated) == lines[screen.range].map(undated) { continue }
            lines.replaceSubrange(screen.range, with: now)
            let place = "\(page.path):\(screen.range.lowerBound + 1)"
            if !isRecording { Issue.record("\(place): the program prints now:\n\(now.joined(separator: "\n"))") }
        }
        guard isRecording, lines != page.lines.map(\.text) else { return }
        try Data(lines.joined(separator: "\n").utf8).write(to: Project.file(page.path))
        Issue.record("recorded \(page.path)")
    }

    /// Masks dates, such as that of the next Saturday, which changes every week.
    private static func undated(_ line: String) -> String { line.replacing(/\d{4}-\d\d-\d\d/) { _ in "DATE" } }

    /// Returns a shell like a reader's: the folder has the playbooks, and `evenkeel` is on the path.
    private static func reader(at site: APIOnlyFixture) throws -> EvenkeelProcess {
        let scratch = site.scratch
        try FileManager.default.createDirectory(atPath: scratch.path("bin"), withIntermediateDirectories: true)
        let playbooks = Project.file("playbooks").path
        for (name, target) in [("bin/evenkeel", try EvenkeelProcess.path), ("playbooks", playbooks)] {
            try FileManager.default.createSymbolicLink(atPath: scratch.path(name), withDestinationPath: target)
        }
        let variables: [Environment.Key: String] = [
            "KUBECONFIG": scratch.path("kubeconfig"), "PATH": "\(scratch.path("bin")):/usr/bin:/bin",
            "TZ": "Asia/Seoul",
        ]
        return EvenkeelProcess(folder: scratch.folder, variables: variables)
    }

    /// Prevents sample output that is written by hand.
    @Test func `all other code blocks in the documentation are commands or files`() throws {
        let programs = [
            "aws", "chmod", "evenkeel", "export", "git", "kubectl", "ls", "make", "sha256sum", "ssh", "sudo",
            "systemctl",
        ]
        for page in try MarkdownPage.all() {
            var last = MarkdownPage.LineKind.blank
            for line in page.lines where line.kind != .blank {
                defer { last = line.kind }
                let text = line.text.trimmingCharacters(in: .whitespaces)
                guard line.kind == .code, last != .code else { continue }
                let isFile = text.wholeMatch(of: /```[a-z]+|#.*|[A-Za-z]+:( .*)?/) != nil
                let isTyped = programs.contains { text.hasPrefix("\($0) ") }
                #expect(isFile || isTyped, "\(page.path):\(line.number): record what the program prints: \(text)")
            }
        }
    }
}
