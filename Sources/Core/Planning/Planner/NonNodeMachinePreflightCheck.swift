import ClusterModel
import PlanModel

/// Checks whether the requested machines outside the cluster, such as external etcd hosts, can be maintained. Runs
/// after the waves are planned.
struct NonNodeMachinePreflightCheck {
    private let cluster: Cluster
    private let request: PlanRequest
    private let waivers: ActiveWaivers
    private let plane: ControlPlane
    private let external: ExternalControlPlane
    private let machineFindings: [Finding]

    /// - Parameter machineFindings: The findings of the playbook's checks, on nodes and on machines.
    init(cluster: Cluster, request: PlanRequest, waivers: ActiveWaivers, machineFindings: [Finding]) {
        (self.cluster, self.request, self.waivers, self.machineFindings) = (cluster, request, waivers, machineFindings)
        plane = cluster.controlPlane
        external = ExternalControlPlane(of: cluster, plane, machines: request.allMachines)
    }

    /// Some machines have no Node object. This adds their findings to the plan, and removes the blocked machines.
    ///
    /// They are upgraded before all nodes, so one blocked machine blocks the whole upgrade.
    func apply(to plan: inout Plan) {
        let skew = skewProblem(of: plan)
        for machine in request.machines {
            var found = machineFindings.filter { $0.node == machine.name }
            found += [quorumObstacle(machine), machine.role == .controller ? skew?.finding(on: machine) : nil]
                .compactMap(\.self)
            plan.findings += found.map(applyingWaivers)
        }
        let names = request.machines.map(\.name)
        let blocked = names.filter { name in plan.obstacles.contains { $0.node == name } }
        plan.request.leaveOutMachines(named: Set(blocked))
        if let target = request.targetVersion, !blocked.isEmpty || plan.waves.isEmpty && !plan.obstacles.isEmpty {
            let waiting = plan.request.machines.map(\.name) + plan.nodes
            plan.findings =
                plan.findings.keepingSideEffects(onlyOn: []) + waiting.compactMap { wait($0, for: blocked, target) }
            plan.request.leaveOutMachines(named: Set(names))
            (plan.waves, plan.versionsWithoutWaves) = ([], [])
            plan.bounds = WaveAndEvictionLowerBounds(waves: 0, rounds: 0, evictions: 0)
        }
        plan.findings += plan.request.machines.compactMap(outageWarning)
    }

    private func applyingWaivers(to finding: Finding) -> Finding {
        let subjects = [finding.subject, finding.node].compactMap(\.self)
        guard finding.severity == .obstacle, finding.rule.isWaivable,
            let waiver = waivers.matchingWaiver(for: finding.rule, subjects)
        else { return finding }
        var waived = finding
        waived.severity = .warning
        waived.problem = "\(finding.problem); waived until \(waiver.until): \(waiver.reason)"
        return waived
    }

    private func wait(_ name: String, for blocked: [String], _ target: Version) -> Finding? {
        guard let first = blocked.first else { return nil }
        var finding = Finding(
            rule: .controlPlaneFirst,
            severity: .obstacle,
            node: name,
            message: """
                \(name) cannot be upgraded until external host \(first) is at \(target), and that host's upgrade is \
                blocked
                """,
            fix: "resolve the obstacles listed for \(first)"
        )
        finding.blockingControlPlaneNodes = blocked
        return finding
    }

    // MARK: Quorum

    private var memberCount: Int { plane.members.count + external.members }

    private func quorumObstacle(_ machine: NonNodeControlPlaneMachine) -> Finding? {
        guard external.isMember(machine), memberCount >= 3 else { return nil }
        let down = plane.members.filter { $0.value != .healthy || cluster.node($0.key)?.ready == false }.keys.sorted()
        let (available, majority) = (memberCount - 1 - down.count, memberCount / 2 + 1)
        guard available < majority, let first = down.first else { return nil }
        return Finding(
            rule: .controlPlaneQuorum,
            severity: .obstacle,
            node: machine.name,
            subject: machine.name,
            message:
                "taking \(machine.name) down would leave only \(available) of \(memberCount) etcd members available "
                + "(too few for quorum), because etcd is already down on \(down.joined(separator: ", "))",
            fix: "repair \(first) first"
        )
    }

    /// Warns if the control plane is too small to stay available without the machine.
    private func outageWarning(_ machine: NonNodeControlPlaneMachine) -> Finding? {
        let isOnlyServer = machine.role == .controller && plane.servers.count + external.servers == 1
        guard isOnlyServer || external.isMember(machine) && memberCount < 3 else { return nil }
        let (count, kind) = isOnlyServer ? (1, "controller") : (memberCount, "etcd member")
        return Finding(
            rule: .controlPlaneQuorum,
            severity: .warning,
            node: machine.name,
            message: "the cluster has only \(count, kind), so the API may be unavailable while \(machine.name) is down",
            fix: "run \(3, kind), or plan for an API outage"
        )
    }

    // MARK: Versions

    private struct MachineVersionSkewViolation {
        var message: LocalizableMessage
        var fix: LocalizableMessage

        func finding(on machine: NonNodeControlPlaneMachine) -> Finding {
            Finding(
                rule: .versionSkew,
                severity: .obstacle,
                node: machine.name,
                message: "\(machine.name) cannot be upgraded: \(message)",
                fix: fix
            )
        }
    }

    /// Checks the plan's target versions against the version skew policy, for the external API server machines. Returns
    /// the first problem.
    private func skewProblem(of plan: Plan) -> MachineVersionSkewViolation? {
        guard request.upgradesControllers, let current = cluster.currentVersion else { return nil }
        if let first = plan.versions.first, first < current, !current.satisfies(first) {
            return MachineVersionSkewViolation(
                message: "an API server already runs \(current), which is newer than the target version \(first)",
                fix: "choose \(current) or newer"
            )
        }
        let policy = cluster.skewPolicy
        for version in plan.versions where version.hasLaterMinor(than: current) {
            let oldest = version.minor - policy.allowedLag(ofServer: version.minor)
            for node in cluster.nodes where node.ready && !node.isVirtual {
                let earlier = plan.waves.filter { $0.nodes.contains(node.name) }.compactMap(\.version)
                guard let kubelet = earlier.last(where: version.hasLaterMinor) ?? node.kubeletVersion,
                    kubelet.minor < oldest
                else { continue }
                return MachineVersionSkewViolation(
                    message: """
                        the kubelet on \(node.name) is at \(kubelet), which is too old for an API server at \(version)
                        """,
                    fix: "include \(node.name) in the upgrade, or upgrade one minor version at a time"
                )
            }
        }
        return nil
    }
}
