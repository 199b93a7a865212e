import ClusterModel
import Config
import Execution
import NodeAccess
import Planning
import Rollout

/// What the nodes have answered to a playbook's `needed`.
struct NodeUpToDateCheckResults: Sendable {
    /// The nodes on which nothing is to be done.
    var upToDate: [String] = []
    /// A finding for each node that has said neither yes nor no.
    var unknown: [Finding] = []

    init() {}
}

extension ChosenPlaybook {
    /// Asks the campaign's nodes over SSH. A node without an answer stays in the plan, and the run asks it again. If no node
    /// has answered, that is an obstacle.
    ///
    /// - Parameter script: the playbook's `needed`.
    func runNeededScript(
        of request: PlanRequest,
        needed script: String,
        in cluster: Cluster,
        _ access: SSHAccessResolver,
        become: SSHSettings.Become,
        sudoPassword: String?
    ) async throws -> NodeUpToDateCheckResults {
        let nodes = cluster.nodes.filter(request.includes)
        var fleet = try await access.parallelRunner(nodes)
        fleet.options.usesSudo = become == .sudo
        fleet.options.sudoPassword = sudoPassword
        fleet.options.secrets = work.secrets
        let servers = cluster.controlPlane.servers.keys
        let first = nodes.first { servers.contains($0.name) }?.name
        let variables = Dictionary(
            uniqueKeysWithValues: nodes.map { node in
                let role = PlaybookNodeRole(of: node.name, first: first, isServer: servers.contains(node.name))
                return (node.name, self.variables(for: node, as: role, target: request.installedVersion))
            }
        )
        let answers = try await fleet.eachWithProgress { shell, target in
            try await shell.ask(
                needed: script,
                on: target,
                variables: variables[target.node, default: [:]],
                takesLock: false
            )
        }
        try answers.requireUninterrupted("nothing is planned")
        var result = NodeUpToDateCheckResults()
        var failures: [(node: String, reason: String)] = []
        for (target, outcome) in answers {
            switch outcome {
            case .success(let answer) where answer.outcome == .alreadyDone: result.upToDate.append(target.node)
            case .success(let answer) where answer.outcome == .failed: failures.append((target.node, answer.cause))
            case .success: break
            case .failure(let error): failures.append((target.node, "\(error)"))
            }
        }
        result.unknown = failures.map { node, reason in
            var finding = Finding(.neededFailed(reason), on: node)
            if failures.count < answers.count {
                Console.printNote("evenkeel: \(node) stays in the plan: needed: \(reason)")
                (finding.severity, finding.subject) = (.warning, nil)
            }
            return finding
        }
        return result
    }
}
