import Foundation
import SSH
import Testing

@testable import BackendAPI
@testable import EvenkeelCommands
@testable import Support

/// The parts of the debug log that need no process.
struct LogLineTests {
    @Test func `a value cannot start a new line or send commands to a terminal`() {
        let fields = ["status": "200", "node": "a\nb\u{1B}[2J", "purpose": #"step "x""#, "kind": ""]
        let time = Date(timeIntervalSince1970: 1.5)
        let text = LogLine(time: time, process: 7, component: "ssh", event: "command", fields: fields).text
        let pairs = #"kind="" node="a\nb\u{1b}[2J" purpose="step \"x\"" status=200"#
        #expect(text == "1970-01-01T00:00:01.500Z [7] ssh command \(pairs)")
        #expect(LogLine.matches(text))
        #expect(!LogLine.matches("evenkeel: \(text)"))
    }

    @Test func `an error is logged by its kind and its numbers, without its text`() {
        struct Wrapper: Error {
            var cause: ClusterAPIError
            var file: String
            var output: [UInt8]
        }
        var endpoint = SSHEndpoint(host: "a", user: "ops")
        endpoint.proxyCommand = "proxy --password hunter2"
        let errors: [any Error] = [
            UserError("https://ops:hunter2@git.internal"),
            Wrapper(cause: .refused("hunter2"), file: "plan.json", output: Array("hunter2".utf8)),
            SSHError.timedOut(endpoint, .banner, after: .seconds(2)),
            DecodingError.dataCorrupted(.init(codingPath: [], debugDescription: "hunter2")),
        ]
        let expected = [
            "UserError", "Wrapper(cause: refused, file: plan.json)", "SSHError.timedOut(banner, after: 2000ms)",
            "DecodingError.dataCorrupted",
        ]
        #expect(errors.map(RedactedErrorFormatter.text) == expected)
    }

    @Test func `log options after two dashes belong to the other program`() {
        let (log, others) = DebugLogOptions.split("--log-file x exec --debug --all -- ls --debug".unwrapped)
        #expect(log == ["--log-file", "x", "--debug"])
        #expect(others == ["exec", "--all", "--", "ls", "--debug"])
    }

    @Test func `only an error that no user can cause is called a bug`() {
        struct Internal: Error {}
        let coding = DecodingError.dataCorrupted(.init(codingPath: [], debugDescription: "x"))
        for error: any Error in [Internal(), coding] {
            let message = CommandErrorHandler.message(for: error)
            #expect(message.contains("a bug in Evenkeel") && message.contains("--debug"))
        }
        for error: any Error in [ClusterAPIError.unreachable("no route"), CocoaError(.fileWriteOutOfSpace)] {
            #expect(CommandErrorHandler.message(for: error) == "\(error)")
        }
    }
}
