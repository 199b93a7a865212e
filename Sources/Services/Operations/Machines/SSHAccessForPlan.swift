package import ClusterModel
import Config
package import Execution
import Foundation
import NIOPosix
import NodeAPI
package import NodeAccess
import PlanModel
import SSH
import Support

/// The nodes of a plan, with the playbook steps for each node and the SSH options to reach them.
package struct SSHAccessForPlan: Sendable {
    package internal(set) var jobs: PlaybookStepsByNode
    let context: OperationContext
    let requires: PlaybookRequirements
    /// The SSH options. Keys and known hosts are needed only if the playbook runs something on the nodes.
    var options: SSHNodeShell.Options

    /// The maximum number of concurrent logins.
    private static let maxConcurrentLogins = 32
    /// With more nodes, each connection is closed after its test. An idle one costs about 100 KiB.
    static let maxKeptConnections = 200

    /// Determines the playbook steps and SSH address of each node.
    ///
    /// - Parameters:
    ///   - offNode: a powered-off node, on which no steps run.
    ///   - skipsMissing: true to leave out deleted nodes instead of throwing.
    init(
        _ plan: Plan,
        _ work: PlaybookWithInputs,
        in cluster: Cluster,
        _ access: SSHAccessResolver,
        become: SSHSettings.PrivilegeEscalation,
        sudoPassword: String?,
        _ context: OperationContext,
        run: String = "",
        offNode: String? = nil,
        skipsMissing: Bool = false
    ) async throws {
        try PracticeEnvironment.refuseOperatorSteps(of: plan.playbook)
        var access = access
        (self.context, requires) = (context, work.playbook.requires)
        let machines = plan.request.machines.map { ($0.name, access.target(of: $0)) }
        jobs = try PlaybookStepsByNode(
            plan,
            work,
            in: cluster,
            run: run,
            offNode: offNode,
            skipsMissing: skipsMissing,
            machineTargets: Dictionary(machines) { first, _ in first }
        ) { access.target(of: $0) }
        options = jobs.jobsOverSSH.isEmpty ? .withoutLogin : try await access.options()
        options.configure(for: work.playbook, embedded: plan.playbook, access)
        options.usesSudo = become == .sudo
        options.sudoPassword = sudoPassword
        options.secrets = work.secrets
    }

    /// Adds the nodes outside the plan, which pull images and open test connections too.
    package func reachingAllNodes(of cluster: Cluster, _ access: SSHAccessResolver) async -> Self {
        if jobs.jobsOverSSH.isEmpty { return self }
        let others = await access.optionalRoutes(to: cluster.nodes.filter { options.nodeRoutes[$0.name] == nil })
        var all = self
        all.options.nodeRoutes.merge(others) { own, _ in own }
        return all
    }

    package func shell() -> SSHNodeShell {
        SSHNodeShell(options, time: context.time, on: MultiThreadedEventLoopGroup.singleton)
    }

    /// Tests SSH and sudo on every node, to find a wrong key or password before the first cordon. Returns the failures
    /// by node, or throws if all nodes fail.
    func checkAllLogins(through shell: SSHNodeShell) async throws -> [String: String] {
        let failures = try await loginFailures(through: shell)
        if failures.count == Set(jobs.jobsOverSSH.map(\.target.node)).count,
            let first = failures.min(by: { $0.key < $1.key })
        {
            throw UserError("\(first.key): \(first.value)")
        }
        return failures
    }

    /// Tests the SSH login and sudo on the nodes. Returns the reason of each failure, by node.
    func loginFailures(through shell: SSHNodeShell) async throws -> [String: String] {
        // A busy node might refuse an SSH login for a moment, so each failed login is retried once.
        let first = try await Self.tryLogins(jobs.jobsOverSSH, through: shell)
        return try await Self.tryLogins(jobs.jobsOverSSH.filter { first[$0.target.node] != nil }, through: shell)
    }

    private static func tryLogins(
        _ jobs: [NodePlaybookSteps],
        through shell: SSHNodeShell
    ) async throws -> [String: String] {
        let failures = try await jobs.concurrentMap(limit: maxConcurrentLogins) { job in
            let failure = try await loginFailure(of: job, through: shell)
            if jobs.count > maxKeptConnections { await shell.closeConnection(job.target) }
            return failure.map { (job.target.node, $0) }
        }
        return Dictionary(failures.compactMap(\.self)) { $1 }
    }

    /// Tests the SSH login on one node, and also sudo if the playbook needs root. Returns the reason of the failure, or
    /// nil if the test succeeds.
    private static func loginFailure(of job: NodePlaybookSteps, through shell: SSHNodeShell) async throws -> String? {
        do {
            try await shell.checkConnection(job.target)
            let steps = job.preflight + job.preparations + job.steps
            guard !job.needed.isEmpty || steps.contains(where: { $0.become || $0.reboot }) else { return nil }
            return try await shell.checkRootAccess(job.target)
        } catch is CancellationError {
            throw CancellationError()
        } catch {
            return "\(error)"
        }
    }
}

extension SSHNodeShell.Options {
    /// The options for work that needs no SSH, and so no keys or known hosts.
    static var withoutLogin: Self { Self(credentials: [], hostKeys: .strict(KnownHosts(text: "", source: ""))) }

    /// Sets where the playbook's files are, and how its scripts run on the operator's computer.
    mutating func configure(for playbook: Playbook, embedded: PlaybookStoredInPlan?, _ access: SSHAccessResolver) {
        if let folder = embedded?.uploadFolder { uploadFolder = folder }
        // The playbook's folder might not exist here, if the plan comes from another computer.
        if FileManager.default.fileExists(atPath: uploadFolder) { operatorComputer.folder = uploadFolder }
        (operatorComputer.variables, mainLocation) = (access.clusterVariables, playbook.mainLocation)
    }
}
