import ClusterModel
import Config
import Execution
import NodeAccess
import SSH

/// The result of testing the SSH login and root access on all nodes.
struct SSHLoginTestResult: Sendable {
    /// The SSH login name from the command-line options. If nil, Evenkeel uses the same login name as a plain `ssh
    /// NODE`.
    var user: String?
    var nodes = 0
    /// The nodes on which the login or root access failed, with the reason.
    var problems: [(node: String, reason: String)] = []

    /// Logs in to all nodes, and tries to become root there.
    ///
    /// - Parameter user: the SSH user from the options.
    static func attempt(
        _ nodes: [Node],
        _ access: SSHAccessResolver,
        user: String?,
        become: SSHSettings.PrivilegeEscalation
    ) async throws -> SSHLoginTestResult {
        var runner = try await access.parallelRunner(nodes)
        runner.options.usesSudo = become == .sudo
        // Do not retry: a node that does not answer is only reported.
        runner.options.retry.maxAttempts = 1
        let outcomes = try await runner.eachWithProgress { shell, target in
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
