package import ClusterModel
import Config
package import NodeAPI
package import Rollout
import SSH
import Support

extension SSHNodeShell: MachineInspector {
    package func recordPodSettings(of job: NodePlaybookSteps) async throws {
        let script = Self.script("record_pod_settings", "record pod settings", job)
        _ = try await output(of: script.step, on: job.target, script.variables)
    }

    package func recordMachine(of job: NodePlaybookSteps, node: Node?) async throws -> Bool {
        let script = Self.script("record_machine", "record the machine", job, node)
        let (end, tail) = try await executeWithoutLock(script.step, on: job.target, script.variables)
        let lines = tail.text.split(whereSeparator: \.isNewline)
        guard let failure = end.failure(limit: script.step.timeout) else { return lines.contains("recorded") }
        let fix =
            if case .unknown(_, hasBegun: false) = end {
                "check that \(job.target.ssh.user) can run commands on the node, including with sudo"
            } else {
                "check that /var/lib (for a non-root user, the home directory) is writable and has free space"
            }
        throw UserError(
            "cannot record the state of \(job.target.node) before running the playbook (\(failure): "
                + "\(lines.last ?? "no output")); \(fix), then resume"
        )
    }

    package func compareMachine(of job: NodePlaybookSteps, node: Node?) async throws -> MachineComparison? {
        try await compare(with: "compare_machine", job, node)
    }

    package func compareVersions(of job: NodePlaybookSteps, node: Node?) async throws -> MachineComparison? {
        try await compare(with: "compare_versions", job, node)
    }

    private func compare(with call: String, _ job: NodePlaybookSteps, _ node: Node?) async throws -> MachineComparison?
    {
        // A machine with a record had systemd. If systemd is gone, the comparison must show that loss.
        let script = Self.script(call, "read the machine's state", job, node, needsSystemd: false)
        let lines = try await output(of: script.step, on: job.target, script.variables)
            .split(whereSeparator: \.isNewline).map(String.init)
        return lines.contains("compared") ? MachineComparison(lines: lines, scripts: job.steps.compactMap(\.run)) : nil
    }

    package func saveLogs(of job: NodePlaybookSteps, podUID: String?) async throws {
        guard let folder = options.logFolder else { return }
        let script = Self.script("print_logs \(ShellQuoting.quoted(podUID ?? "none"))", "logs at the failure", job)
        let text = try await output(of: script.step, on: job.target, script.variables)
        if text.isEmpty { return }
        let file = StepLogFile(
            in: folder,
            node: job.target.node,
            step: script.step.name,
            at: time.now,
            secrets: options.allSecrets
        )
        file.append(Array(text.utf8))
        file.flush()
    }

    package func logInAgain(for job: NodePlaybookSteps) async throws {
        let step = PlaybookStep(name: "log in again", become: job.needsRoot)
        let shell = RemoteScriptRenderer.shellCommand(options.sudoMode(for: step, user: job.target.ssh.user))
        try await replaceConnection(to: job.target) { connection in
            let answer = try await connection.run(
                "true",
                in: shell,
                purpose: step.name,
                timeout: Self.shortCommandTimeout
            )
            guard answer.exitCode != 0 else { return }
            let refusal = SSHError.commandRefused(job.target.endpoint)
            throw UserError(redacted(answer.loginMessage.map { "\(refusal); output: \($0)" } ?? "\(refusal)"))
        }
    }

    package func sandboxImage(of job: NodePlaybookSteps) async throws -> String? {
        try await lines(of: "runtime_sandbox_image", on: job.target, asRoot: job.needsRoot)
            .first { $0.hasPrefix("image ") }.map { String($0.trimmingPrefix("image ")) }
    }

    package func needsRebootAfterUndo(_ job: NodePlaybookSteps) async throws -> Bool {
        let script = Self.script("check_reboot_after_undo", "check for a reboot", job, needsSystemd: false)
        return try await output(of: script.step, on: job.target, script.variables)
            .split(whereSeparator: \.isNewline).contains("reboot")
    }

    /// Removes old kernels, a kernel that was only installed ahead, and the directory of `library/way-back.sh`.
    package func cleanUpAfterUpdates(of job: NodePlaybookSteps) async throws {
        let script = MachineScript(
            "clean up after updates",
            "clean_up_after_updates; end_install_ahead",
            from: .wayBack,
            needsSystemd: false,
            variables: job.variables
        )
        _ = try await output(of: script.step, on: job.target, script.variables)
    }

    package func finishKernelTrial(of job: NodePlaybookSteps, keepsOldDefault: Bool) async throws {
        let script = Self.script(
            keepsOldDefault ? "postpone_finish_of_trial" : "finish_trial",
            "keep the new kernel",
            job
        )
        _ = try await output(of: script.step, on: job.target, script.variables)
    }

    package func beginInstallAhead(of job: NodePlaybookSteps) async throws -> Bool {
        let script = Self.script("begin_install_ahead", "keep the old kernel", job)
        return try await output(of: script.step, on: job.target, script.variables)
            .split(whereSeparator: \.isNewline).contains("ready")
    }

    package func problemOfKernelAhead(of job: NodePlaybookSteps) async throws -> String? {
        let script = Self.script("check_kernel_ahead", "check the new kernel", job)
        var result = PlaybookPreflightResult()
        _ = result.parse(try await output(of: script.step, on: job.target, script.variables), version: "")
        return result.findings.first { $0.kind != .warning }?.text
    }

    private static func script(
        _ call: String,
        _ name: String,
        _ job: NodePlaybookSteps,
        _ node: Node? = nil,
        needsSystemd: Bool = true
    ) -> MachineScript {
        var variables = job.variables
        variables["KUBELET_VERSION"] = node?.kubeletVersion?.description ?? ""
        variables["RUNTIME_VERSION"] = node?.containerRuntime ?? ""
        return MachineScript(
            name,
            call,
            from: .preflight,
            become: job.needsRoot,
            needsSystemd: needsSystemd,
            variables: variables
        )
    }
}

extension NodePlaybookSteps {
    fileprivate var needsRoot: Bool { steps.contains { $0.location == .node && ($0.become || $0.reboot) } }
}
