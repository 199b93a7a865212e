import ClusterModel
import Config
import NodeAPI
import Rollout

/// Installs kernels ahead of their turn, and follows the proof of kexec.
actor KernelWorker: RunPart {
    unowned let executor: RunExecutor
    private let guards: StepGuard
    private let preparer: NodePreparer
    /// The steps that are being written to the journal. Another node must not take the same part in the meantime.
    private var unrecordedSteps: [String: KexecProof.Step] = [:]

    init(_ executor: RunExecutor, guards: StepGuard, preparer: NodePreparer) {
        self.executor = executor
        self.guards = guards
        self.preparer = preparer
    }

    func installAhead(on node: String) async throws -> [RunEvent] {
        guard let job = setup.jobs[node], let first = job.steps.first, let machines = checks.machines else {
            return KernelVerdict.events(after: .unknownWork, ofAheadOn: node)
        }
        let step = PlaybookStep(name: "pre-install the kernel", run: job.installAhead, timeout: first.timeout)
        return try await guards.supervise(node) { [guards, preparer] in
            try await guards.makeStepGuard(for: "ahead", step: 0, on: node, isInService: true).waitForPermission()
            _ = try await guards.requireMachine(of: job)
            guard try await machines.beginInstallAhead(of: job) else {
                return KernelVerdict.events(afterAheadOn: node, nil, problem: nil)
            }
            let report = try await preparer.perform(step, of: job, job.variables, as: "ahead")
            let problem = report.outcome == .failed ? nil : try await machines.problemOfKernelAhead(of: job)
            return KernelVerdict.events(afterAheadOn: node, report, problem: problem)
        } ifInterrupted: {
            KernelVerdict.events(after: $0, ofAheadOn: node)
        }
    }

    /// Lets the reboots of a node's step use kexec.
    nonisolated func allowKexec(on node: String, in check: inout PlaybookStepPermissionCallbacks.BootCheck?) {
        check?.usesKexec = { try await self.usesKexec(node) }
        check?.giveUpKexec = { try await self.record(.gaveUp(reason: LocalizableMessage($0)), of: node) }
    }

    func changeDefaultKernel(on node: String) async throws -> [RunEvent] {
        do {
            if let job = setup.jobs[node] {
                try await checks.machines?.finishKernelTrial(of: job, keepsOldDefault: false)
            }
            return KernelVerdict.events(afterChangeOfDefaultOn: node, error: nil)
        } catch {
            try Task.checkCancellation()
            return KernelVerdict.events(afterChangeOfDefaultOn: node, error: error)
        }
    }

    private func usesKexec(_ node: String) async throws -> Bool {
        var proof = run.recorded.kexec
        for (other, step) in unrecordedSteps { proof.record(step, of: other) }
        let next = proof.nextBoot(of: node, in: run)
        if let step = next.step { try await record(step, of: node) }
        return next.usesKexec
    }

    private func record(_ step: KexecProof.Step, of node: String) async throws {
        unrecordedSteps[node] = step
        defer { unrecordedSteps[node] = nil }
        try await record(.kexecAdvanced(node: node, step: step))
    }
}
