import ClusterModel
import Config
import NodeAPI
import SSH
import Support

/// Resets a machine that hangs in its reboot, with the site's own command.
extension SSHNodeShell {
    struct RebootResult {
        /// Nil if the machine is not back. `failure` then says why.
        var bootID: String?
        var failure: LocalizableMessage?
        var wasReset = false
    }

    /// Waits for an acceptable boot ID. After `limit`, resets the machine if that is allowed, and waits once more.
    func waitOrReset(
        _ work: PlaybookStepExecution,
        _ stepGuard: PlaybookStepPermissionCallbacks,
        rebootedFrom: String,
        limit: Duration,
        where isAcceptable: @Sendable (String) -> Bool
    ) async throws -> RebootResult {
        func wait() async throws -> String? {
            work.reportActivity(.reboot(limit: limit))
            return try await waitForBootID(from: work.node, stepGuard, until: time.now + limit, where: isAcceptable)
        }
        if let bootID = try await wait() { return RebootResult(bootID: bootID) }
        let late: LocalizableMessage = "the machine did not come back within \(DurationSyntax.format(limit))"
        guard let command = options.resetCommand else { return RebootResult(failure: late) }
        let obstacle =
            try await isAlive(work.node)
            ? "the machine still accepts connections on its SSH port" : await stepGuard.requestReset(rebootedFrom)
        if let obstacle {
            return RebootResult(failure: "\(late); Evenkeel did not run `resetCommand`, because \(obstacle)")
        }
        let variables = SiteCommand.variables(node: work.node.node, address: work.node.ssh.host)
        if let failure = try await run(command, variables: variables) {
            return RebootResult(failure: "\(late); resetCommand: \(failure)")
        }
        let bootID = try await wait()
        return RebootResult(
            bootID: bootID,
            failure: bootID == nil ? "\(late), even after a reset" : nil,
            wasReset: true
        )
    }

    /// A refused connection or login also counts, because the kernel runs then. A reset could interrupt fsck or dpkg.
    private func isAlive(_ node: NodeSSHTarget) async throws -> Bool {
        do {
            _ = try await identity(of: node)
            return true
        } catch let error as SSHError where error.isExpectedDuringReboot {
            DebugLog.dropped(error)
            await closeConnection(node)
            switch error {
            case .connectionRefused, .authenticationRefused, .channelRefused, .commandRefused: return true
            default: return false
            }
        }
    }
}
