import BackendAPI
import ClusterModel
import Config
import Execution
import NodeAPI
import PlanModel
import Planning
import Reporting
import Support

/// Creates the plan for a request, and verifies that the plan is safe.
struct VerifiedPlanBuilder: Sendable {
    private let cluster: Cluster
    private let settings: Settings
    private let playbook: ChosenPlaybook?
    private let measured: PastRunDurations
    /// Runs the preflight checks on the nodes over SSH. Nil if the plan is made without SSH.
    var preflight: SSHPreflightChecks?
    /// Findings from checks that have already run on the nodes over SSH.
    var machineFindings: [Finding] = []
    var balancer = LoadBalancerCheck()
    var failedUpdates = FailedUpdates()
    /// What the live cluster keeps a run from comparing.
    var comparisonGap: ComparisonGap?

    /// Creates the plan builder for one cluster.
    ///
    /// - Parameter measured: the durations measured in earlier runs, used for the plan's time estimates.
    init(
        on cluster: Cluster,
        _ settings: Settings,
        _ playbook: ChosenPlaybook?,
        _ measured: PastRunDurations
    ) {
        (self.cluster, self.settings, self.playbook, self.measured) = (cluster, settings, playbook, measured)
    }

    /// Returns the plan together with its notes for the user.
    ///
    /// - Parameter runOptions: the command-line options that `evenkeel run` needs to reach the same cluster.
    /// - Throws: ``UserError`` if the plan fails verification, or the playbook does not fit the plan.
    func document(
        of request: PlanRequest,
        _ policy: MaintenancePolicy,
        at now: Instant,
        runOptions: [String],
        in context: OperationContext
    ) async throws -> PlanFileContent {
        var estimates = measured.estimates()
        estimates.drainTimeout = settings.timeouts.drain / .seconds(1)
        estimates.overlapsWaves = settings.policy.pace == .eager
        var estimator = RunLengthEstimator(playbook?.work, in: cluster)
        estimator.measuredMaintenance = measured.meanMaintenanceByNode
        estimator.overlapsWaves = estimates.overlapsWaves
        let isCompared = settings.policy.checkConnections && cluster.wording == PlatformSpecificTerminology()
        let usualWatch = isCompared ? playbook?.work.playbook.defaultFirstNodeWatch : nil
        estimator.firstNodeWatch = request.returnsNodes ? settings.policy.watchFirstNode ?? usualWatch ?? .zero : .zero
        var policy = balancer.limiting(policyAccepting(ownCordonsIn: request, policy, at: now), in: cluster)
        policy.controlPlaneBesideWorkers = controlPlaneBesideWorkers(of: request, policy)
        var planner = Planner(
            cluster: cluster,
            policy: policy,
            request: request,
            playbook: playbook?.embeddedPlaybook,
            createdAt: now,
            estimates: estimator.refined(estimates)
        )
        planner.startsWithWorker = playbook?.playbook.mayStartWithWorker == true
        let fit = PlaybookRequirementCheck(request, in: cluster)
        let unmet = try playbook.map { try fit.findings(of: $0.playbook) } ?? []
        if let warning = playbook.flatMap({ fit.purposeWarning(for: $0.playbook) }) {
            context.notify(.paragraph("evenkeel: warning: \(warning)"))
        }
        planner.machineFindings = machineFindings + unmet + balancer.obstacles
        var best = try await context.progress.during("searching for the best drain order") { [planner] in planner.plan()
        }
        try playbook?.checkVersions(of: best)
        // Skip the preflight checks if no node meets the playbook's requirements. The checks would only report the same
        // problem again.
        let fitsNoNode = best.waves.isEmpty && best.obstacles.contains { $0.rule == .playbookRequirement }
        let checked = fitsNoNode ? nil : try await preflight?.check(best, playbook, in: cluster, context)
        if let found = checked?.findings, !found.isEmpty {
            planner.machineFindings += found
            best = try await context.progress.during("searching for the best drain order") { [planner] in planner.plan()
            }
        }
        var plan = try await context.progress.during("verifying the plan") { [planner, best] in
            try planner.verified(best, on: cluster, in: context).recordingNodeUIDs(of: cluster)
        }
        plan.findings += balancer.warnings
        if request.returnsNodes {
            let coverage = ComparisonCoverage(settings: settings, playbook: playbook?.playbook, gap: comparisonGap)
            let planned = Set(plan.nodes)
            plan.findings += coverage.findings(on: cluster.nodes.filter { planned.contains($0.name) })
        }
        if let playbook = playbook?.playbook {
            try plan.addTasks(of: playbook, in: cluster)
            let durations = plan.tasks.map { estimates.duration(of: $0, in: playbook) }
            plan.estimate = plan.estimate.map { durations.reduce($0, +) }
        }
        estimator.observations = checked?.observations ?? [:]
        plan.passedChecks = checked?.passedChecks ?? [:]
        let machines = Set(plan.nodes + plan.request.machines.map(\.name))
        plan.updates = PlannedUpdates(
            byNode: estimator.observations.compactMapValues(\.packages).filter { machines.contains($0.key) }
        )
        if let warning = failedUpdates.warning(for: plan.updates) { plan.findings.append(warning) }
        if let playbook, plan.hasChoiceOfMethod(with: playbook.playbook, on: cluster.wording) {
            plan.methods = MethodPlanner(plan, in: cluster, estimator.observations).methods
            for node in plan.methods?.nodes(where: { $0.method == .drainAndReboot }) ?? [] {
                estimator.observations[node]?.willReboot = true
            }
        }
        let length = estimateLength(of: &plan, with: estimator)
        var notes = try PlanNotes(
            on: plan,
            settings,
            in: cluster,
            estimates,
            measured: estimator.refined(measured.estimates()),
            runOptions: runOptions
        )
        notes.estimateBasis = length?.basis(
            measuredNodes: plan.nodes.count { estimator.measuredMaintenance[$0] != nil }
        )
        notes.estimateDetails = length?.details ?? measured.assumptions.description
        notes.machinesChecked = checked != nil
        notes.firstNodes = FirstNodes(of: plan, in: cluster, estimator)
        notes.limitCost = LimitCost(of: plan, in: cluster, planner, estimator)
        notes.kexec = KexecForecast(
            of: plan,
            in: cluster,
            estimator,
            hasResetCommand: settings.nodeCommands.reset != nil
        )
        let unchecked = UncheckedTopic.allCases.filter {
            $0.applies(to: plan, in: cluster, checksMachines: checked != nil)
        }
        notes.notChecked = unchecked.isEmpty ? nil : unchecked.map(\.rawValue)
        notes.requiredFiles = checked.flatMap { $0.requiredFiles.isEmpty ? nil : $0.requiredFiles }
        if playbook == nil { notes.suggestedPlaybook = try fit.suggestion() }
        return PlanFileContent(plan: plan, notes: notes)
    }

    private func controlPlaneBesideWorkers(of request: PlanRequest, _ policy: MaintenancePolicy) -> Set<String> {
        guard request.purpose == .maintenance, playbook?.playbook.mayStartWithWorker == true,
            cluster.wording == PlatformSpecificTerminology(), policy.nodesOut(of: cluster.nodes.count) > 1
        else { return [] }
        let selected = Set(cluster.nodes.filter(request.includes).map(\.name))
        return selected.allSatisfy(cluster.controlPlane.contains)
            ? [] : cluster.spareControlPlaneNodes.intersection(selected)
    }

    /// Replaces the planner's estimate, which is made of measured times or of wide default ranges.
    ///
    /// - Returns: nil if the planner's estimate stays: enough nodes were measured, or the work on a node is unknown.
    private func estimateLength(of plan: inout Plan, with estimator: RunLengthEstimator) -> RunLengthEstimate? {
        guard plan.hasWork, playbook != nil || !plan.request.returnsNodes else { return nil }
        let length = estimator.estimate(of: plan)
        plan.expectedProgress = length.progress
        if measured.isComplete { return nil }
        plan.estimate = length.range
        return length
    }

    /// A plan normally leaves out cordoned nodes. The returned policy allows the nodes that the current user has
    /// cordoned. They stay cordoned after the run.
    private func policyAccepting(
        ownCordonsIn request: PlanRequest,
        _ policy: MaintenancePolicy,
        at now: Instant
    ) -> MaintenancePolicy {
        var policy = policy
        let own = cluster.nodes.filter {
            $0.unschedulable && $0.cordonOwner == CurrentUser.name && request.includes($0)
        }
        policy.waivers += own.map {
            .ownCordon(of: $0.name, by: CurrentUser.name, expires: now + Self.ownCordonWaiverDuration)
        }
        return policy
    }

    private static let ownCordonWaiverDuration: Duration = .seconds(30 * 86_400)
}
