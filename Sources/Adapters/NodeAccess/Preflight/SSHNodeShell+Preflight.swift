import ClusterModel
package import Config
package import NodeAPI
import Rollout
import SSH
import Support

/// The playbook checks to run on one node before any node is drained.
package struct NodePreflightChecks: Sendable {
    package var target: NodeSSHTarget
    package var requires: PlaybookRequirements
    /// The playbook's `needed` scripts, which check whether the node needs maintenance. Empty to skip that check.
    package var needed: [String]
    package var checks: [PlaybookStep]
    /// The playbook's preparation steps and maintenance steps. The preflight checks that the files and interpreters for
    /// these steps exist.
    package var steps: [PlaybookStep]
    /// The scripts' environment variables: one set for each version that an upgrade goes through.
    package var variablesPerVersion: [[String: String]]
    /// True to leave the uploaded files on the node, because a run needs them next. False for `evenkeel plan`.
    package var keepsUploads: Bool
    /// True to ask the machine how long its last boot took.
    package var readsBootTime = false
    /// True to ask the machine which parts of a run's comparison it does not allow, and whether it patches itself.
    package var reportsComparisonGaps = false
    /// A folder on this computer, in which the checks of all nodes can share an expensive answer.
    package var sharedFolder: String?

    package init(
        target: NodeSSHTarget,
        requires: PlaybookRequirements,
        needed: [String],
        checks: [PlaybookStep],
        steps: [PlaybookStep],
        variablesPerVersion: [[String: String]],
        keepsUploads: Bool
    ) {
        (self.target, self.requires, self.needed, self.checks) = (target, requires, needed, checks)
        (self.steps, self.variablesPerVersion, self.keepsUploads) = (steps, variablesPerVersion, keepsUploads)
    }
}

extension SSHNodeShell {
    /// The maximum size in bytes of the output of one check.
    private static let maxCheckOutputBytes = 1 << 20

    /// Runs the preflight checks on a node, without changing it. A lost connection is a finding, not an error.
    ///
    /// - Throws: `CancellationError`.
    package func preflight(_ job: NodePreflightChecks) async throws -> PlaybookPreflightResult {
        var result = PlaybookPreflightResult()
        do {
            for location in PlaybookStep.ExecutionHost.allCases {
                try await checkRequirements(of: job, at: location, &result)
            }
            // Stop after a finding about the operating system or a missing program. All further checks would fail for
            // the same reason.
            guard result.findings.isEmpty else { return result }
            try await checkNeeded(job, &result)
            try await checkMachine(of: job, &result)
            guard !result.needsNoMaintenance else { return result }
            try await runChecks(of: job, &result)
            try await checkNextBoot(of: job, &result)
            try await checkLoginAfterReboot(of: job, &result)
            if job.readsBootTime { result.observation.boot = await lastBoot(of: job) }
        } catch {
            try Task.checkCancellation()
            let fix = "run `evenkeel doctor --ssh` to diagnose, then plan again"
            result.add(.init(.unknown, code: "ssh", redacted("the checks were aborted: \(error)"), fix: fix))
        }
        return result
    }

    /// A playbook that does not call `check_reboot` gets only warnings, because its steps might repair what is found.
    private func checkNextBoot(of job: NodePreflightChecks, _ result: inout PlaybookPreflightResult) async throws {
        guard job.steps.contains(where: \.reboot) else { return }
        let isAsked = job.checks.contains { $0.run?.contains("check_reboot") == true }
        let call = isAsked ? "check_next_boot" : "check_reboot; check_next_boot"
        let script = MachineScript(
            "the next boot",
            call,
            from: .preflight,
            variables: job.variablesPerVersion.first ?? [:]
        )
        var own = PlaybookPreflightResult()
        own.observation = result.observation
        try await run(script.step, on: job.target, script.variables, &own)
        result.observation = own.observation
        for finding in own.findings {
            result.add(isAsked ? finding : .init(.warning, code: finding.code, finding.text, fix: finding.fix))
        }
    }

    private func checkLoginAfterReboot(
        of job: NodePreflightChecks,
        _ result: inout PlaybookPreflightResult
    ) async throws {
        guard job.steps.contains(where: \.reboot) else { return }
        do { try await logInWithoutControlMaster(to: job.target) } catch let error as SSHError {
            let text =
                """
                Evenkeel would be unable to reconnect after the reboot, because only your existing ControlMaster \
                connection works and a new SSH login failed (\(error))
                """
            let fix =
                "provide an SSH key or a Kerberos ticket, or run Evenkeel in a terminal to be prompted for the password"
            result.add(.init(.problem, code: "login-after-reboot", redacted(text), fix: fix))
        }
    }

    private func checkMachine(of job: NodePreflightChecks, _ result: inout PlaybookPreflightResult) async throws {
        let steps = job.steps.filter { $0.location == .node }
        guard job.reportsComparisonGaps, !steps.isEmpty else { return }
        let script = MachineScript(
            "what can be compared",
            (result.needsNoMaintenance ? "" : "report_missing_comparisons; ") + "report_self_updaters",
            from: .connections,
            become: steps.contains(where: \.become),
            needsSystemd: false,
            variables: [:]
        )
        try await run(script.step, on: job.target, script.variables, &result)
    }

    /// Nil if the machine does not tell. That only makes the estimate less exact, so it is no finding.
    private func lastBoot(of job: NodePreflightChecks) async -> MachineObservation.Boot? {
        guard options.mainLocation == .node else { return nil }
        let step = PlaybookStep(
            name: "boot time",
            run: MachineObservation.Boot.script,
            timeout: .seconds(10),
            become: job.steps.contains(where: \.become)
        )
        return await tryOrLog { MachineObservation.Boot(output: try await output(of: step, on: job.target)) }
    }

    private func checkRequirements(
        of job: NodePreflightChecks,
        at location: PlaybookStep.ExecutionHost,
        _ result: inout PlaybookPreflightResult
    ) async throws {
        let isMain = location == options.mainLocation
        let steps = (job.checks + job.steps).filter { $0.location == location }
        let scripts = steps.flatMap { $0.scripts.map(\.text) } + (isMain ? job.needed : [])
        let interpreters = Set(scripts.map { ScriptInterpreter(of: $0).program }).subtracting(["sh"]).sorted()
        let programs = (isMain ? job.requires.programs : []) + interpreters.map { [$0] }
        let checksSystem = isMain && location == .node && !job.requires.systems.isEmpty
        if programs.isEmpty, !checksSystem { return }
        let tests = programs.enumerated().map { index, names in
            names.map { "command -v \(ShellQuoting.singleQuoted($0)) >/dev/null || " }.joined()
                + "echo 'missing \(index)'"
        }
        let system = #"if [ -r /etc/os-release ]; then . /etc/os-release; fi; echo "system ${PRETTY_NAME-}""#
        let step = PlaybookStep(
            name: "requires",
            run: (tests + [system]).joined(separator: "\n"),
            become: steps.contains(where: \.become),
            location: location
        )
        let lines = try await output(of: step, on: job.target).split(whereSeparator: \.isNewline)
        let name = lines.last { $0.hasPrefix("system ") }.map { String($0.dropFirst("system ".count)) } ?? ""
        if checksSystem, !job.requires.allows(system: name) {
            let wanted = job.requires.systems.map(\.rawValue).joined(separator: " or ")
            let text = "the playbook supports only \(wanted), but the machine runs \(name)"
            return result.add(
                .init(
                    .problem,
                    code: "systems",
                    text,
                    fix: "use a playbook that supports the machine's operating system"
                )
            )
        }
        let owner = location == .node ? "the machine" : "this host"
        for (index, names) in programs.enumerated() where lines.contains("missing \(index)") {
            let text = "the playbook requires \(names.joined(separator: " or ")), which is not installed on \(owner)"
            result.add(
                .init(
                    .problem,
                    code: "programs/\(names[0])",
                    text,
                    fix: "install the missing program, or use another playbook"
                )
            )
        }
    }

    private func checkNeeded(_ job: NodePreflightChecks, _ result: inout PlaybookPreflightResult) async throws {
        if job.needed.isEmpty { return }
        let variables = (job.variablesPerVersion.first ?? [:]).merging(PlaybookShellLibrary.preflightVariables) { $1 }
        let answer = try await PlaybookStepResult.needed(by: job.needed) {
            try await runNeededScript($0, on: job.target, variables: variables, takesLock: false)
        }
        // No check runs on a node that needs nothing, so only this script can report its empty list of updates.
        if answer.outcome == .alreadyDone { _ = result.parse(answer.output, version: "") }
        result.observation.needsMaintenance = answer.outcome != .alreadyDone
        if answer.outcome == .failed { result.add(.neededFailed(answer.cause.description)) }
    }

    private func runChecks(of job: NodePreflightChecks, _ result: inout PlaybookPreflightResult) async throws {
        // Without preflight scripts, nothing needs the files yet. A run follows, so it will upload them and detect
        // missing ones.
        if job.checks.isEmpty, job.keepsUploads { return }
        let links: PreflightUploadStagingDirectory?
        do { links = try await makeUploadPreview(for: job) } catch let problem as UploadError {
            let text = redacted("cannot upload a playbook file: \(problem)")
            return result.add(
                .init(
                    .problem,
                    code: "upload",
                    text,
                    fix: "correct the playbook's upload, the file or the input that it uses, then plan again"
                )
            )
        }
        for round in job.variablesPerVersion {
            var variables = round.merging(PlaybookShellLibrary.preflightVariables) { $1 }
            variables["EVENKEEL_UPLOADS"] = links?.folder ?? ""
            for check in job.checks {
                variables["EVENKEEL_SHARED"] = check.location == .operator ? job.sharedFolder : nil
                try await run(check, on: job.target, variables, &result)
            }
        }
        if let links { try await remove(links, of: job) }
    }

    private func run(
        _ check: PlaybookStep,
        on node: NodeSSHTarget,
        _ variables: [String: String],
        _ result: inout PlaybookPreflightResult
    ) async throws {
        let (end, tail) = try await executeWithoutLock(check, on: node, variables)
        let version = variables[ScriptEnvironmentVariables.targetVersionName] ?? ""
        let (hasObstacle, lastLine) = result.parse(tail.text, version: version)
        let title = "the check \u{201C}\(check.name)\u{201D}"
        let code = PlaybookPreflightResult.code(ofCheck: check.name)
        if tail.isTruncated {
            result.add(
                .init(
                    .unknown,
                    code: code,
                    "\(title) produced too much output",
                    fix: "keep the check's output under 1 MiB"
                )
            )
        }
        guard let failure = end.failure(limit: check.timeout) else { return }
        let text = "\(title) failed: \(lastLine.map { "\($0) (\(failure))" } ?? failure)"
        if case .unknown = end {
            return result.add(
                .init(.unknown, code: code, text, fix: "run `evenkeel doctor --ssh` to diagnose, then plan again")
            )
        }
        guard case .exited(_, let elapsed) = end, elapsed < check.timeout else {
            return result.add(.init(.unknown, code: code, text, fix: "find out why the check hangs, then plan again"))
        }
        if !hasObstacle { result.add(.init(.problem, code: code, text, fix: PlaybookPreflightResult.defaultFix)) }
    }

    /// Runs one of Evenkeel's own scripts on the node, and returns its output. Throws if the script fails.
    func output(
        of step: PlaybookStep,
        on node: NodeSSHTarget,
        _ variables: [String: String] = [:]
    ) async throws -> String {
        let (end, tail) = try await executeWithoutLock(step, on: node, variables)
        guard let failure = end.failure(limit: step.timeout) else { return tail.text }
        throw UserError("\(step.name): \(failure): \(tail.text.split(whereSeparator: \.isNewline).last ?? "no output")")
    }

    func executeWithoutLock(
        _ step: PlaybookStep,
        on node: NodeSSHTarget,
        _ variables: [String: String]
    ) async throws -> (RemoteScriptResult, ScriptOutputTail) {
        var work = PlaybookStepExecution(step: step, node: node, variables: variables, rebootTimeout: .zero)
        work.takesLock = false
        let tail = ScriptOutputTail(secrets: options.allSecrets, limit: Self.maxCheckOutputBytes)
        let end = try await executeRepeatable(step.run ?? "", work, tail)
        if case .connectionLost(let error) = end { throw error }
        return (end, tail)
    }
}

extension PlaybookPreflightResult.Finding {
    /// The finding for a failure of the playbook's `needed` script.
    package static func neededFailed(_ reason: String) -> Self {
        let text = "the playbook's `needed` script could not determine whether the node needs maintenance: \(reason)"
        return Self(.unknown, code: "needed", text, fix: PlaybookPreflightResult.defaultFix)
    }
}
