import ClusterModel
import Config
package import NodeAPI
import SSH
import Support

/// Reboots a node and waits for it.
extension SSHNodeShell {
    /// Reboots the node, and waits until it is back. Skips the reboot if the boot ID has already changed.
    ///
    /// - Returns: the reason for a failure, or nil.
    func reboot(
        _ work: inout PlaybookStepExecution,
        _ tail: ScriptOutputTail,
        _ stepGuard: PlaybookStepPermissionCallbacks
    ) async throws -> LocalizableMessage? {
        if let before = work.bootID {
            // An earlier reboot might still be in progress, and might be a trial. A reset must not cut that short.
            let limit = Self.timeToReturn(work, isTrial: options.resetCommand != nil && stepGuard.bootCheck != nil)
            let answer = try await waitOrReset(work, stepGuard, rebootedFrom: before, limit: limit) { _ in true }
            guard let current = answer.bootID else { return answer.failure }
            if current != before {
                // A user who resumes after a failed trial wants another one.
                let boot = try await run(.confirm, work, stepGuard)
                if !boot.isKnownFailure, !boot.needsFirmware { return boot.failure }
            }
        }
        return try await rebootNow(&work, tail, stepGuard)
    }

    /// A machine that goes back after kexec gets a second reboot, through its firmware.
    private func rebootNow(
        _ work: inout PlaybookStepExecution,
        _ tail: ScriptOutputTail,
        _ stepGuard: PlaybookStepPermissionCallbacks
    ) async throws -> LocalizableMessage? {
        try await stepGuard.waitForPermission()
        let usesKexec = try await stepGuard.bootCheck?.usesKexec() == true
        let next = try await run(usesKexec ? .prepareKexec : .prepare, work, stepGuard)
        if let failure = next.failure { return "the reboot was not attempted: \(failure)" }
        // The checks have taken time.
        if stepGuard.bootCheck != nil { try await stepGuard.waitForPermission() }
        // The wait for the permission does not count toward the reboot's timeout.
        let deadline = time.now + work.rebootTimeout
        guard let current = try await bootID(of: work.node) else {
            return "cannot reboot because no boot ID was found in \(options.bootIDFile)"
        }
        try await stepGuard.willReboot(current)
        work.bootID = current
        if next.isTrial, let failure = try await run(.startTrial, work, stepGuard).failure { return failure }
        if let failure = try await requestReboot(work, tail, stepGuard, until: deadline) {
            if next.isTrial { try await run(.cancelTrial, work, stepGuard) }
            return failure
        }
        let limit = Self.timeToReturn(work, isTrial: next.isTrial)
        let answer = try await waitOrReset(work, stepGuard, rebootedFrom: current, limit: limit) { $0 != current }
        guard let failure = answer.failure else {
            let boot = try await run(.confirm, work, stepGuard)
            if boot.needsFirmware { return try await rebootNow(&work, tail, stepGuard) }
            return answer.wasReset
                ? boot.failure.map {
                    "the machine was reset because it was unresponsive, and the boot check then failed: \($0)"
                } : boot.failure
        }
        return next.isTrial && !answer.wasReset
            ? "\(failure); reset the machine from its console to boot the old kernel" : failure
    }

    /// A trial that fails needs two boots, and the countdown between them.
    private static func timeToReturn(_ work: PlaybookStepExecution, isTrial: Bool) -> Duration {
        guard isTrial else { return work.rebootTimeout }
        return work.rebootTimeout * 2 + MachineScript.trialTime(input: work.variables["TRIAL_BOOT"], work.rebootTimeout)
    }

    private static let inhibitedRetryPause: Duration = .seconds(10)

    /// Requests the reboot, and retries while another program on the node inhibits it.
    ///
    /// - Returns: the reason why the node will not reboot. Nil if the request was sent.
    private func requestReboot(
        _ work: PlaybookStepExecution,
        _ tail: ScriptOutputTail,
        _ stepGuard: PlaybookStepPermissionCallbacks,
        until deadline: Instant
    ) async throws -> LocalizableMessage? {
        while true {
            let output = ScriptOutputTail(secrets: options.allSecrets)
            let exit = try await runRebootCommand(work.node, output)
            // If the reboot command was killed or its connection was lost, the shutdown has probably begun. The boot ID
            // shows later whether the node has rebooted.
            guard case .status(let status) = exit, 1...128 ~= status else {
                await closeConnection(work.node)
                return nil
            }
            let isForbidden = status == Options.rebootInhibitedExitCode
            guard isForbidden, time.now < deadline, await stepGuard.mayRetry() else {
                tail.append(Array(output.text.utf8))
                return isForbidden
                    ? "reboot blocked by an inhibitor lock on the machine"
                    : "the reboot command failed with exit status \(status)"
            }
            work.reportActivity(.script(limit: deadline.since(time.now)) { "reboot inhibited by \(output.text)" })
            DebugLog.retry(
                "reboot",
                delay: Self.inhibitedRetryPause,
                reason: "another program forbids the reboot",
                ["node": work.node.node]
            )
            try await time.sleep(until: min(time.now + Self.inhibitedRetryPause, deadline))
            try await stepGuard.waitForPermission()
        }
    }

    /// Runs the reboot command on the node.
    ///
    /// - Returns: how the command ended. Nil if the node went down before it answered.
    private func runRebootCommand(_ node: NodeSSHTarget, _ output: ScriptOutputTail) async throws -> SSHExitStatus? {
        // The reboot needs root, even if the step's scripts do not.
        let become = options.sudoMode(for: PlaybookStep(name: "reboot"), user: node.ssh.user)
        let script = "exec 2>&1\n\(options.rebootCommand)"
        do {
            let answer = try await send(
                script,
                as: become,
                purpose: "reboot",
                to: node,
                timeout: Self.shortCommandTimeout
            )
            output.append(Array((answer.hasBegun ? answer.output : answer.banner + answer.errors).utf8))
            return answer.hasBegun ? answer.exitCode.map { .status($0) } : answer.sessionExit
        } catch let error as SSHError where error.isExpectedDuringReboot {
            DebugLog.dropped(error)
            return nil
        }
    }

    /// Firewalls block a client that connects too often, so this interval must not be shorter.
    private static let bootPollInterval: Duration = .seconds(3)
    /// The run's copy of the cluster is in memory, so reading it sends no request.
    private static let clusterPollInterval: Duration = .milliseconds(100)

    /// Polls the node until it reports a boot ID that meets the caller's condition.
    ///
    /// - Returns: that boot ID. Nil if the deadline passes first.
    func waitForBootID(
        from node: NodeSSHTarget,
        _ stepGuard: PlaybookStepPermissionCallbacks,
        until deadline: Instant,
        where isAcceptable: (String) -> Bool
    ) async throws -> String? {
        var bootIDInCluster = await stepGuard.bootIDInCluster?()
        while true {
            // An attempt can hang for seconds while the machine is down, so the interval counts from its start.
            let nextAttempt = time.now + Self.bootPollInterval
            do {
                if let current = try await bootID(of: node), isAcceptable(current) { return current }
            } catch let error as SSHError where error.isExpectedDuringReboot {
                DebugLog.retry(
                    "wait-for-boot",
                    delay: max(.zero, nextAttempt.since(time.now)),
                    error: error,
                    ["node": node.node]
                )
                await closeConnection(node)
            }
            if time.now >= deadline { return nil }
            try await sleep(until: min(nextAttempt, deadline), orChangeOf: &bootIDInCluster, stepGuard)
        }
    }

    /// Returns early if the cluster shows another boot ID than `known`, because the machine is back then.
    private func sleep(
        until end: Instant,
        orChangeOf known: inout String?,
        _ stepGuard: PlaybookStepPermissionCallbacks
    ) async throws {
        guard let bootIDInCluster = stepGuard.bootIDInCluster else { return try await time.sleep(until: end) }
        while time.now < end {
            if let latest = await bootIDInCluster(), latest != known {
                known = latest
                return
            }
            try await time.sleep(until: min(time.now + Self.clusterPollInterval, end))
        }
    }

    private func bootID(of node: NodeSSHTarget) async throws -> String? {
        let current = try await identity(of: node).bootID
        return current.isEmpty ? nil : current
    }

    /// Reads the node's boot ID and machine ID over SSH. Uses the same files from which the kubelet fills `bootID` and
    /// `machineID` in the Node status.
    package func identity(of node: NodeSSHTarget) async throws -> MachineIdentity {
        let files = [options.bootIDFile, Options.linuxMachineIDFile].map(ShellQuoting.singleQuoted)
        let shell = (command: "sh -s \(files.joined(separator: " "))", preamble: "")
        let script = #"for file; do echo "$(cat "$file" 2>/dev/null)"; done"#
        let answer = try await reconnectingOnce(node) { connection in
            try await connection.run(script, in: shell, purpose: "read boot ID", timeout: Self.shortCommandTimeout)
        }
        let lines = answer.output.split(omittingEmptySubsequences: false, whereSeparator: \.isNewline).map(String.init)
        guard answer.exitCode == 0, lines.count >= 2 else { throw SSHError.commandRefused(node.endpoint) }
        return MachineIdentity(bootID: lines[0], machineID: lines[1])
    }
}

extension SSHError {
    /// True for errors that are temporary while a node shuts down or boots. This includes refused logins:
    /// pam_nologin(8) refuses users early in the boot.
    var isExpectedDuringReboot: Bool {
        switch self {
        case .connectionRefused, .unreachable, .localSetupFailed, .timedOut, .noBanner, .handshakeFailed,
            .connectionLost, .connectionClosed, .authenticationRefused, .channelRefused, .commandRefused,
            .commandTimedOut, .forwardingRefused, .transferStalled:
            true
        case .noCommonAlgorithm, .hostKeyUnknown, .hostKeyMismatch, .hostKeyRevoked, .hostCertificateUnsupported,
            .hostKeyNotRecorded, .questionUnanswered,
            .keyUnreadable, .keyUnusable, .keyNeedsPassphrase, .wrongPassphrase, .libraryUnavailable,
            .portUnusable, .fileUnreadable, .transferFailed:
            false
        }
    }
}
