import ClusterModel
import NodeAPI
import NodeAccess
import Support

/// The health data that is collected from the nodes' machines over SSH.
struct MachineHealthReport: Sendable {
    var facts: [String: NodeFacts]
    /// The status of each etcd member, by the name of its node.
    var etcd: [String: EtcdStatusReport]
    /// The IDs of the members that gave no status over SSH, but accept connections from another member.
    var reachableMembers: Set<String> = []
    /// Configuration that was read from the nodes, such as the kubelet's.
    private(set) var preUpgradeConfigs = PreUpgradeNodeConfigs()
    /// One line for each check that could not run, with the reason.
    var failedChecks: [String]

    init(facts: [String: NodeFacts] = [:], etcd: [String: EtcdStatusReport] = [:], failedChecks: [String] = []) {
        self.facts = facts
        self.etcd = etcd
        self.failedChecks = failedChecks
    }

    /// Reads facts such as disk space and clock skew from every node. Possible etcd members also report their etcd
    /// status.
    ///
    /// - Parameter machines: the SSH targets that have no Node object.
    static func read(
        _ runner: ParallelNodeRunner,
        of cluster: Cluster,
        machines: [NonNodeControlPlaneMachine],
        parse: ComponentConfigParsing
    ) async throws -> MachineHealthReport {
        let members = cluster.datastore == Cluster.etcd ? Set(cluster.controlPlane.members.keys) : []
        let etcdNodes = members.union(cluster.possibleEtcdMembers).union(machines.map(\.name))
        var report = MachineHealthReport()
        let answers = await runner.runOnEach { shell, target in
            let facts = try await shell.facts(of: target, timeout: runner.timeout)
            let files = try await shell.componentFiles(of: target, timeout: runner.timeout)
            guard etcdNodes.contains(target.node) else { return (facts, files, EtcdQueryResult.none) }
            return (facts, files, try await EtcdGatewayClient.query(target, over: shell, timeout: runner.timeout))
        }
        try Task.checkCancellation()
        for (target, outcome) in answers {
            let role = machines.first { $0.name == target.node }?.role
            switch outcome {
            case .failure(let error):
                report.failedChecks.append("cannot check \(target.node) over SSH: \(error)")
                if role == nil { report.preUpgradeConfigs.add(error, of: target.node) }
            case .success((let facts, let files, let etcd)):
                report.facts[target.node] = facts
                if role == nil { report.preUpgradeConfigs.add(files, of: target.node, parse: parse) }
                switch etcd {
                case .none where role == .etcd:
                    report.failedChecks.append(
                        "cannot check etcd on \(target.node), because no etcd member is running there"
                    )
                case .none: break
                case .report(let etcd): report.etcd[target.node] = etcd
                case .failed(let reason), .down(let reason):
                    report.failedChecks.append("cannot check etcd on \(target.node): \(reason)")
                }
            }
        }
        if report.etcd.isEmpty, !members.isEmpty, report.failedChecks.isEmpty {
            report.failedChecks.append(
                """
                cannot check etcd, because it is not listening on any control-plane node; if etcd is external, list \
                its hosts under `machines` in the config
                """
            )
        }
        report.reachableMembers = try await reachableMembers(besides: report.etcd, runner)
        return report
    }

    private static func reachableMembers(
        besides reports: [String: EtcdStatusReport],
        _ runner: ParallelNodeRunner
    ) async throws -> Set<String> {
        let members = EtcdStatusReport.membersWithoutReport(among: Array(reports.values))
        guard !members.isEmpty, let node = reports.keys.min() else { return [] }
        let answers = await runner.only(node).runOnEach { shell, target in
            var reachable: Set<String> = []
            for member in members {
                let address = try await EtcdGatewayClient.answeringAddress(
                    of: member,
                    from: target,
                    over: shell,
                    timeout: runner.timeout
                )
                if address != nil { reachable.insert(member.id) }
            }
            return reachable
        }
        try Task.checkCancellation()
        return answers.first.flatMap { answer in tryOrLog { try answer.outcome.get() } } ?? []
    }
}
