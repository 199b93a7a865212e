package import ClusterModel
package import Config
import Foundation
import HTTP
import NIOCore
import NIOPosix
import NodeAPI
import Support

/// Checks gates from the computer that runs Evenkeel, or through a node. A gate is a health check that must pass before
/// a run continues.
package struct DefaultHealthGateChecker: HealthGateChecker {
    private static let timeoutSeconds: Int64 = 10
    private let nodes: SSHHealthGateChecker?
    private let budgets: (any BurnRateChecker)?
    private let http: GateHTTPClient

    /// Creates the checker.
    ///
    /// - Parameters:
    ///   - nodes: runs the health checks whose `via` setting names a node.
    ///   - budgets: checks the error budgets of SLOs.
    ///   - authorities: a file of additional CA certificates to trust.
    package init(nodes: SSHHealthGateChecker? = nil, budgets: (any BurnRateChecker)? = nil, authorities: String? = nil)
    {
        self.nodes = nodes
        self.budgets = budgets
        http = GateHTTPClient(options: .forQueries(extraCAFile: authorities))
    }

    package func shutdown() async throws { try await nodes?.shutdown() }

    package func failureReason(
        of gate: HealthGateSettings,
        variables: [String: String],
        in cluster: Cluster?
    ) async throws -> String? {
        if let via = gate.via {
            let node = via == HealthGateSettings.currentNodePlaceholder ? variables["NODE"] : via
            return try await nodes?.failureReason(of: gate, from: node ?? "", variables: variables)
                ?? (nodes == nil ? "cannot connect to \(via)" : nil)
        }
        do {
            switch gate.kind {
            case .http(let url): return try await http.failureReason(of: url)
            case .tcp(let host, let port): return try await checkTCP(host, port)
            case .prometheus(let query, let server, let below, let above):
                return try await http.failureReason(of: query, at: server, below: below, above: above)
            case .command(let script): return try await ShellCommandRunner.failure(of: script, variables: variables)
            case .controlPlane: return checkControlPlane(cluster)
            case .workloads: return checkWorkloads(cluster)
            case .approval(let file):
                let exists = FileManager.default.fileExists(atPath: file)
                return exists ? nil : "waiting for approval; to approve, run `touch \(file)`"
            case .objective(let name, let limit, let time):
                guard let budgets else { return "no availability data is recorded for SLO \(name)" }
                return try await budgets.failureReason(objective: name, below: limit, over: time, in: cluster)
            }
        } catch is CancellationError {
            throw CancellationError()
        } catch {
            return "\(error)"
        }
    }

    private func checkTCP(_ host: String, _ port: Int) async throws -> String? {
        do {
            let channel = try await ClientBootstrap(group: MultiThreadedEventLoopGroup.singleton)
                .connectTimeout(.seconds(Self.timeoutSeconds)).connect(host: host, port: port).get()
            try await channel.close()
            return nil
        } catch {
            guard let message = ConnectionErrorMessage(error, to: "\(host):\(port)") else { throw error }
            return "\(message)"
        }
    }

    private func checkWorkloads(_ cluster: Cluster?) -> String? {
        guard let cluster else { return "the cluster state has not been loaded yet" }
        let incomplete = cluster.incompleteWorkloads
        if incomplete.isEmpty { return nil }
        let more = incomplete.count > 3 ? "; and \(incomplete.count - 3) more" : ""
        return incomplete.prefix(3).joined(separator: "; ") + more
    }

    private func checkControlPlane(_ cluster: Cluster?) -> String? {
        guard let cluster else { return "the cluster state has not been loaded yet" }
        let controlPlane = cluster.controlPlane
        for node in cluster.nodes where controlPlane.contains(node.name) && !node.ready {
            return "control-plane node \(node.name) is not Ready"
        }
        let parts = [
            ("API server", controlPlane.servers), ("\(cluster.datastore) member", controlPlane.members),
            ("\(Cluster.eventsEtcd) member", controlPlane.eventMembers),
        ]
        for (part, healthByNode) in parts {
            for (node, health) in healthByNode.sorted(by: { $0.key < $1.key }) where health != .healthy {
                return "the \(part) on \(node) is not Ready"
            }
        }
        return nil
    }
}

/// Checks how fast the error budget of a service level objective is being used up.
package protocol BurnRateChecker: Sendable {
    /// Returns the reason if an SLO's error budget is being used up too fast, and otherwise nil.
    ///
    /// - Parameter limit: the maximum burn rate, as a multiple of the rate that the SLO allows.
    func failureReason(
        objective: String,
        below limit: Double,
        over length: Duration,
        in cluster: Cluster?
    ) async throws
        -> String?
}
