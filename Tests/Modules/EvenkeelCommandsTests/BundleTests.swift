import Foundation
import Testing

extension UnattendedTests {
    /// Tests an order that is bundled with its packages, for a site that cannot download any.
    struct BundleTests {
        /// Runs `body` with a playbook that uploads one file per node and one file named by an input. The order is in
        /// `1.bundle`.
        private static func with(_ body: (SSHClusterFixture) async throws -> Void) async throws {
            try await SSHClusterFixture.with { site in
                let playbook = """
                    name: bring
                    inputs:
                      BUNDLE: {required: true}
                      PLACE: {default: \(site.scratch.path("nodes"))}
                      SERVICED: {default: \(site.scratch.path("serviced"))}
                    stages:
                      - roles: [worker]
                        prepare:
                          - name: stage packages
                            upload: {file: "${BUNDLE}", to: "${PLACE}/${NODE}/packages"}
                            run: test "$(cat "$PLACE/$NODE/packages")" = packages
                        steps:
                          - name: bring the tool
                            upload: {file: "tools/${NODE}", to: "${PLACE}/${NODE}/tool", mode: "0755"}
                            check: grep -qx "$NODE" "$SERVICED"
                            run: |
                              test "$(cat "$PLACE/$NODE/tool")" = "$NODE"
                              echo "$NODE" >>"$SERVICED"
                    """
                try site.scratch.write(playbook, to: "vendor/count.yaml")
                for node in SSHClusterFixture.workers {
                    try site.scratch.write(node + "\n", to: "vendor/tools/\(node)")
                }
                try site.scratch.write("packages\n", to: "vendor/packages.tar")
                try await site.takeOrders()
                let options = "--selector role!=bystander --input BUNDLE=vendor/packages.tar"
                try await site.run("plan maintenance --playbook vendor/count.yaml \(options) --save plan.json")
                try await site.order("1.order")
                try await site.run("bundle 1.order --file 1.bundle")
                try await body(site)
            }
        }

        @Test func `an order waits for its bundle, which brings its files to every node`() async throws {
            try await Self.with { site in
                try site.scratch.remove("vendor")
                let listed = try await site.shell("tar --list --file 1.bundle")
                #expect(listed.output.hasPrefix("order\nfiles/") && listed.errors.isEmpty, listed.transcript)
                try site.scratch.move("1.order", to: "orders/1.order")
                try await site.pollOnce().says("Deliver the order again, bundled with that file")
                try site.scratch.move("1.bundle", to: "orders/1.bundle")
                try await site.finish(SSHClusterFixture.pollOnce)
                #expect(try site.scratch.names(in: "state/agent").filter { $0.hasPrefix("files-") } == [])
            }
        }

        @Test func `a file that differs from the signed one is neither bundled nor uploaded`() async throws {
            try await Self.with { site in
                try site.scratch.write("other\n", to: "vendor/packages.tar")
                try await site.run("bundle 1.order --file 2.bundle", exits: 1).says("has changed")
                #expect(!site.scratch.has("2.bundle"))
                try site.scratch.move("1.bundle", to: "orders/1.bundle")
                try site.scratch.replace("packages\n\0", with: "qackages\n\0", in: "orders/1.bundle")
                try await site.pollOnce().says("differs from the one that was signed")
                #expect(site.maintainedNodes.isEmpty && !site.scratch.has("nodes"))
            }
        }
    }
}
