import Config
import Foundation
import HTTP
package import NodeAPI
package import NodeAccess
import SSH

/// Checks gates from a node, over SSH. A gate is a health check that must pass before a run continues.
package struct SSHHealthGateChecker: Sendable {
    private static let commandTimeout: Duration = .seconds(60)
    private let shell: SSHNodeShell
    private let tunnels: AvailabilityProbeSSHTunnels
    private let nodes: [String: NodeSSHTarget]
    private let authorities: String?

    package init(_ shell: SSHNodeShell, nodes: [String: NodeSSHTarget], authorities: String? = nil) {
        self.shell = shell
        self.nodes = nodes
        self.authorities = authorities
        tunnels = AvailabilityProbeSSHTunnels(shell, nodes: nodes, authorities: authorities)
    }

    package func shutdown() async throws { try await tunnels.shutdown() }

    /// Runs a health check from the node. Returns nil if it passes.
    func failureReason(
        of gate: HealthGateSettings,
        from node: String,
        variables: [String: String]
    ) async throws -> String? {
        guard let target = nodes[node] else {
            return "cannot run the check from \(node), because the cluster has no such node"
        }
        do {
            try await shell.connect(target)
            switch gate.kind {
            case .prometheus(let query, let server, let below, let above):
                guard let url = URLComponents(string: server), let host = url.host else {
                    return "\(server.urlWithoutSecrets) is not a valid URL"
                }
                let port = url.port ?? (url.scheme == "https" ? 443 : 80)
                var options = HTTPOptions.forQueries(extraCAFile: authorities)
                options.connectTo = ("127.0.0.1", try await tunnels.forwarding(to: host, port, target).port)
                options.followsRedirects = false
                return try await GateHTTPClient(options: options).failureReason(
                    of: query,
                    at: server,
                    below: below,
                    above: above
                )
            case .command(let script): return try await failure(of: script, variables, on: target)
            case .http(let url):
                return try await probeSucceeds(.http(url: url, statuses: 200...399, body: nil), from: node)
                    ? nil : "the request to \(url.urlWithoutSecrets) from \(node) failed"
            case .tcp(let host, let port):
                return try await probeSucceeds(.tcp(host: host, port: port), from: node)
                    ? nil : "\(host):\(port) is unreachable from \(node)"
            default: return "this type of gate cannot run on a node; configure it to run on this host instead"
            }
        } catch is CancellationError {
            throw CancellationError()
        } catch {
            // Close the SSH connection, so that the next check opens a new one. If the node has rebooted, the old
            // connection is dead.
            await shell.closeConnection(target)
            return "\(node): \(error)"
        }
    }

    private func failure(
        of script: String,
        _ variables: [String: String],
        on target: NodeSSHTarget
    ) async throws -> String? {
        let text = try RemoteScriptRenderer.render(script, environment: variables, timeout: Self.commandTimeout)
        let answer = try await shell.send(
            text,
            purpose: "gate",
            to: target,
            timeout: Self.commandTimeout + RemoteScriptRenderer.killDelay
        )
        guard let code = answer.exitCode else { return "\(target.node): \(ScriptAnswer.unknownResultText)" }
        let line = answer.output.split(separator: "\n").last.map(String.init) ?? "no output"
        return code == 0 ? nil : "its command exited with status \(code) on \(target.node) (\(line))"
    }

    private func probeSucceeds(_ target: AvailabilityProbeSettings.ProbeMethod, from node: String) async throws -> Bool
    {
        let probe = AvailabilityProbeSettings(workload: "", name: "", target: target, timeout: .seconds(10))
        return try await tunnels.run(probe, from: node) == .good
    }
}
