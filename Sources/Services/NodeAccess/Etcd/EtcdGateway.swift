import BuiltInPlaybooks
package import Execution
import SSH
import Support

/// Asks the etcd member of a control-plane node, on the machine itself.
///
/// `playbooks/library/etcd.sh` finds the member's address and certificates, which only root may read.
package enum EtcdGateway {
    /// Something that the member is asked to do for the whole of etcd.
    package enum MembershipChange {
        /// By the id that ``EtcdReport`` has.
        case remove(member: String)
    }

    /// Asks for the change, if any, and then how etcd is.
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

    /// Calls another member at the addresses that it has for clients.
    ///
    /// - Returns: the first one at which anything answers; nil where all are silent.
    /// - Throws: ``Ports/Objection`` if the calls could not be made.
    static func answeringAddress(
        of member: EtcdStatusReport.Member,
        from target: NodeSSHTarget,
        over shell: SSHNodeShell,
        timeout: Duration
    ) async throws -> String? {
        let script = """
            for address in \(shellQuoted(member.clientAddresses)); do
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
        guard result.succeeded else {
            throw UserError("\(target.node): its member of etcd has stopped answering: repair that, and try again")
        }
        return result.standardOutput.text.split(separator: "\n").first.map(String.init)
    }

    /// What ``EtcdReport`` reads.
    private static let statusRequests = ["maintenance/status {}", "cluster/member/list {}", "maintenance/alarm {}"]

    /// Runs the script as root where that needs no password.
    private static let command =
        #"if [ "$(id -u)" = 0 ] || ! sudo -n true 2>/dev/null; then exec sh -s; else exec sudo -n sh -s; fi"#

    /// Runs the script once the member is found. Otherwise the exit status is that of `find_local_etcd`.
    private static func run(
        _ script: String,
        purpose: String,
        on target: NodeSSHTarget,
        over shell: SSHNodeShell,
        timeout: Duration
    ) async throws -> SSHCommandResult {
        let text = #"""
            export LC_ALL=C PATH="${PATH:-/usr/bin:/bin}:/usr/local/sbin:/usr/local/bin:/usr/sbin:/sbin"
            \#(BuiltInPlaybooks.text(of: "library/etcd.sh") ?? "")
            find_local_etcd || { status=$?; echo "$etcd_error" >&2; exit "$status"; }
            \#(script)
            """#
        return try await shell.run(
            command,
            purpose: purpose,
            standardInput: Array(text.utf8),
            on: target,
            timeout: timeout
        )
    }

    /// Prints an answer a line. A learner answers only the question about itself.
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

    private static func shellQuoted(_ texts: [String]) -> String { texts.map { "'\($0)'" }.joined(separator: " ") }
}

extension EtcdGateway.MembershipChange {
    /// The gateway takes 64-bit numbers as decimal text.
    fileprivate var request: String {
        switch self {
        case .remove(let member): #"cluster/member/remove {"ID":"\#(UInt64(member, radix: 16) ?? 0)"}"#
        }
    }
}
