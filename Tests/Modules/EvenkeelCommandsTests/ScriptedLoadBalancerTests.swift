import Config
import NodeAccess
import Testing

@testable import EvenkeelCommands

/// Tests the user-defined load balancer commands, run on this machine.
struct ScriptedLoadBalancerTests {
    /// Returns settings in which a file named after the host represents an open connection to that host.
    private func settings(in scratch: ScratchFolder, shut: String?) -> LoadBalancerSettings {
        let idle = "test ! -e '\(scratch.path("served"))-'\"$HOST\""
        return LoadBalancerSettings(
            drainScript: "true",
            idleCheckScript: idle,
            disableScript: shut,
            enableScript: "true"
        )
    }

    @Test func `a host is closed to traffic only once it is idle`() async throws {
        try await ScratchFolder.with { scratch in
            let shut = "touch '\(scratch.path("shut"))'"
            let balancer = ScriptBasedLoadBalancerClient(
                settings(in: scratch, shut: shut),
                machines: [],
                shell: .local()
            )
            try scratch.write("", to: "served-web-1")
            #expect(try await !balancer.finishDraining("web-1"))
            #expect(try scratch.contents()["shut"] == nil)
            #expect(try await balancer.finishDraining("web-2"))
            #expect(try scratch.contents()["shut"] != nil)
        }
    }

    @Test func `a connection that arrives just before the host is closed is waited for`() async throws {
        try await ScratchFolder.with { scratch async throws in
            let shut = "touch '\(scratch.path("served"))-'\"$HOST\""
            let balancer = ScriptBasedLoadBalancerClient(
                settings(in: scratch, shut: shut),
                machines: [],
                shell: .local()
            )
            #expect(try await !balancer.finishDraining("web-1"))
        }
    }
}
