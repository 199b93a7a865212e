import ClusterModel
import Config
import Execution
import Monitoring
import NIOCore
import NodeAccess
import SSH
import Support

/// What somebody says of a machine that is off, and how that is proven.
struct PowerOffProof: Hashable, Sendable {
    private let confirmedNode: String?
    private let check: String?
    /// Nil for what follows from whether the Node object is deleted.
    let removesEtcdMember: Bool?

    /// - Parameters:
    ///   - confirmedNode: somebody gives his word for it.
    ///   - check: a command that ends with 0 where the machine is off.
    init(confirmedNode: String?, check: String?, removesEtcdMember: Bool?) {
        (self.confirmedNode, self.check, self.removesEtcdMember) = (confirmedNode, check, removesEtcdMember)
    }

    /// The node is dead, and is to be emptied without its machine.
    var isProvided: Bool { confirmedNode != nil || check != nil }

    /// - Returns: the proof in words.
    /// - Throws: `Objection` where the machine is not proven off.
    func prove(_ node: Node, _ access: SSHAccessResolver) async throws -> String {
        if node.ready {
            throw UserError("\(node.name): its kubelet reports that it is Ready: the machine is not off")
        }
        if let confirmedNode {
            guard confirmedNode == node.name else {
                throw UserError(
                    "--powered-off \(confirmedNode): is not the node to drain, \(node.name)",
                    isUsage: true
                )
            }
            if check == nil { return "by the word of \(CurrentUser.name)" }
        }
        let command = check ?? ""
        if let failure = try await LocalCommand.failure(of: command, variables: ["NODE": node.name], mayAsk: true) {
            throw UserError("\(node.name): is not proven off by `\(command)`: \(failure)")
        }
        try await requireNoSSHResponse(of: node, access)
        return "by `\(command)`, and it does not answer over SSH"
    }

    /// Only the silence of its own address proves anything: a refused connection, a wrong key or a refused login come from a
    /// machine that runs, and a name that is not found or a jump host that fails say nothing of it.
    private func requireNoSSHResponse(of node: Node, _ access: SSHAccessResolver) async throws {
        var access = access
        let target = access.target(of: node)
        let shell = try await access.makeShell()
        let answer: String?
        do {
            try await shell.checkConnection(target)
            answer = "it lets \(target.ssh.user) log in"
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
            throw UserError("\(node.name): is not proven off, as the SSH connection did not time out: \(answer)")
        }
    }

    private static func isResolvable(_ host: String) -> Bool {
        tryOrLog { try SocketAddress.makeAddressResolvingHost(host, port: 22) } != nil
    }
}
