import Foundation
import Simulation
import TestSupport
import Testing

@testable import EvenkeelCommands
@testable import Operations

extension EndToEndTests {
    /// Runs `evenkeel playbook` as a process.
    struct PlaybookCommandTests {
        private static let good = """
            name: kernel
            description: a new kernel
            inputs:
              KERNEL: {required: true, description: release}
              TOKEN: {secret: true}
              FOLDER: {default: /var/tmp}
            stages:
              - roles: [worker]
                steps:
                  - name: bring
                    upload: {file: kernel.deb, to: "${FOLDER}/kernel.deb", mode: "0600"}
                    check: test -e /boot/vmlinuz-"$KERNEL"
                    run: |
                      dpkg --install "$FOLDER/kernel.deb"
                    retries: 2
                  - {name: boot, reboot: true, verify: 'test "$(uname -r)" = "$KERNEL"', timeout: 10m, become: false}

            """

        @Test func `playbook check reports every problem with its location, or that the playbook is good`() async throws
        {
            try await ScratchFolder.with { scratch in
                try scratch.write(Self.good, to: "a.yaml")
                try scratch.write("name: b\nsteps:\n  - name: s\n    rum: true\n    timeout: 5\n", to: "b.yaml")
                try scratch.write("name: c\nsteps:\n  - name: s\n    run: if true; then\n", to: "c.yaml")
                let result = try await scratch.run("playbook check a.yaml b.yaml c.yaml d.yaml", exits: 1)
                    .prints("a.yaml:11:24: step \u{201C}bring\u{201D}: ", "kernel.deb")
                    .prints("b.yaml:4:5: steps[0].rum: unknown key `rum` (did you mean `run`?)")
                    .prints("b.yaml:5:14: steps[0].timeout: expected a duration, found `5`")
                    .prints("c.yaml:4:10: step \u{201C}s\u{201D}, run: ", "d.yaml: playbook not found")
                #expect(
                    result.errors == "evenkeel: validation failed for 4 of 4 playbooks: fix the problems listed above\n"
                )

                try scratch.write("name: b\nsteps:\n  - name: s\n    check: exit 1\n    rum: true\n", to: "b.yaml")
                let files = try await scratch.run("playbook check b.yaml --output json", exits: 1).json
                #expect(files.at("file") == ["b.yaml"])
                let problem = try #require(files.items.first?.at("problems").items.first)
                #expect(problem.at("line") == 5 && problem.at("path") == "steps[0].rum")
                #expect(problem.at("fix") == "did you mean `run`?")

                try scratch.write("package", to: "kernel.deb")
                try await scratch.run("playbook check a.yaml").prints(exactly: "a.yaml: good\n")
            }
        }

        @Test func `a playbook is shown step by step for each role, or says why it cannot be`() async throws {
            let forms = [(".txt", ""), ("-scripts.txt", "--role worker --scripts"), (".json", "--output json")]
            try await ScratchFolder.with { scratch in
                try scratch.write(Self.good, to: "a.yaml")
                for (ending, options) in forms {
                    let shown = try await scratch.run("playbook show a.yaml \(options)")
                    try GoldenFile.expect(shown.output, is: "playbook-show\(ending)")
                }
                try scratch.write("steps: []\n", to: "a.yaml")
                #expect(try await scratch.run("playbook show a.yaml", exits: 1).errors.hasPrefix("evenkeel: a.yaml:1:"))
            }
        }
    }
}

struct ByteCountTests {
    @Test(arguments: [("0", 0), ("12", 12), ("800k", 800_000), ("50M", 50_000_000), ("2g", 2_000_000_000)])
    func `bytes are read`(text: String, bytes: Int) { #expect(ByteCount.parse(text) == bytes) }

    @Test(arguments: ["", "k", "-1", "-1M", "1.5M", "M5", "9999999999999G"])
    func `invalid byte counts are rejected`(text: String) { #expect(ByteCount.parse(text) == nil) }

    @Test(arguments: [
        (0, "0 B"), (999, "999 B"), (1_000, "1.0 kB"), (52_428_800, "52.4 MB"), (2_040_000_000, "2.0 GB"),
    ])
    func `bytes are written`(bytes: Int, text: String) { #expect(ByteCount.text(UInt64(bytes)) == text) }
}
