// Tests collecting facts from machines, and running single commands.
import ClusterModel
import Foundation
import SSH
import Testing

@testable import NodeAccess

@Suite struct MachineFactsTests {
    private func facts(_ text: String) -> NodeFacts {
        NodeFacts(text, sentAt: Instant(milliseconds: 10_000), receivedAt: Instant(milliseconds: 10_100))
    }

    @Test func `lines become facts, sorted`() {
        let found = facts(
            """
            clock\t13.050000000
            os\tDebian GNU/Linux 12
            kernel\t6.1.0
            architecture\tx86_64
            boot\tabc
            uptime\t86400
            reboot\tyes
            version\tkubelet\tKubernetes v1.36.1
            disk\t1000\t100\t/var
            disk\t1000\t100\t/
            disk\t1000\t100\t/
            certificate\t1800000000\t/b with blank.crt
            certificate\t1700000000\t/a.crt
            """
        )
        #expect(found.os == "Debian GNU/Linux 12" && found.kernel == "6.1.0" && found.architecture == "x86_64")
        #expect(found.bootID == "abc" && found.uptimeSeconds == 86_400 && found.rebootRequired)
        #expect(found.versions == ["kubelet": "Kubernetes v1.36.1"])
        #expect(found.disks.map(\.path) == ["/", "/var"])
        #expect(found.disks.first?.freeBytes == 102_400)
        #expect(found.certificates.map(\.path) == ["/a.crt", "/b with blank.crt"])
        #expect(found.certificates.first?.expires == Instant(milliseconds: 1_700_000_000_000))
        #expect(found.clockSkewMilliseconds == 3_000)
        #expect(found.clockUncertaintyMilliseconds == 50)
    }

    @Test(arguments: ["", "garbage", "disk\tx\ty\tz", "clock\tnoon", "certificate\t1", "uptime\t-", "a\tb\nversion\tx"])
    func `invalid lines are ignored`(text: String) {
        #expect(facts(text) == facts(""))
    }

    @Test func `pending updates are unknown without their line, and security updates without theirs`() {
        #expect(["", "security\ta", "updates\tnoon"].allSatisfy { PendingPackageUpdates($0) == nil })
        let unmarked = PendingPackageUpdates("updates\t5\ta\tb\n")
        #expect(unmarked?.packages == ["a", "b"] && unmarked?.security == nil)
        let current = PendingPackageUpdates("updates\t5\t\nsecurity\t\n")
        #expect(current?.packages == [] && current?.security == [] && current?.listedAt.milliseconds == 5_000)
    }

    @Test func `a reboot is required if needs-restarting says so, or a kernel was installed since boot`()
        async throws
    {
        let redHat = #"test "$1" = -r && echo"#
        try await SSHTestNode.run { node in
            for (program, script, isWanted) in [
                ("stat", "echo '99999999999 /boot/vmlinuz-9.1-amd64'", true),
                ("stat", "echo '1 /boot/vmlinuz-9.1-amd64'", false),
                ("needs-restarting", "\(redHat) 'Reboot is required to fully utilize these updates.'", true),
                ("needs-restarting", "\(redHat) 'Reboot should not be necessary.'", false),
            ] {
                try node.install(script, as: program)
                #expect(try await node.shell().facts(of: node.target).rebootRequired == isWanted, "\(script)")
            }
        }
    }

    @Test func `a real machine reports its facts and its component files`() async throws {
        try await SSHTestNode.run { node in
            let shell = node.shell()
            let facts = try await shell.facts(of: node.target)
            #expect(try facts.kernel + "\n" == String(contentsOfFile: "/proc/sys/kernel/osrelease", encoding: .utf8))
            #expect(
                try facts.bootID + "\n" == String(contentsOfFile: "/proc/sys/kernel/random/boot_id", encoding: .utf8)
            )
            #expect(facts.disks.contains { $0.path == "/" && $0.totalBytes > $0.freeBytes })
            #expect(!facts.os.isEmpty && facts.uptimeSeconds > 0)
            #expect(try await shell.componentFiles(of: node.target).kubelet.contains { $0.file == nil })
            await shell.close()
            try await node.expectNoSessions()
        }
    }

    @Test func `a command runs once, and its connection is closed`() async throws {
        try await SSHTestNode.run { node in
            let (shell, command) = (node.shell(), "cat; echo err >&2; exit 3")
            let result = try await shell.run(
                command,
                standardInput: Array("in".utf8),
                on: node.target,
                timeout: .seconds(10)
            )
            #expect(
                result.exit == .status(3) && result.standardOutput.text == "in" && result.standardError.text == "err\n"
            )
            try await node.expectNoSessions()
            await #expect(throws: SSHError.self) {
                try await shell.run("echo run >>~/runs; \(cutConnection)", on: node.target, timeout: .seconds(10))
            }
            #expect(try node.text("runs") == "run\n")
        }
    }
}
