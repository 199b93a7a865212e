import ClusterModel
import Config
import Execution
import NIOHTTP1
import Rollout
import Synchronization
import TestClocks
import TestServers
import Testing

@testable import EvenkeelCommands
@testable import Monitoring

extension EndToEndTests {
    /// Tests gates and webhooks against a running HTTP server.
    struct GateServerTests {
        private typealias Kind = HealthGateSettings.Kind

        private static func vector(_ values: String...) -> String {
            let rows = values.map { #"{"metric":{},"value":[1795413600.1,"\#($0)"]}"# }.joined(separator: ",")
            return #"{"status":"success","data":{"resultType":"vector","result":[\#(rows)]}}"#
        }

        private static func obstacle(_ kind: HealthGateSettings.Kind) async throws -> String? {
            try await DefaultHealthGateChecker().failureReason(
                of: HealthGateSettings(name: "gate", kind: kind),
                variables: [:],
                in: nil
            )
        }

        @Test(arguments: [(200, true), (302, true), (404, false), (503, false)])
        func `an HTTP gate is open for a success or redirect status`(status: Int, isOpen: Bool) async throws {
            try await TestWebServer.serve { server in
                server.answer(status: status)
                let obstacle = try await Self.obstacle(.http("\(server.url)/healthz"))
                #expect((obstacle == nil) == isOpen, "\(obstacle ?? "")")
                if !isOpen { #expect(obstacle?.contains("returned \(status)") == true, "\(obstacle ?? "")") }
                #expect(server.requests.first?.path == "/healthz")
            }
        }

        @Test func `a TCP gate is open while the port accepts connections, and reports a refusal`() async throws {
            var port = 0
            try await TestWebServer.serve { server in
                port = server.port
                let obstacle = try await Self.obstacle(.tcp(host: "127.0.0.1", port: port))
                #expect(obstacle == nil)
            }
            let closed = try await Self.obstacle(.tcp(host: "127.0.0.1", port: port))
            #expect(closed == "127.0.0.1:\(port) refused the connection")
            let silent = try await Self.obstacle(.http("http://127.0.0.1:\(port)/"))
            #expect(silent != nil)
        }

        struct PrometheusGateCase: Sendable {
            var body: String
            var below: Double?
            var above: Double?
            /// The text that the reason of the closed gate must contain. Nil if the gate is open.
            var clue: String?
        }

        static let answers = [
            PrometheusGateCase(body: vector("0.4"), below: 1),
            PrometheusGateCase(body: vector("0.4", "3"), below: 1, clue: "3.0, expected a value below 1.0"),
            PrometheusGateCase(body: vector("12"), above: 10),
            PrometheusGateCase(body: vector("9"), above: 10, clue: "9.0, expected a value above 10.0"),
            PrometheusGateCase(body: vector("NaN"), below: 1, clue: "returned NaN"),
            PrometheusGateCase(body: vector(), below: 1, clue: "returned no data"),
            PrometheusGateCase(body: #"{"data":{"resultType":"scalar","result":[1795413600,"0.2"]}}"#, below: 1),
            PrometheusGateCase(body: "<html>", below: 1, clue: "did not return an instant vector"),
        ]

        @Test(arguments: answers)
        func `a Prometheus gate compares the values of its query with its limits`(
            answer: PrometheusGateCase
        ) async throws {
            try await TestWebServer.serve { server in
                server.answer(answer.body)
                let (query, url) = ("sum(rate(http_5xx[5m])) + 0", server.url)
                let gate = Kind.prometheus(query: query, server: url, below: answer.below, above: answer.above)
                let obstacle = try await Self.obstacle(gate)
                #expect((obstacle == nil) == (answer.clue == nil), "\(obstacle ?? "")")
                if let clue = answer.clue { #expect(obstacle?.contains(clue) == true, "\(obstacle ?? "")") }
                let line = server.requests.first?.path ?? ""
                #expect(line.hasPrefix("/api/v1/query?query=sum(rate(http_5xx"), "\(line)")
                // A plus sign must be escaped, or the server would read it as a space.
                #expect(line.contains("%2B"), "\(line)")
            }
        }

        private static let halted = RunEvent.halted(reason: "no \"room\"")

        /// Sends these events to a hook, and returns the messages that are printed for the user.
        private func notify(
            _ hook: HookSettings,
            _ events: RunEvent...,
            time: AutoAdvancingClock = AutoAdvancingClock(longest: .seconds(15))
        ) async throws -> [String] {
            let now = Instant(milliseconds: 1_795_413_600_000)
            let run = RunMetadata(id: "run-1", startedAt: now, startedBy: "a", cluster: "shop", plan: "")
            let notes = Mutex<[String]>([])
            let hooks = HookRunner([hook], run: run, time: time) { note in notes.withLock { $0.append(note) } }
            let value = try await hooks.during {
                for event in events { hooks.handle(.event(event, at: now)) }
                return 7
            }
            #expect(value == 7, "no hook costs the run its result")
            return notes.withLock { $0 }
        }

        @Test func `a webhook receives the event as JSON, and is retried until it succeeds`() async throws {
            let script: TestWebServer.ResponseScript = { .text("", status: $0.number == 0 ? 500 : 204) }
            try await TestWebServer.serve(script) { server async throws in
                let hook = HookSettings(triggers: [.halted], target: .webhook("\(server.url)/hook"), retries: 3)
                // The hook is not subscribed to the second event.
                #expect(try await notify(hook, Self.halted, .finished) == [])
                #expect(server.requests.count == 2)
                for request in server.requests {
                    #expect(request.method == "POST" && request.path == "/hook")
                    #expect(request.headers["content-type"] == ["application/json"])
                    #expect(request.body.contains(#""event" : "halted""#), "\(request)")
                    #expect(request.body.contains(#""reason" : "no \"room\"""#), "\(request)")
                    #expect(request.body.contains(#""cluster" : "shop""#) && request.body.contains(#""run" : "run-1""#))
                }
            }
        }

        @Test func `a webhook uses its custom body template, also in a retry`() async throws {
            let script: TestWebServer.ResponseScript = { .text("", status: $0.number == 0 ? 503 : 200) }
            try await TestWebServer.serve(script) { server async throws in
                let hook = HookSettings(
                    triggers: [.nodeFailed],
                    target: .webhook("\(server.url)/chat"),
                    body: .object(["text": .text("{{cluster}}/{{node}}: {{reason}}"), "icon": .null])
                )
                let failed = RunEvent.nodeFailed(node: "n1", phase: .inMaintenance, reason: "no \"room\"\n{{node}}")
                #expect(try await notify(hook, failed) == [])
                #expect(server.requests.count == 2)
                for request in server.requests {
                    #expect(request.body.contains(#""text" : "shop/n1: no \"room\"\n{{node}}""#), "\(request)")
                    #expect(request.body.contains(#""icon" : null"#))
                }
            }
        }

        @Test func `events that were not delivered by the end of the run are reported`() async throws {
            let hook = HookSettings(triggers: [.nodeFailed, .halted], target: .command("sleep 60"))
            let failed = RunEvent.nodeFailed(node: "n1", phase: .inMaintenance, reason: "exit 3")
            let notes = try await notify(hook, failed, Self.halted, time: AutoAdvancingClock())
            #expect(notes == ["evenkeel: timed out sending these events to a hook: nodeFailed (n1), halted"])
        }

        @Test func `a webhook that always fails causes only a message`() async throws {
            try await TestWebServer.serve { server in
                server.answer(status: 500)
                let hook = HookSettings(triggers: [.finished], target: .webhook("\(server.url)/hook"), retries: 2)
                let note = try await notify(hook, .finished).first ?? ""
                #expect(
                    note.contains("could not send the `finished` event to a hook") && note.contains("returned 500"),
                    "\(note)"
                )
                #expect(server.requests.count == 3)
            }
        }
    }
}
