import ClusterModel
import Config
package import Execution
import SSH
import Support

/// Rebooting a machine and waiting for it.
extension SSHNodeShell {
    /// Reboots the machine, unless it has rebooted since `work.bootID`, and waits until it is back.
    ///
    /// - Returns: why it did not come back, or nil.
    func reboot(
        _ work: inout NodeStepContext,
        _ tail: ScriptOutputTail,
        _ stepGuard: StepGuard
    ) async throws -> String? {
        let deadline = time.now + work.rebootTimeout
        work.reportActivity(.reboot(limit: work.rebootTimeout))
        if let before = work.bootID {
            // It may be down just now.
            guard let current = try await waitForBootID(from: work.node, until: deadline, where: { _ in true }) else {
                return Self.notBackMessage(work)
            }
            if current != before { return nil }
        }
        try await stepGuard.waitForPermission(clock: time)
        guard let current = try await bootID(of: work.node) else {
            return "reboot: no boot id in \(options.bootIDFile)"
        }
        try await stepGuard.willReboot(current)
        work.bootID = current
        if let failure = try await requestReboot(work, tail, stepGuard, until: deadline) { return failure }
        let next = try await waitForBootID(from: work.node, until: deadline) { $0 != current }
        return next == nil ? Self.notBackMessage(work) : nil
    }

    private static func notBackMessage(_ work: NodeStepContext) -> String {
        "did not come back within \(DurationText.format(work.rebootTimeout))"
    }

    private static let inhibitedRetryPause: Duration = .seconds(10)

    /// Asks again as long as another program on the machine forbids a reboot.
    ///
    /// - Returns: why the machine will not reboot.
    private func requestReboot(
        _ work: NodeStepContext,
        _ tail: ScriptOutputTail,
        _ stepGuard: StepGuard,
        until deadline: Instant
    ) async throws -> String? {
        while true {
            let output = ScriptOutputTail(secrets: options.allSecrets)
            let exit = try await runRebootCommand(work.node, output)
            // Whatever was killed went down with the machine. Whether it reboots is seen from its boot id.
            guard case .status(let status) = exit, 1...128 ~= status else {
                await closeConnection(work.node)
                return nil
            }
            let isForbidden = status == Options.rebootInhibitedExitCode
            guard isForbidden, time.now < deadline, await stepGuard.mayRetry() else {
                tail.append(Array(output.text.utf8))
                return isForbidden
                    ? "reboot: another program on the machine forbids it" : "reboot: exit status \(status)"
            }
            work.reportActivity(.script(limit: deadline.since(time.now)) { "a reboot is forbidden by \(output.text)" })
            DebugLog.retry(
                "reboot",
                delay: Self.inhibitedRetryPause,
                reason: "another program forbids the reboot",
                ["node": work.node.node]
            )
            try await time.sleep(until: min(time.now + Self.inhibitedRetryPause, deadline))
            try await stepGuard.waitForPermission(clock: time)
        }
    }

    /// - Returns: nil where the machine was gone before it could answer.
    private func runRebootCommand(_ node: NodeSSHTarget, _ output: ScriptOutputTail) async throws -> SSHExit? {
        let (command, input) = options.rebootCommand(user: node.ssh.user)
        do {
            return try await connection(to: node).execute(
                command,
                purpose: "reboot",
                standardInput: input,
                timeout: Self.shortCommandTimeout,
                outputLimit: 0,
                onOutput: { output.append($0) }
            ).exit
        } catch let error as SSHError where error.isExpectedDuringReboot {
            DebugLog.dropped(error)
            return nil
        }
    }

    /// Connects again and again until the machine tells a boot id that will do.
    ///
    /// - Returns: nil when the deadline passed before.
    private func waitForBootID(
        from node: NodeSSHTarget,
        until deadline: Instant,
        where isAcceptable: (String) -> Bool
    ) async throws -> String? {
        while true {
            do {
                if let current = try await bootID(of: node), isAcceptable(current) { return current }
            } catch let error as SSHError where error.isExpectedDuringReboot {
                DebugLog.retry("wait-for-boot", delay: .seconds(3), error: error, ["node": node.node])
                await closeConnection(node)
            }
            if time.now >= deadline { return nil }
            try await time.sleep(until: min(time.now + .seconds(3), deadline))
        }
    }

    private func bootID(of node: NodeSSHTarget) async throws -> String? {
        let current = try await identity(of: node).bootID
        return current.isEmpty ? nil : current
    }

    /// Reads what the kubelet reports as `bootID` and `machineID`, from the same files.
    package func identity(of node: NodeSSHTarget) async throws -> MachineIdentity {
        let files = [options.bootIDFile, Options.linuxMachineIDFile]
        let script = files.map { "cat \(RemoteScriptRenderer.quoted($0)) 2>/dev/null; echo" }.joined(separator: "; ")
        let result = try await reconnectingOnce(node) { connection in
            try await connection.execute(
                "sh -c \(RemoteScriptRenderer.quoted(script))",
                purpose: "read boot ID",
                timeout: Self.shortCommandTimeout
            )
        }
        if !result.succeeded { throw SSHError.commandRefused(node.endpoint) }
        let parts = result.standardOutput.text.split(separator: "\n", omittingEmptySubsequences: false).map(String.init)
        // Each file ends with a line's end of its own, or is empty.
        guard let first = parts.first else { return MachineIdentity() }
        let second = parts.dropFirst().first { !$0.isEmpty } ?? ""
        return MachineIdentity(bootID: first, machineID: second)
    }
}

extension SSHError {
    /// Whether a machine that goes down or comes up may answer like this for a while. Logins are among it: pam_nologin(8)
    /// refuses users until the boot is far enough.
    fileprivate var isExpectedDuringReboot: Bool {
        switch self {
        case .connectionRefused, .unreachable, .localSetupFailed, .timedOut, .noBanner, .handshakeFailed,
            .connectionLost, .connectionClosed, .authenticationRefused, .channelRefused, .commandRefused,
            .commandTimedOut, .forwardingRefused, .transferStalled:
            true
        case .noCommonAlgorithm, .hostKeyUnknown, .hostKeyMismatch, .hostKeyRevoked, .hostCertificateUnsupported,
            .hostKeyNotRecorded,
            .keyUnreadable, .keyUnusable, .keyNeedsPassphrase, .wrongPassphrase, .libraryUnavailable,
            .portUnusable, .fileUnreadable, .transferFailed:
            false
        }
    }
}
