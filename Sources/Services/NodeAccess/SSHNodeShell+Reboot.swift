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
        _ pass: StepGuard
    ) async throws -> String? {
        let deadline = time.now + work.rebootTimeout
        work.tell(.reboot(limit: work.rebootTimeout))
        if let before = work.bootID {
            // It may be down just now.
            guard let present = try await answer(from: work.node, until: deadline, where: { _ in true }) else {
                return Self.absent(work)
            }
            if present != before { return nil }
        }
        try await pass.enter(at: time)
        guard let present = try await bootID(of: work.node) else {
            return "reboot: no boot id in \(options.bootIDFile)"
        }
        try await pass.rebooting(present)
        work.bootID = present
        if let failure = try await tellToReboot(work, tail, pass, until: deadline) { return failure }
        let next = try await answer(from: work.node, until: deadline) { $0 != present }
        return next == nil ? Self.absent(work) : nil
    }

    private static func absent(_ work: NodeStepContext) -> String {
        "did not come back within \(DurationText.format(work.rebootTimeout))"
    }

    private static let forbiddenPause: Duration = .seconds(10)

    /// Asks again as long as another program on the machine forbids a reboot.
    ///
    /// - Returns: why the machine will not reboot.
    private func tellToReboot(
        _ work: NodeStepContext,
        _ tail: ScriptOutputTail,
        _ pass: StepGuard,
        until deadline: Instant
    ) async throws -> String? {
        while true {
            let words = ScriptOutputTail(secrets: options.allSecrets)
            let exit = try await askToReboot(work.node, words)
            // Whatever was killed went down with the machine. Whether it reboots is seen from its boot id.
            guard case .status(let status) = exit, 1...128 ~= status else {
                await drop(work.node)
                return nil
            }
            let isForbidden = status == Options.rebootForbidden
            guard isForbidden, time.now < deadline, await pass.mayRetry() else {
                tail.append(Array(words.text.utf8))
                return isForbidden
                    ? "reboot: another program on the machine forbids it" : "reboot: exit status \(status)"
            }
            work.tell(.script(limit: deadline.since(time.now)) { "a reboot is forbidden by \(words.text)" })
            DebugLog.retry(
                "reboot",
                delay: Self.forbiddenPause,
                reason: "another program forbids the reboot",
                ["node": work.node.node]
            )
            try await time.sleep(until: min(time.now + Self.forbiddenPause, deadline))
            try await pass.enter(at: time)
        }
    }

    /// - Returns: nil where the machine was gone before it could answer.
    private func askToReboot(_ node: NodeSSHTarget, _ words: ScriptOutputTail) async throws -> SSHExit? {
        let (command, input) = options.rebootCommand(user: node.ssh.user)
        do {
            return try await connection(to: node).execute(
                command,
                purpose: "reboot",
                standardInput: input,
                timeout: Self.shortLimit,
                outputLimit: 0,
                onOutput: { words.append($0) }
            ).exit
        } catch let error as SSHError where error.canPassWithBoot {
            DebugLog.dropped(error)
            return nil
        }
    }

    /// Connects again and again until the machine tells a boot id that will do.
    ///
    /// - Returns: nil when the deadline passed before.
    private func answer(
        from node: NodeSSHTarget,
        until deadline: Instant,
        where willDo: (String) -> Bool
    ) async throws -> String? {
        while true {
            do {
                if let present = try await bootID(of: node), willDo(present) { return present }
            } catch let error as SSHError where error.canPassWithBoot {
                DebugLog.retry("wait-for-boot", delay: .seconds(3), error: error, ["node": node.node])
                await drop(node)
            }
            if time.now >= deadline { return nil }
            try await time.sleep(until: min(time.now + .seconds(3), deadline))
        }
    }

    private func bootID(of node: NodeSSHTarget) async throws -> String? {
        let present = try await identity(of: node).bootID
        return present.isEmpty ? nil : present
    }

    /// Reads what the kubelet reports as `bootID` and `machineID`, from the same files.
    package func identity(of node: NodeSSHTarget) async throws -> MachineIdentity {
        let files = [options.bootIDFile, Options.linuxMachineID]
        let script = files.map { "cat \(RemoteScriptRenderer.quoted($0)) 2>/dev/null; echo" }.joined(separator: "; ")
        let result = try await reconnectingOnce(node) { connection in
            try await connection.execute(
                "sh -c \(RemoteScriptRenderer.quoted(script))",
                purpose: "read boot ID",
                timeout: Self.shortLimit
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
    fileprivate var canPassWithBoot: Bool {
        switch self {
        case .connectionRefused, .unreachable, .notDialled, .timedOut, .noBanner, .handshakeFailed,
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
