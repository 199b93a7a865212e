package import ClusterModel
import Config
package import Execution

/// Opens test connections with bash, so that no program has to be brought to the nodes.
extension SSHNodeShell: ConnectionTester {
    private static let testTimeout: Duration = .seconds(10)

    /// A pod's UID is in the path of its control group. The systemd driver writes `_` for each `-`.
    ///
    /// `ask` sends a query for an A record (RFC 1035), and takes any answer. The pipe makes one datagram of it.
    private static let connectionFunctions = #"""
        export LC_ALL=C
        enter=
        has_programs() { command -v bash >/dev/null && command -v timeout >/dev/null; }
        process_of() { grep -ls "pod$(echo "$1" | tr - .)" /proc/[0-9]*/cgroup | cut -d/ -f3; }
        connect() {
          error=$($enter timeout 2 bash -c 'exec 3<>"/dev/tcp/$0/$1"' "$1" "$2" 2>&1)
          case $?:$error in
            0:*) echo "$1 $2 open" ;;
            *"Connection refused"*) echo "$1 $2 refused" ;;
            124:* | 143:* | *"connect: "*) echo "$1 $2 lost" ;;
          esac
        }
        ask() {
          query='\1\1\1\0\0\1\0\0\0\0\0\0'
          for label in $(echo "$2" | tr . ' '); do query="$query\\$(printf %03o ${#label})$label"; done
          script='exec 3<>"/dev/udp/$0/53"; printf "$1" | dd obs=512 >&3; read -r -n 1 _ <&3'
          $enter timeout 2 bash -c "$script" "$1" "$query"'\0\0\1\0\1' 2>/dev/null
        }

        """#

    /// CRI-O's monitor is in the pod's control group too, but in the machine's network namespace.
    private static let fromPod = #"""
        for process in $(process_of "$uid"); do
          [ "$(readlink "/proc/$process/ns/net")" != "$(readlink /proc/self/ns/net)" ] || continue
          settings=/proc/$process/root/etc/resolv.conf
          server=$(awk '$1 == "nameserver" { print $2; exit }' "$settings") || continue
          domain=$(tr ' ' '\n' <"$settings" | grep -m 1 '^svc\.')
          enter="nsenter --net=/proc/$process/ns/net"
          has_programs && $enter true || exit 1
          echo "server $server"
          [ -z "$host" ] || connect "$host" "$port" &
          if ask "$server" "kubernetes.default.$domain"; then echo answered; fi
          wait
          exit 0
        done
        exit 1
        """#

    package func canTest(from node: NodeSSHTarget, podUIDs: [String]) async throws -> Bool {
        let tests = podUIDs.map { "[ -z \"$(process_of \(ShellQuoting.quoted($0)))\" ] || exit 0\n" }
        return try await test("has_programs || exit 1\n\(tests.joined())exit 1", on: node).exitCode == 0
    }

    package func connect(
        to endpoints: [TCPEndpoint],
        from node: NodeSSHTarget
    ) async throws -> [TCPEndpoint: ConnectionResult] {
        let lines = endpoints.map { "connect \(ShellQuoting.quoted($0.host)) \($0.port) &\n" }
        return Self.results(in: try await test("\(lines.joined())wait", on: node).output)
    }

    package func connect(
        fromPod uid: String,
        on node: NodeSSHTarget,
        api: TCPEndpoint?
    ) async throws -> OutgoingConnections? {
        let values =
            "uid=\(ShellQuoting.quoted(uid)) host=\(ShellQuoting.quoted(api?.host ?? "")) port=\(api?.port ?? 0)\n"
        let become = options.sudoMode(for: PlaybookStep(name: "connect"), user: node.ssh.user)
        let answer = try await test(values + Self.fromPod, as: become, on: node)
        let lines = answer.output.split(whereSeparator: \.isNewline)
        guard answer.exitCode == 0, let server = lines.first(where: { $0.hasPrefix("server ") }) else { return nil }
        return OutgoingConnections(
            dnsServer: String(server.trimmingPrefix("server ")),
            reachesDNS: lines.contains("answered"),
            reachesAPI: Self.results(in: answer.output).values.contains(.open)
        )
    }

    private func test(
        _ script: String,
        as become: RemoteScriptRenderer.SudoMode = .no,
        on node: NodeSSHTarget
    ) async throws -> ScriptAnswer {
        try await query(
            Self.connectionFunctions + script + "\n",
            as: become,
            purpose: "test connections",
            on: node,
            timeout: Self.testTimeout
        )
    }

    private static func results(in output: String) -> [TCPEndpoint: ConnectionResult] {
        output.split(whereSeparator: \.isNewline).reduce(into: [:]) { results, line in
            let words = line.split(separator: " ").map(String.init)
            guard words.count == 3, let port = Int(words[1]) else { return }
            results[TCPEndpoint(words[0], port: port)] = ConnectionResult(rawValue: words[2])
        }
    }
}
