package import ClusterModel
import KubernetesReleases
package import PlanModel

/// Creates a complete plan for a request. An upgrade over several minor versions is planned one version at a time, on a
/// simulated cluster.
package struct Planner: Sendable {
    private let cluster: Cluster
    private let ownCordons: [Waiver]
    private var policy: MaintenancePolicy
    private let request: PlanRequest
    private let playbook: PlaybookStoredInPlan?
    private let createdAt: Instant
    private let estimates: WaveDurationEstimates
    /// The maximum number of search strategies to try. In an upgrade, the limit applies to each version separately.
    package var effort = SinglePassWavePlanner.defaultEffort
    /// How much information the plan contains besides its waves.
    package var detail = PlanExplanationDepth.everything
    /// The findings of the playbook's checks, each about one node. A node with a blocking finding is not drained.
    package var machineFindings: [Finding] = []
    /// True if one worker tests the playbook before the control plane gets it. An upgrade has its own order.
    package var startsWithWorker = false
    /// If set, the search keeps only candidate plans that pass this verification.
    var candidateVerification: PlanVerification?

    /// Creates a planner for one request on this cluster.
    ///
    /// - Parameters:
    ///   - createdAt: When the cluster was read.
    ///   - run: The ID of the run in progress, if any. Its cordons do not block the plan, because it removes them
    ///     itself.
    package init(
        cluster: Cluster,
        policy: MaintenancePolicy,
        request: PlanRequest,
        playbook: PlaybookStoredInPlan? = nil,
        createdAt: Instant,
        estimates: WaveDurationEstimates = WaveDurationEstimates(),
        run: String? = nil
    ) {
        ownCordons = policy.ownCordons(in: cluster)
        self.cluster = request.expectedCluster(from: cluster).markingCordonsAsExternal(
            except: run,
            accepting: ownCordons
        )
        self.policy = policy
        self.request = request
        self.playbook = playbook
        self.createdAt = createdAt
        self.estimates = estimates
    }

    /// Creates the plan. Never fails: a node that cannot be planned gets a blocking finding, and the other nodes are
    /// planned.
    package func plan() -> Plan {
        var plan = planWaves()
        if detail < .everything { return plan }
        addMachines(to: &plan)
        plan.findings += PlanRequestValidator(cluster: cluster, request: request, policy: policy, at: createdAt)
            .findings(excluding: plan.findings)
        plan.findings += missingPatchFindings(of: plan)
        plan.findings += uninspectedNodeFindings(of: plan)
        plan.findings = plan.findings.withAddOnUpgrades(for: request, in: cluster).inReadingOrder
        if plan.findings.contains(where: { $0.addOnUpgrades.contains(where: \.isAfterControlPlane) }) {
            plan.controlPlaneNodes = Set(plan.nodes.filter(cluster.controlPlane.contains))
        }
        plan.estimate = estimates.estimate(of: plan, in: cluster)
        return plan
    }

    /// Returns the waves of a quick search that ignores `maxOut`.
    package func planWithoutLimit() -> Plan {
        var planner = self
        (planner.policy.maxOut, planner.effort, planner.detail) = (.percent(100), 0, .waves)
        return planner.plan()
    }

    /// Adds the control-plane machines without a Node object to the plan. The search for waves ignores them, because
    /// they have no pods.
    private func addMachines(to plan: inout Plan) {
        if !request.machines.isEmpty {
            if let target = request.targetVersion {
                let path = request.upgradesControllers ? UpgradePath(of: request, in: cluster) : nil
                let versions = path?.versionSteps.map(\.version) ?? [target]
                plan.versionsWithoutWaves = Set(versions).subtracting(plan.versions).sorted()
            }
            let waivers = ActiveWaivers(policy: policy, moment: createdAt)
            NonNodeMachinePreflightCheck(
                cluster: cluster,
                request: request,
                waivers: waivers,
                machineFindings: machineFindings
            )
            .apply(to: &plan)
        }
        plan.findings += ExternalEtcdCheck(cluster: cluster, request: request).findings(of: plan)
    }

    /// Creates findings for the nodes whose kubelet arguments were not checked. Evenkeel can read those arguments only
    /// over SSH.
    private func uninspectedNodeFindings(of plan: Plan) -> [Finding] {
        guard let target = request.targetVersion else { return [] }
        let raised = Set(plan.nodes).subtracting(cluster.upgradeCheckData.inspectedNodes).filter { name in
            cluster.node(name)?.kubeletVersion.map(target.hasLaterMinor) ?? false
        }
        if raised.isEmpty { return [] }
        return [
            Finding(
                rule: .missingKind,
                severity: .note,
                message: "kubelet arguments and files were not checked on \(raised.count, "node")",
                fix: "plan against the live cluster with --ssh to check them too"
            )
        ]
    }

    /// Warns about version steps of the upgrade that have no patch number, such as `1.36`. A playbook needs an exact
    /// version.
    private func missingPatchFindings(of plan: Plan) -> [Finding] {
        guard playbook != nil, let target = request.targetVersion else { return [] }
        let minors = plan.versions.filter { $0.patch == nil }
        return minors.map { minor in
            let prefix = minor == target ? "the plan upgrades to" : "the upgrade to \(target) passes through"
            let option = minor == target ? "--to" : "--through"
            return Finding(
                rule: .unnamedPatch,
                severity: .warning,
                message: "\(prefix) \(minor), but no patch version was specified for that minor version",
                fix:
                    "specify it with \(option) \(minor.major).\(minor.minor).PATCH, unless the playbook picks one itself"
            )
        }
    }

    private func planWaves() -> Plan {
        guard let target = request.targetVersion, let path = UpgradePath(of: request, in: cluster) else {
            return planOnce()
        }
        return path.versionSteps.count > 1 ? planVersionSteps(path.versionSteps, to: target) : planOnce()
    }

    private func planOnce() -> Plan {
        var plan = planner(for: request, policy, in: cluster).plan()
        for index in plan.waves.indices { plan.waves[index].version = request.targetVersion }
        return plan
    }

    private func planner(
        for request: PlanRequest,
        _ policy: MaintenancePolicy,
        in cluster: Cluster
    ) -> SinglePassWavePlanner {
        var planner = SinglePassWavePlanner(
            cluster: cluster,
            policy: policy,
            request: request,
            playbook: playbook,
            createdAt: createdAt,
            estimates: estimates
        )
        (planner.effort, planner.detail, planner.ownCordons) = (effort, detail, ownCordons)
        planner.draftVerification = candidateVerification
        planner.startsWithWorker = startsWithWorker && request.purpose == .maintenance
        planner.machineFindings = machineFindings
        return planner
    }

    /// Plans all version steps of an upgrade. A node that cannot reach `target` is not upgraded at all.
    private func planVersionSteps(_ versionSteps: [UpgradePath.VersionStep], to target: Version) -> Plan {
        var progress = planEachVersionStep(versionSteps, request)
        let findings = progress.findings
        var rest = request
        while true {
            let behind = progress.nodesLeftBehind(at: target)
            if behind.isEmpty { break }
            rest.skippedNodes += behind
            progress = planEachVersionStep(UpgradePath(of: rest, in: cluster)?.versionSteps ?? [], rest)
        }
        return Plan(
            request: request,
            policy: policy,
            playbook: playbook,
            createdAt: createdAt,
            anonymizedAt: cluster.anonymizedAt,
            waves: progress.waves,
            findings: findings.keepingSideEffects(onlyOn: Set(progress.waves.flatMap(\.nodes))),
            bounds: progress.bounds
        )
    }

    private func planEachVersionStep(
        _ versionSteps: [UpgradePath.VersionStep],
        _ request: PlanRequest
    ) -> UpgradePlanBuilder {
        var progress = UpgradePlanBuilder(cluster, policy)
        for (index, versionStep) in versionSteps.enumerated() {
            let isLast = index == versionSteps.count - 1
            if versionStep.nodes.isEmpty, !isLast { continue }
            var stage =
                isLast ? request : PlanRequest(purpose: .upgrade(to: versionStep.version), nodeNames: versionStep.nodes)
            (stage.machines, stage.otherMachines) = (request.machines, request.otherMachines)
            var part = planner(for: stage, progress.policy, in: progress.state.cluster).plan()
            for wave in part.waves.indices { part.waves[wave].version = versionStep.version }
            progress.merge(part, of: versionStep)
        }
        return progress
    }
}

/// The version steps that are already planned, and the simulated cluster after them.
private struct UpgradePlanBuilder {
    var state: PredictedClusterState
    /// The policy for the next version step. Canary nodes of earlier steps are subtracted from its canary count.
    var policy: MaintenancePolicy
    var waves: [Wave] = []
    private var found: [Finding] = []
    /// The warnings about unused waivers. A waiver is the user's acceptance of a finding. A warning is dropped as soon
    /// as any version step of the upgrade uses its waiver.
    private var unusedWaivers: Set<Finding>?
    var bounds = WaveAndEvictionLowerBounds(waves: 0, rounds: 0, evictions: 0)
    /// The upgrade stops at this version, because a control-plane node cannot reach it. Later versions are still
    /// checked, but get no waves.
    private var firstBlockedStep: BlockedVersionStep?

    private struct BlockedVersionStep {
        var version: Version
        /// The control-plane nodes that could not be upgraded.
        var nodes: [String]
    }

    init(_ cluster: Cluster, _ policy: MaintenancePolicy) {
        state = PredictedClusterState(cluster, request: PlanRequest(purpose: .maintenance))
        self.policy = policy
    }

    mutating func merge(_ part: Plan, of versionStep: UpgradePath.VersionStep) {
        merge(part.findings)
        if let firstBlockedStep {
            holdBack(versionStep, for: firstBlockedStep)
        } else {
            // The search has computed minimums, such as the fewest possible evictions. They are valid only if no
            // earlier wave has moved a pod.
            let bound = MinimumWavesPerMinorVersion(part, in: state.cluster, isFirst: waves.allSatisfy(\.moves.isEmpty))
            for var wave in part.waves {
                wave.number = waves.count + 1
                waves.append(wave)
                state.apply(wave)
            }
            add(bound.bounds)
            countCanaries(in: part)
            let planned = Set(part.nodes)
            let left = versionStep.controlPlane.filter { !planned.contains($0) }
            firstBlockedStep = left.isEmpty ? nil : BlockedVersionStep(version: versionStep.version, nodes: left)
        }
        guard firstBlockedStep != nil else { return }
        // Pretend that the blocked upgrade succeeded, so that later versions report only their own problems.
        for name in versionStep.nodes { state.upgrade(name, to: versionStep.version) }
    }

    private mutating func countCanaries(in part: Plan) {
        guard let canary = policy.canary else { return }
        let watched = part.waves.filter(\.isCanary).flatMap(\.nodes).count
        let missing = CanaryPolicy.remainingNodes(
            of: canary.nodes,
            completed: watched,
            maxOut: policy.nodesOut(of: state.cluster.nodes.count)
        )
        policy.canary = missing.map { CanaryPolicy(nodes: $0, soak: canary.soak) }
    }

    var findings: [Finding] { found + (unusedWaivers ?? []) }

    /// The nodes that the plan upgrades only to an intermediate version, and not to `target`.
    func nodesLeftBehind(at target: Version) -> [String] {
        var last: [String: Version] = [:]
        for wave in waves {
            for node in wave.nodes { last[node] = wave.version }
        }
        return last.filter { $0.value != target }.keys.sorted()
    }

    private mutating func merge(_ more: [Finding]) {
        let idle = Set(more.filter { $0.rule == .expiredWaiver })
        unusedWaivers = unusedWaivers.map { $0.intersection(idle) } ?? idle
        add(more.filter { $0.rule != .expiredWaiver })
    }

    /// Adds findings without duplicates. The version steps of an upgrade often report the same problem.
    private mutating func add(_ more: [Finding]) {
        for finding in more where !found.contains(where: { $0.isDuplicate(of: finding) }) { found.append(finding) }
    }

    private mutating func add(_ more: WaveAndEvictionLowerBounds) {
        bounds.waves += more.waves
        bounds.rounds += more.rounds
        bounds.evictions += more.evictions
    }

    private mutating func holdBack(_ versionStep: UpgradePath.VersionStep, for halt: BlockedVersionStep) {
        guard let first = halt.nodes.first else { return }
        add(
            versionStep.nodes.filter { $0 != first }.map { name in
                var finding = Finding(
                    rule: .controlPlaneFirst,
                    severity: .obstacle,
                    node: name,
                    message: "\(name) cannot be upgraded to \(versionStep.version), because control-plane node "
                        + "\(first) cannot be upgraded to \(halt.version) yet",
                    fix: "resolve the obstacles on \(first) first"
                )
                finding.blockingControlPlaneNodes = halt.nodes
                return finding
            }
        )
    }
}

/// Lower bounds for the waves and evictions of one version step, such as 1.30 to 1.31. The bounds are valid wherever
/// earlier steps have moved the pods.
private struct MinimumWavesPerMinorVersion {
    let bounds: WaveAndEvictionLowerBounds

    init(_ part: Plan, in cluster: Cluster, isFirst: Bool) {
        if isFirst {
            bounds = part.bounds
            return
        }
        let leaving = Set(part.nodes)
        let isSpareless = cluster.nodes.allSatisfy { leaving.contains($0.name) || !$0.ready || $0.unschedulable }
        let movable = cluster.pods.count { pod in
            !pod.isFinished && !pod.terminating && pod.drainBehavior.needsAnotherNode
                && pod.node.map(leaving.contains) == true
        }
        let waves = part.bounds.waves
        bounds = WaveAndEvictionLowerBounds(waves: waves, rounds: waves, evictions: isSpareless ? movable : 0)
    }
}
