import Foundation
import TestServers
import TestSupport
import Testing

extension EndToEndTests {
    /// Tests commands that reach the API server through an SSH tunnel to a node.
    struct APIViaSSHTunnelTests {
        /// Configures a route through a node, with the kubeconfig stored on that node. All nodes are the test machine.
        private func reach(_ site: SSHClusterFixture, via route: String, kubeconfig: String? = nil) throws {
            if site.scratch.has("kubeconfig") { try site.scratch.move("kubeconfig", to: "on-node") }
            let line = "kubernetes: {via: \(route), kubeconfig: \(kubeconfig ?? site.scratch.path("on-node"))}"
            try site.scratch.replace(/kubernetes:.*/, with: line, in: "evenkeel.yaml")
        }

        @Test(.thorough) func `a plan is made and run without a local kubeconfig`() async throws {
            try await SSHClusterFixture.with { site in
                try reach(site, via: "127.0.78.1")
                try await site.plan()
                try await site.run("run plan.json --quiet")
                await site.expectMaintained()
                for line in ["doctor", "lock show", "drain worker-5 --dry-run", "facts --selector role!=bystander"] {
                    try await site.run(line, exits: nil).omits("evenkeel:")
                }
            }
        }

        @Test func `an unreachable tunnel node is skipped with a note, and --kubeconfig overrides the tunnel`()
            async throws
        {
            try await SSHClusterFixture.with { site in
                let free = "no run is active on this cluster\n"
                try reach(site, via: "127.0.78.99")
                try await site.run("lock show --kubeconfig on-node").prints(exactly: free)
                try reach(site, via: "[127.0.78.99, 127.0.78.1]")
                let note = try await site.run("lock show").prints(exactly: free).errors
                #expect(
                    note.hasPrefix("note: 127.0.78.99:")
                        && note.hasSuffix("; trying another route to the API server\n"),
                    "\(note)"
                )
            }
        }

        @Test func `an error in the route to the API server is printed in one line`() async throws {
            let unreadable =
                geteuid() == 0
                ? "exists but cannot be read, even as root"
                : "is not readable by user \(NSUserName()), and sudo is disabled (ssh.become is `none`)"
            let routes: [(via: String, kubeconfig: String?, clue: String)] = [
                (
                    "127.0.78.1", "/nothing",
                    "127.0.78.1 has no /nothing; check that it is a control-plane node"
                ),
                ("127.0.78.1", "/etc", "127.0.78.1: /etc \(unreadable)"),
                ("127.0.78.99", nil, "connection refused; check that sshd is listening"),
                ("no-such-user@127.0.78.1", nil, "login refused"),
                ("127.0.78.1, context: other", nil, "context \u{201C}other\u{201D} not found"),
            ]
            try await SSHClusterFixture.with { site in
                for route in routes {
                    try reach(site, via: route.via, kubeconfig: route.kubeconfig)
                    try await site.run("lock show", exits: 1).complains(route.clue)
                }
                // If the API server on the node is down, the error names the node.
                try reach(site, via: "127.0.78.1")
                try site.scratch.replace(/127.0.0.1:\d+/, with: "127.0.0.1:1", in: "on-node")
                try await site.run("lock show", exits: 1)
                    .says("http://127.0.0.1:1 through 127.0.78.1: cannot reach", "through the SSH tunnel (")
            }
        }

        /// A step that kills the sshd in `gate.pid` and all its connections, as if that node went down.
        private static let killTunnelHostScript = #"""
            if test "$NODE" = worker-2; then
                gate=$(cat "${SERVICED%/*}/gate.pid")
                for stat in /proc/[0-9]*/stat; do
                    read -r id name state parent rest <"$stat" || continue
                    test "$parent" != "$gate" || kill -9 "$id"
                done
                kill -9 "$gate"
            fi
            echo "$NODE" >> "$SERVICED"
            """#

        @Test func `a run continues through the next node when its tunnel node dies`() async throws {
            try await SSHClusterFixture.with(script: Self.killTunnelHostScript) { site in
                try await TestSSHServer.with(site.scratch.makeFolder("gate"), addresses: ["127.0.78.9"]) { sshd in
                    try site.scratch.write("\(sshd.id)\n", to: "gate.pid")
                    try await site.shell("cat gate/known_hosts >> known_hosts")
                    try reach(site, via: "[127.0.78.9, 127.0.78.1]")
                    let login = "{port: \(sshd.port), identity: gate/client_key}"
                    try site.configure("nodes: [{match: {name: 127.0.78.9}, ssh: \(login)}]")
                    try await site.plan()
                    try await site.run("run plan.json --verbose")
                    await site.expectMaintained()
                }
            }
        }
    }
}
