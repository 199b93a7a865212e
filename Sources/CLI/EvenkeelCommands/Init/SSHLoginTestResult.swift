import ClusterModel
import Config
import NodeAPI
import NodeAccess
import Operations
import SSH

/// The result of testing the SSH login and root access on all nodes.
struct SSHLoginTestResult: Sendable {
    /// The SSH login name from the command-line options. If nil, Evenkeel uses the same login name as a plain `ssh
    /// NODE`.
    var user: String?
    /// The number of nodes and machines that were tested.
    var nodes = 0
    /// The nodes on which the login or root access failed, with the reason.
    var problems: [(node: String, reason: String)] = []
    var kubeletOrigins: Set<KubeletInstallMethod> = []

    /// Logs in to all nodes and machines, and tries to become root there.
    ///
    /// - Parameter user: the SSH user from the options.
    static func attempt(
        _ nodes: [Node],
        _ machines: [NonNodeControlPlaneMachine],
        _ access: SSHAccessResolver,
        user: String?,
        become: SSHSettings.PrivilegeEscalation,
        findsKubeletOrigins: Bool
    ) async throws -> SSHLoginTestResult {
        var runner: ParallelNodeRunner
        var unusable: [(node: String, reason: String)] = []
        do { runner = try await access.parallelRunner(nodes, machines: machines) } catch {
            // One host without a key must not hide the result of the others.
            unusable = await hostsWithoutRoute(nodes, machines, access)
            if unusable.count == nodes.count + machines.count { throw error }
            let names = Set(unusable.map(\.node))
            runner = try await access.parallelRunner(
                nodes.filter { !names.contains($0.name) },
                machines: machines.filter { !names.contains($0.name) }
            )
        }
        runner.options.usesSudo = become == .sudo
        // Do not retry: a node that does not answer is only reported.
        runner.options.retry.maxAttempts = 1
        let outcomes = try await runner.eachWithProgress(in: .terminal) {
            shell,
            target -> (String?, KubeletInstallMethod?) in
            try await shell.checkConnection(target)
            let problem = try await shell.checkRootAccess(target)
            return (problem, findsKubeletOrigins ? try await shell.kubeletOrigin(on: target) : nil)
        }
        try outcomes.requireUninterrupted("nothing was written")
        var result = SSHLoginTestResult(user: user, nodes: nodes.count + machines.count, problems: unusable)
        for machine in outcomes {
            switch machine.outcome {
            case .success(let (problem, origin)):
                if let problem { result.problems.append((machine.target.node, problem)) }
                if let origin { result.kubeletOrigins.insert(origin) }
            case .failure(let error): result.problems.append((machine.target.node, "\(error)"))
            }
        }
        return result
    }

    private static func hostsWithoutRoute(
        _ nodes: [Node],
        _ machines: [NonNodeControlPlaneMachine],
        _ access: SSHAccessResolver
    ) async -> [(node: String, reason: String)] {
        var found: [(node: String, reason: String)] = []
        for node in nodes {
            do { _ = try await access.parallelRunner([node]) } catch { found.append((node.name, "\(error)")) }
        }
        for machine in machines {
            do { _ = try await access.parallelRunner([], machines: [machine]) } catch {
                found.append((machine.name, "\(error)"))
            }
        }
        return found
    }

    /// The lines for the summary of `init`.
    ///
    /// - Parameter noun: the plural word for what was tested.
    func lines(noun: String) -> [String] {
        if nodes == 0 { return [] }
        if problems.isEmpty { return ["SSH login succeeded on all \(noun)."] }
        var lines = [
            """
            SSH login succeeded on only \(nodes - problems.count) of \(nodes) \(noun). Fix these errors before you \
            run a plan:
            """
        ]
        lines += problems.prefix(5).map { "  \($0.node): \($0.reason)" }
        if problems.count > 5 { lines.append("  and \(problems.count - 5) more \(noun)") }
        return lines
    }
}
