import Config
import Support
import Testing

@testable import EvenkeelCommands

struct HookKeyTests {
    @Test func `a hook keeps the key that stored notices have`() throws {
        let text = """
            hooks:
              - {on: [halted], webhook: "https://chat.example/a"}
              - {on: [halted], command: echo "it's done"}
            """
        let settings = try Settings.load(file: "evenkeel.yaml", text: text)
        let hooks = UnattendedMaintenanceNotifier(settings, cluster: "shop", time: MonotonicWallClock()) { _ in }
        #expect(hooks.keys(for: "halted") == ["42349e1bad6b-0", "3861449fab71-0"])
    }
}
