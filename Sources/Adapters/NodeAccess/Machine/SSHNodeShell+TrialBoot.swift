import ClusterModel
import Config
import NodeAPI
import Support

/// Calls `library/trial-boot.sh` before and after a reboot.
extension SSHNodeShell {
    enum BootStage: String {
        case prepare = "prepare_boot"
        case prepareKexec = "prepare_boot kexec"
        case startTrial = "start_trial"
        case cancelTrial = "stop_countdown"
        case confirm = "confirm_boot"
    }

    struct BootAnswer {
        var failure: LocalizableMessage?
        /// True if the coming boot is the trial of a new kernel.
        var isTrial = false
        /// True if an earlier attempt has reported this failure.
        var isKnownFailure = false
        /// True if the machine has gone back after kexec, so that the firmware has to start the kernel.
        var needsFirmware = false
    }

    @discardableResult
    func run(
        _ stage: BootStage,
        _ work: PlaybookStepExecution,
        _ stepGuard: PlaybookStepPermissionCallbacks
    ) async throws -> BootAnswer {
        guard let check = stepGuard.bootCheck else { return BootAnswer() }
        let script = MachineScript(
            work.step.name,
            stage.rawValue,
            from: .boot,
            variables: work.variables,
            rebootTimeout: work.rebootTimeout
        )
        var call = work
        (call.step, call.variables, call.reportActivity) = (script.step, script.variables, { _ in })
        let tail = ScriptOutputTail(secrets: options.allSecrets)
        let end = try await executeRepeatable(script.step.run ?? "", call, tail)
        if case .connectionLost(let error) = end { throw error }
        var result = PlaybookPreflightResult()
        let lastLine = result.parse(tail.text, version: "").lastLine
        if let failure = end.failure(limit: script.step.timeout) {
            return BootAnswer(failure: "\(stage.rawValue): \(failure): \(lastLine ?? "no output")")
        }
        for warning in result.findings where warning.kind == .warning {
            work.reportActivity(.notice(step: work.step.name, text: warning.text))
        }
        var problem: PlaybookPreflightResult.Finding?
        for finding in result.findings where finding.kind != .warning && problem == nil {
            let isWaived = finding.code == "trial-failed" ? false : await check.isWaived(finding.code)
            if !isWaived { problem = finding }
        }
        let lines = tail.text.split(whereSeparator: \.isNewline)
        if let reason = lines.first(where: { $0.hasPrefix("no-kexec ") }) {
            try await check.giveUpKexec(String(reason.trimmingPrefix("no-kexec ")))
        }
        return BootAnswer(
            failure: problem.map { "\($0.text) (\($0.code)); fix: \($0.fix)" },
            isTrial: lines.contains("trial"),
            isKnownFailure: problem != nil && lines.contains("again"),
            needsFirmware: lines.contains("retry")
        )
    }
}
