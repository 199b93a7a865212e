import Config
import Foundation
import Testing

struct GateAndHookSettingsTests {
    private func gate(_ keys: String) throws -> HealthGateSettings? {
        try load("objectives: [{workload: shop/web, availability: 99.9%}]\ngates: [{name: a, \(keys)}]").gates.first
    }

    private static let kinds: [(String, HealthGateSettings.Kind)] = [
        ("http: 'https://x/y'", .http("https://x/y")), ("tcp: 'db:5432'", .tcp(host: "db", port: 5432)),
        ("command: 'true'", .command("true")), ("controlPlane: true", .controlPlane), ("workloads: true", .workloads),
        ("approval: /tmp/yes", .approval(file: "/tmp/yes")),
        (
            "objective: shop/web",
            .objective(name: "shop/web", below: HealthGateSettings.defaultMaxBurnRate, over: .seconds(3600))
        ),
        ("objective: shop/web, below: 1, over: 30d", .objective(name: "shop/web", below: 1, over: .seconds(2_592_000))),
    ]

    @Test(arguments: kinds)
    func `each kind of gate is read`(keys: String, kind: HealthGateSettings.Kind) throws {
        #expect(try gate(keys)?.kind == kind)
    }

    @Test func `a gate has positions and timeouts, and can be checked via a node or via $NODE`() throws {
        let kind = HealthGateSettings.Kind.prometheus(query: "up", server: "http://p", below: 1.5, above: nil)
        let full = try gate(
            "prometheus: up, server: 'http://p', below: 1.5, stable: 10m, timeout: 11m, at: [nodes, end]"
        )
        #expect(
            full
                == .init(
                    name: "a",
                    phases: [.nodes, .end],
                    kind: kind,
                    timeout: .seconds(660),
                    stableFor: .seconds(600)
                )
        )
        #expect(try gate("command: 'true', via: cp-1")?.via == "cp-1")
        #expect(try gate("at: [nodes], tcp: 'db:1', via: $NODE")?.via == HealthGateSettings.currentNodePlaceholder)
    }

    @Test func `hooks are read`() throws {
        let text =
            "hooks: [{on: [halted, finished], webhook: 'https://h', retries: 5}, {on: [nodeFailed], command: log}]"
        let first = HookSettings(triggers: [.halted, .finished], target: .webhook("https://h"), retries: 5)
        #expect(try load(text).hooks == [first, HookSettings(triggers: [.nodeFailed], target: .command("log"))])
    }

    private static let chat = """
        hooks:
          - on: [halted]
            webhook: "https://chat/hook"
            body:
              channel: "#ops"
              text: "{{cluster}}: {{ text }}"
              blocks: [{type: section, silent: false, rank: 3, share: 0.5, more: null, code: "007"}]
        """

    @Test func `a custom body stays valid JSON with any placeholder values`() throws {
        let template = try #require(try load(Self.chat).hooks.first?.body)
        let nasty = "disk \"a\" full\n\\ {{node}} \u{7}"
        let filled = template.filled(with: ["cluster": "shop", "text": nasty, "node": "worker-1"])
        let json = try JSONSerialization.jsonObject(with: JSONEncoder().encode(filled)) as? [String: Any]
        #expect(json?["channel"] as? String == "#ops" && json?["text"] as? String == "shop: \(nasty)")
        let block = try #require((json?["blocks"] as? [[String: Any]])?.first)
        #expect(block["silent"] as? Bool == false && block["rank"] as? Int == 3 && block["share"] as? Double == 0.5)
        #expect(block["more"] is NSNull && block["code"] as? String == "007")
    }

    @Test func `a missing value becomes empty, and an unclosed placeholder stays`() throws {
        let template = HookPayloadTemplate.text("{{event}} {{node}}.")
        #expect(template.filled(with: ["event": "halted"]) == .text("halted ."))
        #expect(HookPayloadTemplate.text("{{event").filled(with: ["event": "halted"]) == .text("{{event"))
    }
}
