import ClusterModel
import Config
import Execution
import NIOPosix
import NodeAPI
import NodeAccess
import PlanModel
import Rollout
import Support

/// The results of a playbook's `needed` script, which checks on each node whether the node needs maintenance.
struct MaintenanceNeededCheckResults: Sendable {
    /// The nodes that need no maintenance.
    var upToDate: [String] = []
    /// One finding for each node on which the `needed` script gave no answer.
    var failedChecks: [Finding] = []

    init() {}
}

extension ChosenPlaybook {
    /// Asks each selected node and machine whether it needs maintenance, by running the playbook's `needed` script over SSH.
    ///
    /// A node that does not answer stays in the plan. If no node answers, the plan is blocked.
    func runNeededScript(
        of request: PlanRequest,
        in cluster: Cluster,
        _ access: SSHAccessResolver,
        become: SSHSettings.PrivilegeEscalation,
        sudoPassword: String?,
        _ context: OperationContext
    ) async throws -> MaintenanceNeededCheckResults {
        try PracticeEnvironment.refuseOperatorSteps(of: embeddedPlaybook)
        let nodes = cluster.nodes.filter(request.includes)
        var resolver = access
        var targets = nodes.map { resolver.target(of: $0) }
        targets += request.machines.map { resolver.target(of: $0) }
        var runner = ParallelNodeRunner(
            targets,
            playbook.mainLocation == .node ? try await resolver.options() : .withoutLogin,
            time: context.time,
            on: MultiThreadedEventLoopGroup.singleton
        )
        runner.options.configure(for: playbook, embedded: embeddedPlaybook, access)
        runner.options.usesSudo = become == .sudo
        runner.options.sudoPassword = sudoPassword
        runner.options.secrets = work.secrets
        let servers = cluster.controlPlane.servers.keys
        let first = nodes.first { servers.contains($0.name) }?.name
        var questions: [String: (scripts: [String], variables: [String: String])] = [:]
        let isUpgrade = request.installedVersion != nil
        for node in nodes {
            let role = PlaybookNodeRole(
                of: node.name,
                firstControlPlaneNode: first,
                runsAPIServer: servers.contains(node.name)
            )
            questions[node.name] = (
                playbook.needed.scripts(for: role, isUpgrade: isUpgrade),
                variables(for: node, as: role, target: request.installedVersion)
            )
        }
        for machine in request.machines {
            let environment = ScriptEnvironmentVariables(
                node: machine.name,
                role: PlaybookNodeRole(of: machine),
                fromVersion: cluster.currentVersion?.description ?? "",
                targetVersion: request.installedVersion?.description ?? "",
                runID: ""
            )
            questions[machine.name] = (
                playbook.needed.scripts(for: PlaybookNodeRole(of: machine), isUpgrade: isUpgrade),
                playbook.variables(environment, inputs: work.inputs)
            )
        }
        let answers = try await runner.eachWithProgress(in: context) { [questions] shell, target in
            let (scripts, own) = questions[target.node] ?? ([], [:])
            let variables = [ScriptEnvironmentVariables.addressName: target.ssh.host].merging(own) { $1 }
            return try await PlaybookStepResult.needed(by: scripts) {
                try await shell.runNeededScript($0, on: target, variables: variables, takesLock: false)
            }
        }
        try answers.requireUninterrupted("no plan was created")
        var result = MaintenanceNeededCheckResults()
        var failures: [(node: String, reason: String)] = []
        for (target, outcome) in answers {
            switch outcome {
            case .success(let answer) where answer.outcome == .alreadyDone: result.upToDate.append(target.node)
            case .success(let answer) where answer.outcome == .failed:
                failures.append((target.node, answer.cause.description))
            case .success: break
            case .failure(let error): failures.append((target.node, "\(error)"))
            }
        }
        result.failedChecks = failures.map { node, reason in
            var finding = Finding(.neededFailed(reason), on: node)
            if failures.count < answers.count {
                context.note("\(node) stays in the plan, because the `needed` script failed: \(reason)")
                (finding.severity, finding.subject) = (.warning, nil)
            }
            return finding
        }
        return result
    }
}
