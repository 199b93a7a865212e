import BuiltInPlaybooks
import ClusterModel
import Config
package import NodeAPI
import Support

/// Queries the etcd member of a control-plane node over SSH, through etcd's gRPC gateway.
///
/// `playbooks/library/etcd.sh` finds the member's address and its certificates, which only root may read.
package enum EtcdGatewayClient {
    /// A change to the members of the etcd cluster.
    package enum MembershipChange {
        /// Removes the member with this hexadecimal ID, as in ``EtcdStatusReport``.
        case remove(member: String)
    }

    /// Applies the given membership change, if any, and then reads the status of etcd.
    package static func query(
        _ target: NodeSSHTarget,
        for change: MembershipChange? = nil,
        over shell: SSHNodeShell,
        timeout: Duration
    ) async throws -> EtcdQueryResult {
        let requests = change.map { [$0.request] + statusRequests } ?? statusRequests
        let paths = requests.map { $0.prefix { $0 != " " } }.joined(separator: ", ")
        return EtcdQueryResult(
            try await run(
                requestScript(to: requests),
                purpose: "etcd \(paths)",
                on: target,
                over: shell,
                timeout: timeout
            )
        )
    }

    /// Returns the first URL of `member` that is reachable from the node `target`, or nil.
    ///
    /// A peer URL also shows that the member is alive. With k0s, no other URL is reachable from another machine (k0s,
    /// pkg/component/controller/etcd.go).
    ///
    /// - Throws: `UserError` if the check could not run.
    package static func answeringAddress(
        of member: EtcdStatusReport.Member,
        from target: NodeSSHTarget,
        over shell: SSHNodeShell,
        timeout: Duration
    ) async throws -> String? {
        let script = """
            for address in \(shellQuoted(member.clientAddresses + member.peerURLs)); do
                if etcd_listens "$address"; then echo "$address"; break; fi
            done
            """
        let result = try await run(
            script,
            purpose: "etcd: check another member",
            on: target,
            over: shell,
            timeout: timeout
        )
        guard result.exitCode == 0 else {
            throw UserError("the etcd member on \(target.node) stopped responding: bring it back up, then retry")
        }
        return result.output.split(separator: "\n").first.map(String.init)
    }

    /// The etcd requests for the status, the member list and the alarms. ``EtcdStatusReport`` parses the responses.
    private static let statusRequests = ["maintenance/status {}", "cluster/member/list {}", "maintenance/alarm {}"]

    /// Finds the etcd member on the node with the shell function `find_local_etcd`, then runs the given script on the
    /// node. If no member is found, returns the exit status of `find_local_etcd`.
    private static func run(
        _ script: String,
        purpose: String,
        on target: NodeSSHTarget,
        over shell: SSHNodeShell,
        timeout: Duration
    ) async throws -> ScriptAnswer {
        let text = #"""
            export LC_ALL=C PATH="${PATH:-/usr/bin:/bin}:/usr/local/sbin:/usr/local/bin:/usr/sbin:/sbin"
            \#(BuiltInPlaybooks.text(of: "library/etcd.sh") ?? "")
            find_local_etcd || { status=$?; echo "$etcd_error" >&2; exit "$status"; }
            \#(script)
            """#
        return try await shell.sendAsRootIfPossible(
            text,
            otherwise: .sudoIfAllowed,
            purpose: purpose,
            to: target,
            timeout: timeout
        )
    }

    /// Returns a shell script that sends the requests to etcd, and prints one response per line. A member that is still
    /// a learner answers only the status request.
    private static func requestScript(to requests: [String]) -> String {
        #"""
        for question in \#(shellQuoted(requests)); do
            answer=$(etcd_ask "${question%% *}" "${question#* }") || case $answer in
                *'not supported for learner'*) answer='{}' ;;
                *) printf '%s\n' "$answer" >&2; exit 1 ;;
            esac
            printf '%s\n' "$answer"
        done
        """#
    }

    private static func shellQuoted(_ texts: [String]) -> String {
        texts.map(ShellQuoting.singleQuoted).joined(separator: " ")
    }
}

extension EtcdGatewayClient.MembershipChange {
    /// The request for etcd's gRPC gateway, which takes 64-bit numbers as decimal strings.
    fileprivate var request: String {
        switch self {
        case .remove(let member): #"cluster/member/remove {"ID":"\#(UInt64(member, radix: 16) ?? 0)"}"#
        }
    }
}
