// Tests that the record of a machine is left out only where it does not apply.
import Config
import NodeAPI
import Rollout
import Support
import Testing

@testable import NodeAccess

@Suite(.onDisposableMachine, .serialized)
struct MachineRecordTests {
    /// Runs `body` on a machine with systemd that keeps its record on a small disk.
    private func withMachine(_ body: (DisposableMachine, NodePlaybookSteps) async throws -> Void) async throws {
        try await DisposableMachine.run("kernel-reboot") { machine in
            try await machine.command(
                "mkdir -p /run/systemd/system /var/lib/evenkeel; mount -t tmpfs -o size=1m tmpfs /var/lib/evenkeel"
            )
            let step = PlaybookStep(name: "patch", run: "true")
            try await body(machine, NodePlaybookSteps(target: machine.node.target, steps: [step], variables: [:]))
        }
    }

    @Test func `a machine without systemd is not recorded, and that is no error`() async throws {
        try await withMachine { machine, job in
            try await machine.command("rm -r /run/systemd/system")
            #expect(try await !machine.shell.recordMachine(of: job, node: nil))
        }
    }

    @Test(arguments: [
        ("cat /dev/zero >/var/lib/evenkeel/ballast || :", "No space left on device"),
        ("mount -o remount,ro /var/lib/evenkeel", "Read-only file system"),
        ("touch /fail/systemctl-list-units", "systemctl: told to fail"),
    ])
    func `a record that fails is an error with the node and the cause`(damage: String, cause: String) async throws {
        try await withMachine { machine, job in
            try await machine.command(damage)
            let error = await #expect(throws: UserError.self) {
                try await machine.shell.recordMachine(of: job, node: nil)
            }
            let text = error?.description ?? ""
            #expect(text.contains("node-1") && text.contains(cause) && text.hasSuffix("then resume"), "\(text)")
        }
    }

    @Test func `a changed file is named as a suspect, and its content stays on the machine`() async throws {
        try await withMachine { machine, job in
            try #require(try await machine.shell.recordMachine(of: job, node: nil))
            try await machine.command("echo sesame >/etc/password.conf")
            let comparison = try #require(try await machine.shell.compareMachine(of: job, node: nil))
            #expect(comparison.suspects.contains("file /etc/password.conf"))
            #expect(comparison.losses.isEmpty && !"\(comparison)".contains("sesame"))
        }
    }

    @Test func `a setting that breaks the next start of sshd is a new problem`() async throws {
        try await withMachine { machine, job in
            try #require(try await machine.shell.recordMachine(of: job, node: nil))
            try await machine.command("echo 'NoSuchKey yes' >/etc/ssh/sshd_config")
            #expect(
                try await machine.shell.compareMachine(of: job, node: nil)?.startProblems.map(\.code) == ["sshd/start"]
            )
        }
    }

    @Test(arguments: [
        ("find /var/lib/kubelet/pods/*/volumes -type f -mtime +1 -delete", true),
        ("cd /var/lib/kubelet/pods && find . -mmin +60 | xargs rm -f", true),
        ("tmpreaper 1d /data/kubelet/pods", true),
        ("find /var/lib/kubelet/pods -type d -perm -0002 -exec chmod o-w {} +", true),
        ("chown -R root /var/lib/kubelet/pods", true),
        ("find /var/log -mtime +7 -delete", false),
        ("du -s /var/lib/kubelet/pods/* >/tmp/sizes; chmod 644 /tmp/sizes; rm /tmp/old", false),
    ])
    func `a new cron job is a problem if it modifies the files of pods`(command: String, isHarmful: Bool) async throws {
        try await withMachine { machine, job in
            try #require(try await machine.shell.recordMachine(of: job, node: nil))
            try await machine.installFake(command, for: "tidy")
            try await machine.command("mkdir -p /etc/cron.d; echo '@daily root /usr/local/bin/tidy' >/etc/cron.d/tidy")
            let problems = try await machine.shell.compareMachine(of: job, node: nil)?.startProblems
            #expect(problems?.map(\.code) == (isHarmful ? ["scheduled-job/usr/local/bin/tidy"] : []))
        }
    }

    @Test(arguments: [("/data/k8s", true), ("/data", true), ("/var/lib/kubelet", false)])
    func `a tmpfiles rule is compared with the root directory that the kubelet uses`(
        directory: String,
        isHarmful: Bool
    ) async throws {
        try await withMachine { machine, job in
            try await machine.installFake(
                "[ \"$*\" != 'cat kubelet.service' ] || printf '[Service]\\nExecStart=/usr/bin/kubelet --root-dir=/data/k8s/\\n'",
                for: "systemctl",
                in: "/usr/local/sbin"
            )
            try await machine.installFake("cat /rules", for: "systemd-tmpfiles")
            try #require(try await machine.shell.recordMachine(of: job, node: nil))
            try await machine.command("printf '# /etc/tmpfiles.d/tidy.conf\\ne \(directory) - - - 1d\\n' >/rules")
            let problems = try await machine.shell.compareMachine(of: job, node: nil)?.startProblems
            #expect(problems?.map(\.code) == (isHarmful ? ["scheduled-job/etc/tmpfiles.d/tidy.conf"] : []))
        }
    }

    /// Starts a process with the name and the flags of a server, and prints its ID.
    private static let scheduler = """
        mkdir /pki && cd /pki
        for name in own other; do
          openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=$name -keyout $name.key -out $name.crt
        done 2>/dev/null
        cp own.crt ca.crt && cp /bin/sh kube-scheduler && mkfifo never
        echo 'read -r _ <never' >script
        ./kube-scheduler script --client-ca-file=/pki/ca.crt --tls-cert-file=/pki/own.crt \
          --tls-private-key-file=/pki/own.key </dev/null >/dev/null 2>&1 &
        echo $!
        """

    @Test(arguments: [
        ("cp other.key own.key", ["kube-scheduler/tls-cert-file/key"]),
        ("cp other.key own.key; cp other.crt own.crt", ["kube-scheduler/tls-cert-file/trust"]),
        ("rm own.crt", ["kube-scheduler/tls-cert-file"]),
        ("cp other.key own.key; cp other.crt own.crt; cat other.crt >>ca.crt", []),
    ])
    func `the files of a running server must fit together at its next start`(step: String, codes: [String]) async throws
    {
        try await withMachine { machine, job in
            let server = try await machine.command(Self.scheduler)
            try #require(try await machine.shell.recordMachine(of: job, node: nil))
            try await machine.command("cd /pki; \(step)")
            let comparison = try await machine.shell.compareMachine(of: job, node: nil)
            try await machine.command("kill \(server)")
            #expect(comparison?.startProblems.map(\.code) == codes)
        }
    }

    @Test func `a record of an earlier release makes no old problem of the next start look new`() async throws {
        try await withMachine { machine, job in
            try await machine.command("echo 'NoSuchKey yes' >/etc/ssh/sshd_config")
            try #require(try await machine.shell.recordMachine(of: job, node: nil))
            try await machine.command("sed -Ei '/^(file|setting|next-start)/d' /var/lib/evenkeel/machine/before")
            let comparison = try #require(try await machine.shell.compareMachine(of: job, node: nil))
            #expect(comparison.startProblems.isEmpty && comparison.suspects.isEmpty)
        }
    }

    @Test func `a refused new login is an error, and the open connection stays for an undo`() async throws {
        try await withMachine { machine, job in
            try await machine.shell.logInAgain(for: job)
            try machine.node.write("", to: "user.pub")
            await #expect(throws: (any Error).self) { try await machine.shell.logInAgain(for: job) }
            #expect(try await machine.command("echo open") == "open\n")
        }
    }

    @Test func `a comparison is left out only if the record is gone`() async throws {
        try await withMachine { machine, job in
            #expect(try await machine.shell.recordMachine(of: job, node: nil))
            #expect(try await machine.shell.compareMachine(of: job, node: nil) != nil)
            try await machine.command("rm -r /run/systemd/system; mount --rbind /var/lib /var/lib")
            try await machine.command("mount -o remount,bind,ro /var/lib")
            #expect(try await machine.shell.compareMachine(of: job, node: nil) != nil)
            try await machine.command(": >/var/lib/evenkeel/machine/before")
            await #expect(throws: UserError.self) { try await machine.shell.compareMachine(of: job, node: nil) }
            try await machine.command("rm -r /var/lib/evenkeel/machine")
            #expect(try await machine.shell.compareMachine(of: job, node: nil) == nil)
        }
    }
}
