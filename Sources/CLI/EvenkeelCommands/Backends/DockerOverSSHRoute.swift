import BackendAPI
import Docker
import Execution
import NIOPosix
import NodeAccess
import SSH
import Support

/// The way to a swarm manager's engine through SSH. No port of the engine has to be open.
final class DockerOverSSHRoute: DockerRoute {
    let target: NodeSSHTarget
    private let shell: SSHNodeShell

    var name: String { target.node }

    init(_ target: NodeSSHTarget, _ options: SSHNodeShell.Options) {
        self.target = target
        var options = options
        // Another manager may answer sooner than one that boots.
        options.retry.maxAttempts = 1
        shell = SSHNodeShell(options, time: MonotonicWallClock(), on: MultiThreadedEventLoopGroup.singleton)
    }

    func open() async throws -> any DockerConnection {
        do {
            return DockerOverSSHConnection(
                forwarding: try await shell.forwardDockerSocket(of: target),
                shell: shell,
                target: target
            )
        } catch {
            await shell.closeConnection(target)
            switch error {
            case let error as SSHError:
                let line = "\(error)".hasPrefix(name) ? "\(error)" : "\(name): \(error)"
                throw error.isTransient ? ClusterAPIError.unreachable(line) : ClusterAPIError.refused(line)
            case let error as DockerAccessError: throw ClusterAPIError.unreachable("\(error)")
            default: throw error
            }
        }
    }

    func close() async { await shell.close() }
}

private struct DockerOverSSHConnection: DockerConnection {
    let forwarding: SSHCommandForwarding
    let shell: SSHNodeShell
    let target: NodeSSHTarget

    var socket: String { forwarding.socket }

    /// Whoever closes it has had no answer: the connection below may be as dead.
    func close() async {
        await forwarding.close()
        await shell.closeConnection(target)
    }
}
