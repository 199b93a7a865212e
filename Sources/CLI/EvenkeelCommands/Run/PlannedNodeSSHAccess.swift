import ClusterModel
import Config
import Execution
import NIOPosix
import NodeAccess
import Planning
import SSH
import Support

/// The machines of a plan, with what is done on each, as they are reached over SSH.
struct PlannedNodeSSHAccess: Sendable {
    let jobs: NodePlaybookJobs
    let requires: PlaybookRequirements
    /// Where nothing is done on any machine, it needs neither keys nor known hosts.
    var options: SSHNodeShell.Options

    /// How many machines are logged in to at once.
    private static let maxConcurrentLogins = 32

    /// - Parameters:
    ///   - offNode: its machine is off, so nothing is done there.
    ///   - skipsMissing: nodes that are no longer there have no job; else they are an error.
    ///   - sudoPassword: nil where sudo asks for none.
    init(
        _ plan: Plan,
        _ work: PlaybookWithInputs,
        in cluster: Cluster,
        _ access: SSHAccessResolver,
        become: SSHSettings.Become,
        sudoPassword: String?,
        run: String = "",
        offNode: String? = nil,
        skipsMissing: Bool = false
    ) async throws {
        var access = access
        requires = work.playbook.requires
        jobs = try NodePlaybookJobs(plan, work, in: cluster, run: run, offNode: offNode, skipsMissing: skipsMissing) {
            node in
            access.target(of: node)
        }
        guard !jobs.jobsWithWork.isEmpty else {
            options = SSHNodeShell.Options(credentials: [], hostKeys: .strict(KnownHosts(text: "", source: "")))
            return
        }
        options = try await access.options()
        options.usesSudo = become == .sudo
        options.sudoPassword = sudoPassword
        options.secrets = work.secrets
        if let folder = plan.playbook?.uploadFolder { options.uploadFolder = folder }
    }

    func shell() -> SSHNodeShell {
        SSHNodeShell(options, time: MonotonicWallClock(), on: MultiThreadedEventLoopGroup.singleton)
    }

    /// Logs in to every node, and becomes root where steps want that, so that a wrong key or password is known before
    /// the first cordon.
    ///
    /// - Returns: why nothing can be done on some of the nodes.
    /// - Throws: ``Ports/Objection`` where that is so for all of them.
    func checkAllLogins(through shell: SSHNodeShell) async throws -> [String: String] {
        let failures = try await loginFailures(through: shell)
        if failures.count == jobs.jobsWithWork.count, let first = failures.min(by: { $0.key < $1.key }) {
            throw UserError("\(first.key): \(first.value)")
        }
        return failures
    }

    /// Why the login or sudo fails, for each such node.
    func loginFailures(through shell: SSHNodeShell) async throws -> [String: String] {
        // A busy machine may refuse a login for a moment, so each failed login is retried once.
        let first = try await Self.tryLogins(jobs.jobsWithWork, through: shell)
        return try await Self.tryLogins(jobs.jobsWithWork.filter { first[$0.target.node] != nil }, through: shell)
    }

    private static func tryLogins(
        _ jobs: [NodePlaybookJob],
        through shell: SSHNodeShell
    ) async throws -> [String: String] {
        try await withThrowingTaskGroup(of: (String, String?).self) { group in
            var waiting = jobs[...]
            func add() {
                guard let job = waiting.popFirst() else { return }
                group.addTask { (job.target.node, try await loginFailure(of: job, through: shell)) }
            }
            for _ in 0..<maxConcurrentLogins { add() }
            var failures: [String: String] = [:]
            while let (node, failure) = try await group.next() {
                failures[node] = failure
                add()
            }
            return failures
        }
    }

    /// - Returns: nil where everything can be done there.
    private static func loginFailure(of job: NodePlaybookJob, through shell: SSHNodeShell) async throws -> String? {
        do {
            try await shell.checkConnection(job.target)
            let steps = job.preflight + job.preparations + job.steps
            guard job.needed != nil || steps.contains(where: { $0.become || $0.reboot }) else { return nil }
            return try await shell.checkRootAccess(job.target)
        } catch is CancellationError {
            throw CancellationError()
        } catch {
            return "\(error)"
        }
    }
}
