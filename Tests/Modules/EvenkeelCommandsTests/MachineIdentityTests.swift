import Simulation
import Testing

extension EndToEndTests {
    /// Checks that each fake machine has its own identity, although one sshd serves all of them.
    struct MachineIdentityTests {
        @Test func `a fake machine has its node's IDs, and supports stdin, exit codes and SFTP`() async throws {
            try await SSHClusterFixture.with { site in
                let login = "-F none -o Port=\(site.port) -o IdentityFile=client_key -o UserKnownHostsFile=known_hosts"
                let ids = "cat /proc/sys/kernel/random/boot_id; cat '/etc/machine-id'"
                for (index, node) in SSHClusterFixture.workers.enumerated() {
                    let info = await site.node(node).at("status.nodeInfo")
                    let reported = ["bootID", "machineID"].map { (info.at($0).string ?? "") + "\n" }.joined()
                    try await site.shell("ssh \(login) 127.0.78.\(index + 1) \"\(ids)\"").prints(exactly: reported)
                }
                try await site.tool.shell("printf 'a  b' | ssh \(login) 127.0.78.1 'cat; exit 7'")
                    .ends(.exited(7)).prints(exactly: "a  b")
                let from = try site.scratch.write("content", to: "from")
                try await site.shell("echo 'put \(from) \(site.scratch.path("to"))' | sftp -b - \(login) 127.0.78.1")
                #expect(try site.scratch.text("to") == "content")
            }
        }
    }
}
