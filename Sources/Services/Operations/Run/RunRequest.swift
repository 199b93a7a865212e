package import BackendAPI
package import Config
package import Execution
package import NodeAccess
import PlanModel
package import Rollout
import Storage
import Support

/// What a command asks of a run. ``prepare(_:at:abortCommand:)`` turns it into a run that is ready to execute.
package struct RunRequest: Sendable {
    package let action: RunLaunchMode
    package let settings: Settings
    package let access: SSHAccessResolver
    package let rules: RunExecutionSettings
    package let context: OperationContext
    /// Nil if sudo needs no password.
    package var sudoPassword: String?
    /// The folder in which runs are recorded. Nil for the cluster's default folder.
    package var stateFolder: String?
    /// The path of the settings file, as the user gave it.
    package var settingsPath: String?
    package var inputs = UserProvidedPlaybookInputs()
    /// The user's evidence that the node to replace is powered off. Nil for an abort.
    package var powerOffProof: NodePowerOffVerifier?
    /// True if `evenkeel agent` started this command. The playbook was then not chosen by a local user.
    package var followsOrder = false
    /// Waits while the API server is unreachable. Set only when continuing a run from this computer's journal.
    package var apiServerWaiter: APIServerWaiter?
    package var isQuiet = false
    package var approval: RunApproval?

    package init(
        _ action: RunLaunchMode,
        _ settings: Settings,
        _ access: SSHAccessResolver,
        rules: RunExecutionSettings,
        in context: OperationContext
    ) {
        (self.action, self.settings, self.access, self.rules, self.context) = (action, settings, access, rules, context)
    }

    /// Loads and checks all that the run needs. Call this only while holding the journal's lock.
    package func prepare(
        _ choice: NewOrResumedRun,
        at environment: inout RunBackendAndJournal,
        abortCommand: String
    ) async throws -> PreparedRun {
        if choice.isNew {
            try NodeLimitValidator(settings, file: settingsPath, in: environment.cluster).check(newRunOf: choice.plan)
        }
        try await environment.followStartFirst(of: choice, over: settings)
        try announceOperatorSteps(of: choice)
        let abortCommand = choice.isNew || action.abortsRuns ? nil : abortCommand
        if let warning = choice.plan.playbook?.changeWarning(abortCommand: abortCommand) {
            context.note(warning)
            try confirmOldPlaybook(after: try await environment.journal.events(of: choice.record.id).map(\.event))
        }
        return try await PreparedRun(choice, at: environment, self)
    }

    /// A user who edits the playbook after a failure probably expects that the run uses the correction. So a user at a
    /// terminal is asked. A takeover has its own question about the playbook.
    func confirmOldPlaybook(after events: [RunEvent]) throws {
        guard let prompts = context.prompts, action.maintainsNodes, !action.takesOver else { return }
        let sinceResume = events.reversed().prefix { $0 != .resumed }
        guard sinceResume.contains(where: { if case .nodeFailed = $0 { true } else { false } }) else { return }
        if prompts.confirm(
            """
            A node failed and the playbook file has been edited, but this run still uses the copy stored in the plan. \
            Continue with the OLD playbook?
            """
        ) {
            return
        }
        throw CommandError("the run was not resumed; nothing was changed", code: .halted)
    }

    /// Tells the user which playbook steps run on this computer. If `evenkeel agent` started the run, throws unless the
    /// settings allow such steps.
    private func announceOperatorSteps(of run: NewOrResumedRun) throws {
        guard let steps = try LocallyExecutedPlaybookSteps(of: run.plan.playbook) else { return }
        if followsOrder { try steps.requirePermission(settings.allowOperatorSteps, from: "the run") }
        try checkFolderOfOperatorSteps(of: run)
        if isQuiet { return }
        context.note("the playbook runs code on this host, with access to your keys (steps: \(steps.text))")
    }

    /// In another folder, the relative paths of a step would lead to other files. A plan from another computer never
    /// had its folder here, and an abort must stay possible, so these get only a warning.
    private func checkFolderOfOperatorSteps(of run: NewOrResumedRun) throws {
        guard let (path, wasHere) = run.plan.playbook?.missingFolder else { return }
        let problem = "the playbook directory \(path) does not exist"
        if wasHere, run.record.startedBy == CurrentUser.name, !followsOrder, !action.takesOver, !action.abortsRuns {
            throw UserError(
                "\(problem), but the steps that run on this host need it: restore the directory, or run this command from the playbook's new directory"
            )
        }
        context.note("\(problem), so the steps that run on this host will use the current directory")
    }

    /// Only a user may end an earlier `evenkeel pause`. So a manual start clears the pause, and an unattended start
    /// throws. An undo continues nothing, so it keeps the pause.
    package func handlePauseRequest(at environment: RunBackendAndJournal) throws {
        if action.nodeToUndo != nil { return }
        guard rules.startSettings.maintenance != nil else {
            return try environment.maintenanceFiles.clearPauseRequest()
        }
        if let who = environment.maintenanceFiles.pauseRequest {
            throw UserError("maintenance was paused by \(who)")
        }
    }

}
