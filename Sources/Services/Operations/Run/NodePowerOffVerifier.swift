package import ClusterModel
import Config
import Monitoring
import NIOCore
import NodeAPI
package import NodeAccess
import SSH
import Support

/// The user's evidence that a node's machine is powered off: a confirmation, a check command, or both.
package struct NodePowerOffVerifier: Hashable, Sendable {
    private let confirmedNode: String?
    private let check: String?
    /// Whether the drain removes the node's member from the etcd cluster. If nil, the member is removed only if the
    /// drain also deletes the Node object.
    package let removesEtcdMember: Bool?

    /// Creates the evidence from the user's command-line options.
    ///
    /// - Parameters:
    ///   - confirmedNode: the node that the user confirms to be powered off.
    ///   - check: a command that exits with 0 if the node's machine is off.
    package init(confirmedNode: String?, check: String?, removesEtcdMember: Bool?) {
        (self.confirmedNode, self.check, self.removesEtcdMember) = (confirmedNode, check, removesEtcdMember)
    }

    /// True if the user has confirmed that the node is off, or has given a command to check that. The drain then works
    /// without the node's kubelet.
    var isProvided: Bool { confirmedNode != nil || check != nil }

    /// Checks the user's evidence that the node's machine is powered off.
    ///
    /// - Returns: a description of the evidence.
    /// - Throws: `UserError` if the evidence does not show that the machine is off.
    package func prove(_ node: Node, _ access: SSHAccessResolver) async throws -> String {
        if node.ready {
            throw UserError("\(node.name) is not powered off: its kubelet reports Ready")
        }
        if let confirmedNode {
            guard confirmedNode == node.name else {
                throw UserError(
                    "--powered-off \(confirmedNode) does not match the node being drained (\(node.name))",
                    isUsageError: true
                )
            }
            if check == nil { return "confirmed by \(CurrentUser.name)" }
        }
        let command = check ?? ""
        if let failure = try await ShellCommandRunner.failure(of: command, variables: ["NODE": node.name], mayAsk: true)
        {
            throw UserError(
                "cannot confirm that \(node.name) is powered off, because the check `\(command)` failed: \(failure)"
            )
        }
        try await requireNoSSHResponse(of: node, access)
        return "confirmed by `\(command)` and an unanswered SSH connection attempt"
    }

    /// Throws unless an SSH connection to the node gets no response at all.
    ///
    /// Even a refused connection or login shows that the machine is on. A DNS error or a failing jump host proves
    /// nothing.
    private func requireNoSSHResponse(of node: Node, _ access: SSHAccessResolver) async throws {
        var access = access
        // Through a shared login to a jump host, a machine that is off looks like one that hangs.
        access.logins = nil
        let target = access.target(of: node)
        let shell = try await access.makeShell()
        let answer: String?
        do {
            try await shell.checkConnection(target)
            answer = "logging in as \(target.ssh.user) succeeded"
        } catch SSHError.timedOut(let endpoint, .connect, _) where endpoint.host == target.ssh.host {
            answer = nil
        } catch SSHError.unreachable(let endpoint, _)
            where endpoint.host == target.ssh.host && Self.isResolvable(endpoint.host)
        {
            answer = nil
        } catch {
            answer = "\(error)"
        }
        await shell.close()
        if let answer {
            throw UserError(
                """
                \(node.name) may still be running. SSH to a powered-off machine should time out, but the result was: \
                \(answer)
                """
            )
        }
    }

    private static func isResolvable(_ host: String) -> Bool {
        tryOrLog { try SocketAddress.makeAddressResolvingHost(host, port: 22) } != nil
    }
}
