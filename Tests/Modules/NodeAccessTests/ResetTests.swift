import ClusterModel
import Config
import Foundation
import NodeAPI
import Rollout
import TestServers
import Testing

@testable import NodeAccess

/// The machine is silent while the file `down` exists, because its ProxyCommand then ends at once.
struct ResetTests {
    private func reboot(
        with rebootCommand: String = "touch ~/down",
        resetCommand: String,
        obstacle: LocalizableMessage? = nil,
        expecting failure: String?,
        resets: String
    ) async throws {
        try await SSHTestNode.run { node in
            try node.write("", to: "resets")
            var route = node.options.route(to: node.target)
            route.proxyCommand = "sh -c 'test -e \(node.path("down")) || exec socat - TCP:127.0.0.1:\(node.host.port)'"
            node.options.nodeRoutes = [node.target.node: route]
            node.options.rebootCommand = rebootCommand
            let script = "[ \"$NODE\" = \(node.target.node) ]; printf a >>resets; \(resetCommand)"
            node.options.resetCommand = SiteCommand(name: "resetCommand", script: script, folder: node.host.folder.path)
            var stepGuard = PlaybookStepPermissionCallbacks()
            stepGuard.requestReset = { _ in obstacle }
            let step = PlaybookStep(name: "reboot", reboot: true)
            let result = try await node.perform(step, ["NODE": "a"], rebootTimeout: .seconds(5), stepGuard: stepGuard)
            #expect(result.failure?.description == failure)
            #expect(try node.text("resets") == resets)
        }
    }

    @Test func `a silent machine returns after its reset`() async throws {
        try await reboot(resetCommand: "echo new >boot; rm down", expecting: nil, resets: "a")
    }

    @Test func `a machine that stays silent gets no second reset`() async throws {
        try await reboot(
            resetCommand: "true",
            expecting: "the machine did not come back within 5s, even after a reset",
            resets: "a"
        )
    }

    @Test func `the error of the command reaches the user`() async throws {
        let failure = "the machine did not come back within 5s; resetCommand: exit status 1: no session"
        try await reboot(resetCommand: "echo no session >&2; exit 1", expecting: failure, resets: "a")
    }

    @Test func `a machine that answers is not reset`() async throws {
        let failure =
            "the machine did not come back within 5s; Evenkeel did not run `resetCommand`, because the machine still accepts connections on its SSH port"
        try await reboot(with: "true", resetCommand: "true", expecting: failure, resets: "")
    }

    @Test func `a machine is not reset against the word of the run`() async throws {
        let failure = "the machine did not come back within 5s; Evenkeel did not run `resetCommand`, because it serves"
        try await reboot(resetCommand: "true", obstacle: "it serves", expecting: failure, resets: "")
    }
}
