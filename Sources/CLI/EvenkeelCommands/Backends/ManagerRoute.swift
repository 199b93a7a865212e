import BackendAPI
import Docker
import Execution
import NIOPosix
import NodeAccess
import SSH
import Support

/// The way to a swarm manager's engine through SSH. No port of the engine has to be open.
final class ManagerRoute: EngineRoute {
    let target: NodeTarget
    private let shell: SSHNodeShell

    var name: String { target.node }

    init(_ target: NodeTarget, _ options: SSHNodeShell.Options) {
        self.target = target
        var options = options
        // Another manager may answer sooner than one that boots.
        options.retry.attempts = 1
        shell = SSHNodeShell(options, time: SystemTime(), on: MultiThreadedEventLoopGroup.singleton)
    }

    func open() async throws -> any EngineDoor {
        do {
            return ManagerDoor(forwarding: try await shell.engine(of: target), shell: shell, target: target)
        } catch {
            await shell.drop(target)
            switch error {
            case let error as SSHError:
                let line = "\(error)".hasPrefix(name) ? "\(error)" : "\(name): \(error)"
                throw error.mayPassSoon ? ControlError.unreachable(line) : ControlError.refused(line)
            case let error as EngineAccessError: throw ControlError.unreachable("\(error)")
            default: throw error
            }
        }
    }

    func close() async { await shell.close() }
}

private struct ManagerDoor: EngineDoor {
    let forwarding: CommandForwarding
    let shell: SSHNodeShell
    let target: NodeTarget

    var socket: String { forwarding.socket }

    /// Whoever closes it has had no answer: the connection below may be as dead.
    func close() async {
        await forwarding.close()
        await shell.drop(target)
    }
}
