import BackendAPI
import Docker
import NIOPosix
import NodeAPI
import NodeAccess
import SSH
import Support

/// A route to the Docker Engine of a Swarm manager or other host, through SSH. The engine needs no open port.
final class DockerOverSSHRoute: DockerEngineConnector {
    let target: NodeSSHTarget
    private let shell: SSHNodeShell

    var name: String { target.node }

    init(_ target: NodeSSHTarget, _ options: SSHNodeShell.Options) {
        self.target = target
        var options = options
        // Do not retry the SSH connection. If this Swarm manager is rebooting, another manager might answer sooner.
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
    let forwarding: UnixSocketToRemoteCommand
    let shell: SSHNodeShell
    let target: NodeSSHTarget

    var socket: String { forwarding.socketPath }

    /// Closes the forwarded socket, and also the SSH connection. This method is called when the Docker engine did not
    /// answer, so the SSH connection might be dead too.
    func close() async {
        await forwarding.close()
        await shell.closeConnection(target)
    }
}
