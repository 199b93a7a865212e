import Config
import Testing

@testable import EvenkeelCommands

/// A site's own commands for its load balancer, run on this machine.
struct BalancerCommandsTests {
    /// A file named after the host stands for a user who is served there.
    private func settings(in scratch: Scratch, shut: String?) -> BalancerSettings {
        let idle = "test ! -e '\(scratch.path("served"))-'\"$HOST\""
        return BalancerSettings(out: "true", idle: idle, shut: shut, back: "true")
    }

    @Test func `a host is shut only once it serves nobody`() async throws {
        try await Scratch.with { scratch in
            let shut = "touch '\(scratch.path("shut"))'"
            let balancer = BalancerCommands(settings(in: scratch, shut: shut), machines: [], shell: nil)
            try scratch.write("", to: "served-web-1")
            #expect(try await !balancer.letGo(of: "web-1"))
            #expect(try scratch.contents()["shut"] == nil)
            #expect(try await balancer.letGo(of: "web-2"))
            #expect(try scratch.contents()["shut"] != nil)
        }
    }

    @Test func `whoever comes before the host is shut is served to the end`() async throws {
        try await Scratch.with { scratch async throws in
            let shut = "touch '\(scratch.path("served"))-'\"$HOST\""
            let balancer = BalancerCommands(settings(in: scratch, shut: shut), machines: [], shell: nil)
            #expect(try await !balancer.letGo(of: "web-1"))
        }
    }
}
