import BackendAPI
import ClusterModel
import Kubernetes
import NIOPosix
import NodeAPI
import NodeAccess
import SSH
import Support
import Synchronization

/// A route to the API server through SSH to a control-plane node. The kubeconfig is read from the node and kept only in
/// memory.
final class APIServerRouteOverSSH: APIServerRoute {
    /// The paths at which kubeadm, k3s and RKE2 store the admin kubeconfig.
    static let defaultKubeconfigPaths = [
        "/etc/kubernetes/admin.conf", "/etc/rancher/k3s/k3s.yaml", "/etc/rancher/rke2/rke2.yaml",
    ]

    let target: NodeSSHTarget
    private let files: [String]
    private let context: String?
    private let shell: SSHNodeShell
    /// True once a connection through this SSH tunnel has succeeded. Later failures might be temporary, because the
    /// tunnel's node might be in maintenance.
    private let hasConnected = Atomic<Bool>(false)

    var name: String { target.node }

    /// - Parameters:
    ///   - file: the kubeconfig's path on the node. Nil tries the default paths.
    ///   - context: nil uses the current context.
    init(_ target: NodeSSHTarget, file: String?, context: String?, _ options: SSHNodeShell.Options) {
        self.target = target
        self.context = context
        files = file.map { [$0] } ?? Self.defaultKubeconfigPaths
        var options = options
        // Try the SSH connection only a few times. If this node is busy, another control-plane node might answer
        // sooner.
        options.retry.maxAttempts = 3
        shell = SSHNodeShell(options, time: MonotonicWallClock(), on: MultiThreadedEventLoopGroup.singleton)
    }

    func open() async throws -> any APIConnection {
        do {
            let connection = try await openConnection()
            hasConnected.store(true, ordering: .relaxed)
            return connection
        } catch {
            await shell.closeConnection(target)
            throw classify(error)
        }
    }

    func close() async { await shell.close() }

    private func openConnection() async throws -> APIConnectionOverSSH {
        let (path, text) = try await shell.text(ofFirst: files, on: target)
        let config = try Kubeconfig.read(text: text, from: "\(path) on \(target.node)", context: context)
        guard let address = config.address else {
            throw ClusterAPIError.refused("\(path) on \(target.node): `server` is not a valid URL")
        }
        let failure = LastTunnelFailure()
        let forwarding = try await shell.forward(through: target, to: address.host, port: address.port) {
            failure.set($0)
        }
        return APIConnectionOverSSH(
            config: config,
            shell: shell,
            target: target,
            forwarding: forwarding,
            failure: failure
        )
    }

    /// Classifies an error as temporary or permanent. A refused login or a missing file can be temporary, because the
    /// node might be rebooting or upgrading. A changed host key is always permanent.
    private func classify(_ error: any Error) -> any Error {
        let line: String
        switch error {
        case let error as SSHError:
            line = "\(error)".hasPrefix(target.node) ? "\(error)" : "\(target.node): \(error)"
            if error.isHostKeyRejected { return ClusterAPIError.refused(line) }
            if error.isTransient { return ClusterAPIError.unreachable(line) }
            if case .authenticationRefused = error, hasConnected.load(ordering: .relaxed) {
                return APIRouteLoginError(line)
            }
        case is NodeFileReadError, is KubeconfigError, is ClusterAPIError: line = "\(error)"
        default: return error
        }
        return hasConnected.load(ordering: .relaxed) ? ClusterAPIError.unreachable(line) : ClusterAPIError.refused(line)
    }
}

/// A connection to an API server through an SSH tunnel: a local port is forwarded to the API server of a node. TLS is
/// not interrupted by the tunnel.
struct APIConnectionOverSSH: APIConnection {
    let config: Kubeconfig
    let shell: SSHNodeShell
    let target: NodeSSHTarget
    let forwarding: SSHPortForwarding
    let failure: LastTunnelFailure

    var address: APIServerHostAndPort? { APIServerHostAndPort(host: "127.0.0.1", port: forwarding.port) }
    var name: String { "\(config.server) through \(target.node)" }

    func isOpen() async -> Bool { await shell.isResponsive(target) }
    func takeFailure() -> String? { failure.take() }

    func close() async {
        await forwarding.close()
        await shell.closeConnection(target)
    }
}

/// Holds the reason why port forwarding failed. The event loop sets it, and the failed request reads it.
final class LastTunnelFailure: Sendable {
    private let text = Mutex<String?>(nil)

    func set(_ error: any Error) {
        let line: String
        switch error {
        case SSHError.forwardingRefused(_, let address, let reason):
            line =
                "cannot reach \(address) through the SSH tunnel (\(reason)); check that the API server is up and that "
                + "AllowTcpForwarding is enabled in sshd_config on the tunnel's node"
        case SSHError.timedOut(_, _, let limit):
            line =
                "timed out after \(DurationFormatter.text(limit)) connecting to the API server through the SSH tunnel"
        default: line = "\(error)"
        }
        text.withLock { $0 = line }
    }

    func take() -> String? {
        text.withLock { text in
            defer { text = nil }
            return text
        }
    }
}

extension SSHError {
    fileprivate var isHostKeyRejected: Bool {
        switch self {
        case .hostKeyMismatch, .hostKeyRevoked: true
        default: false
        }
    }

    /// True if the SSH error might be temporary, for example because the node is rebooting.
    var isTransient: Bool {
        switch self {
        case .connectionRefused, .unreachable, .localSetupFailed, .timedOut, .noBanner, .handshakeFailed,
            .connectionLost,
            .connectionClosed, .channelRefused, .commandTimedOut, .forwardingRefused:
            true
        default: false
        }
    }
}
