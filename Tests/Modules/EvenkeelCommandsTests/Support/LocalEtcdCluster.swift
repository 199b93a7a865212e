import Foundation
import Simulation
import Subprocess
import SystemPackage
import TestServers
import Testing

/// Three real etcd members, `cp-1` to `cp-3`, on loopback addresses. One sshd simulates their machines.
struct LocalEtcdCluster: Sendable {
    static let addresses = (1...3).map { "127.0.79.\($0)" }

    let scratch: ScratchFolder

    /// Runs `body` while the members are running. Writes the SSH settings to the folder.
    ///
    /// - Parameter sudoPassword: if set, only sudo reaches etcd, and it asks for this password.
    static func with(
        _ scratch: ScratchFolder,
        sudoPassword: String? = nil,
        _ body: (LocalEtcdCluster) async throws -> Void
    ) async throws {
        try scratch.write(localMember, to: "bin/curl", mode: 0o755)
        // Each member must be reachable at 127.0.0.1 from its own machine.
        let session = try FakeMachineIdentity.forcedCommand(for: addresses, in: scratch.folder)
        let rules = addresses.map { address in
            """
            Match LocalAddress \(address)
                ForceCommand PATH=\(scratch.path("bin")):$PATH MEMBER=\(address) \(session)

            """
        }
        var (user, accounts): (String, String?) = (NSUserName(), nil)
        if let sudoPassword {
            try scratch.write(sudo(asking: sudoPassword), to: "bin/sudo", mode: 0o755)
            let curl = localMember.replacing("#!/bin/sh\n", with: "#!/bin/sh\n\(refusalWithoutSudo)\n")
            try scratch.write(curl, to: "bin/curl", mode: 0o755)
            if geteuid() == 0 { (user, accounts) = ("ops", accountBesideRoot(scratch)) }
        }
        try await TestSSHServer.with(scratch, addresses: addresses, machine: accounts, rules: rules.joined()) { sshd in
            let login = "user: \(user), port: \(sshd.port), identity: client_key, knownHosts: known_hosts"
            try scratch.write(
                "ssh: {\(login), become: \(sudoPassword == nil ? "none" : "sudo")}\n",
                to: "evenkeel.yaml"
            )
            try await withRunningMembers(scratch) { try await body(LocalEtcdCluster(scratch: scratch)) }
        }
    }

    private static func withRunningMembers(_ scratch: ScratchFolder, _ body: () async throws -> Void) async throws {
        _ = try await Subprocess.run(
            .path("/bin/sh"),
            arguments: ["-c", start],
            workingDirectory: FilePath(scratch.folder),
            input: .none,
            output: .sequence,
            error: .discarded
        ) { execution in
            defer { try? execution.send(signal: .terminate) }
            var isReady = false
            for try await line in execution.standardOutput.strings() where line.hasPrefix("ready") {
                isReady = true
                break
            }
            try #require(isReady, "etcd does not start: is etcd-server installed?")
            try await body()
        }
    }

    /// Evenkeel uses no sudo for the user `root`, so the login gets another name.
    private static func accountBesideRoot(_ scratch: ScratchFolder) -> String {
        let file = scratch.path("passwd")
        return
            "{ cat /etc/passwd; echo 'ops:*:0:0::\(scratch.folder):/bin/sh'; } >\(file); mount --bind \(file) /etc/passwd"
    }

    private static func sudo(asking password: String) -> String {
        """
        #!/bin/sh
        [ "$1" = -S ] && read -r given && [ "$given" = '\(password)' ] || { echo 'sudo: wrong password' >&2; exit 1; }
        shift 3
        SUDO_USER=ops exec "$@"
        """
    }

    private static let refusalWithoutSudo = #"[ -n "$SUDO_USER" ] || { echo 'Permission denied' >&2; exit 58; }"#

    private static let localMember = """
        #!/bin/sh
        for word do shift; set -- "$@" "$(printf %s "$word" | sed "s,//127.0.0.1:,//$MEMBER:,")"; done
        exec /usr/bin/curl "$@"
        """

    private static let start = """
        trap 'kill -9 $(cat member-*); exit' TERM
        # All machines of the test see these processes, and would take one that is called etcd for their own member.
        program=$(command -v etcd) || exit
        ln -s "$program" server
        all=cp-1=http://127.0.79.1:2380,cp-2=http://127.0.79.2:2380,cp-3=http://127.0.79.3:2380
        for number in 1 2 3; do
            client=http://127.0.79.$number:2379 peer=http://127.0.79.$number:2380
            ./server --name cp-$number --data-dir etcd-$number --initial-cluster $all --log-level error \\
                --listen-client-urls $client --advertise-client-urls $client \\
                --listen-peer-urls $peer --initial-advertise-peer-urls $peer >/dev/null &
            echo $! >member-$number
        done
        \(waitForLeader)
        echo ready
        wait
        """

    /// A script that retries a read until it succeeds. A member answers reads only if it has a leader.
    private static let waitForLeader = """
        for attempt in $(seq 1 300); do
            curl --silent --max-time 2 --data '{"key":"AA=="}' http://127.0.79.1:2379/v3/kv/range | grep -q header && break
            sleep 0.1
        done
        """

    /// Kills this member and waits until the remaining members have a leader.
    func kill(_ number: Int) async throws {
        try await scratch.shell("kill -9 $(cat member-\(number)); \(Self.waitForLeader)")
    }

    /// Returns the member names, as `cp-1` reports them.
    func names() async throws -> [String] {
        let list = "curl --silent --data '{}' http://127.0.79.1:2379/v3/cluster/member/list"
        return try await scratch.shell(list).json.at("members.name").strings.sorted()
    }
}
