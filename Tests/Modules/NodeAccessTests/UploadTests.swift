// Tests the file uploads of a playbook step against a real sshd.
import ClusterModel
import Config
import Foundation
import Rollout
import Testing

@testable import NodeAccess

@Suite struct UploadTests {
    private func step(bringing file: String, to target: String, sha256: String? = nil) -> PlaybookStep {
        let upload = PlaybookUpload(
            file: PlaybookPathTemplate(file),
            target: PlaybookPathTemplate(target),
            sha256: sha256,
            mode: 0o750
        )
        return PlaybookStep(name: "s", uploads: [upload], run: "touch ~/ran")
    }

    @Test func `files are uploaded before the script runs, with variables expanded in their paths`() async throws {
        try await SSHTestNode.run { node in
            try node.write("content\n", to: "it's $(x).deb")
            let uploads = [
                PlaybookUpload(file: "${NAME}.deb", target: "${DIR}/new/${NAME}", mode: 0o700),
                PlaybookUpload(file: PlaybookPathTemplate(node.path("user.pub")), target: "${DIR}/key"),
            ]
            let script = #"test -x "$DIR/new/$NAME"; cat "$DIR/new/$NAME"; touch ~/done"#
            let step = PlaybookStep(name: "s", check: "test -e ~/done", uploads: uploads, run: script)
            let variables = ["NAME": "it's $(x)", "DIR": node.path("dir")]
            #expect(
                try await node.perform(step, variables)
                    == PlaybookStepResult(name: "s", outcome: .done, output: "content\n")
            )
            #expect(try node.text("dir/key") == node.text("user.pub"))
            #expect(try await node.perform(step, variables).outcome == .alreadyDone)
        }
    }

    @Test func `a failed upload fails the step with a one-line message`() async throws {
        try await SSHTestNode.run { node in
            let cases = [
                (
                    step(bringing: "missing", to: node.path("x")),
                    "cannot read \(node.path("missing")) (No such file or directory)"
                ),
                (step(bringing: "boot", to: "${NONE}"), "upload: upload destination `` is not an absolute file path"),
                (
                    step(bringing: "boot", to: "relative"),
                    "upload: upload destination `relative` is not an absolute file path"
                ),
                (step(bringing: "boot", to: "/proc/nothing/x"), "/proc/nothing/x: "),
                (
                    step(bringing: "boot", to: node.path("x"), sha256: String(repeating: "0", count: 64)),
                    "has SHA-256"
                ),
            ]
            for (step, message) in cases {
                let report = try await node.perform(step)
                let failure = report.failure ?? ""
                #expect(
                    report.outcome == .failed && failure.description.contains(message)
                        && !failure.description.contains("\n"),
                    "\(failure)"
                )
            }
            #expect(!node.exists("ran"))
        }
    }

    @Test func `files are staged before anything runs, and found there later`() async throws {
        try await SSHTestNode.run(["ForceCommand cd; eval \"$SSH_ORIGINAL_COMMAND\""]) { node in
            try node.write("content", to: "file")
            let (shell, good) = (node.shell(), step(bringing: "file", to: node.path("dir/file")))
            let first = try await shell.stage([good], on: node.target, variables: [:])
            let file = try #require(first.files.first)
            #expect(first.failure == nil && file.outcome == .sent && file.bytes == 7)
            let staged = ".evenkeel/node-1/\(file.sha256)"
            #expect(node.exists(staged) && !node.exists("dir/file") && !node.exists("ran"))
            let again = try await shell.stage([good, step(bringing: "file", to: "b")], on: node.target, variables: [:])
            #expect(again.files.map(\.outcome) == [.present])
            #expect(again.failure == "s: upload: upload destination `b` is not an absolute file path")
            // Deletes the local file, so the step can only succeed with the staged copy.
            try FileManager.default.removeItem(atPath: node.path("file"))
            #expect(try await shell.perform(good, on: node.target).failure == nil)
            #expect(try node.text("dir/file") == "content")
            #expect(!node.exists(staged))
        }
    }

    @Test func `with a staging folder, an upload needs no room in the home`() async throws {
        try await SSHTestNode.run(["ForceCommand cd; eval \"$SSH_ORIGINAL_COMMAND\""]) { node in
            try node.write("content", to: "file")
            node.options.stagingFolder = node.path("large")
            let shell = node.shell()
            let upload = step(bringing: "file", to: node.path("dir/file"))
            let file = try #require(try await shell.stage([upload], on: node.target, variables: [:]).files.first)
            #expect(node.exists("large/node-1/\(file.sha256)") && !node.exists(".evenkeel"))
            #expect(try await shell.perform(upload, on: node.target).failure == nil)
            #expect(try node.text("dir/file") == "content" && !node.exists("large/node-1/\(file.sha256)"))
        }
    }

    @Test func `an upload resumes each time its connection is cut`() async throws {
        try await SSHTestNode.run { node in
            let content = (100_000..<300_000).map { String($0) }.joined()
            try node.write(content, to: "file")
            let head = """
                echo "$2" >>~/rests
                test $(wc -l <~/rests) -le 3 || exec /usr/bin/head "$@"
                /usr/bin/head -c 300000; \(cutConnection)
                """
            try node.install(head, as: "head")
            #expect(try await node.perform(step(bringing: "file", to: node.path("copy"))).failure == nil)
            #expect(try node.text("rests") == "1200000\n900000\n600000\n300000\n")
            #expect(try node.text("copy") == content)
        }
    }

    @Test func `with sudo, the file is installed at its target with the right mode`() async throws {
        try await SSHTestNode.run { node in
            try node.useSudo(wanting: "hunter2", given: "hunter2")
            let target = node.path("it's/there")
            for _ in 0..<2 { #expect(try await node.perform(step(bringing: "boot", to: target)).failure == nil) }
            #expect(try node.text("it's/there") == "old\n")
            #expect(try FileManager.default.attributesOfItem(atPath: target)[.posixPermissions] as? Int == 0o750)
            #expect(try FileManager.default.contentsOfDirectory(atPath: node.path("it's")) == ["there"])
        }
    }
}
