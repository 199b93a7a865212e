import ClusterModel
import Config
import Execution
import NodeAccess
import SSH

/// How the nodes let somebody in.
struct SSHLoginTestResult: Sendable {
    /// As the options say it; nil for what `ssh NODE` takes.
    var user: String?
    var nodes = 0
    /// Why a node could not be entered, or nobody becomes root there.
    var problems: [(node: String, reason: String)] = []

    /// Logs in to all nodes, and tries to become root there.
    ///
    /// - Parameter user: who was named for it.
    static func attempt(
        _ nodes: [Node],
        _ access: SSHAccessResolver,
        user: String?,
        become: SSHSettings.Become
    ) async throws -> SSHLoginTestResult {
        var fleet = try await access.parallelRunner(nodes)
        fleet.options.usesSudo = become == .sudo
        // A node that does not answer is told; nobody waits for it.
        fleet.options.retry.maxAttempts = 1
        let outcomes = try await fleet.eachWithProgress { shell, target in
            try await shell.checkConnection(target)
            return try await shell.checkRootAccess(target)
        }
        try outcomes.requireUninterrupted("nothing is written")
        let problems = outcomes.compactMap { machine -> (String, String)? in
            switch machine.outcome {
            case .success(let problem): problem.map { (machine.target.node, $0) }
            case .failure(let error): (machine.target.node, "\(error)")
            }
        }
        return SSHLoginTestResult(user: user, nodes: nodes.count, problems: problems)
    }
}
