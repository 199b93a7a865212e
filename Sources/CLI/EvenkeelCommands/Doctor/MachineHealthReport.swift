import ClusterModel
import Execution
import NodeAccess

/// The health data that is collected from the nodes' machines over SSH.
struct MachineHealthReport: Sendable {
    var facts: [String: NodeFacts]
    /// The status of each etcd member, by the name of its node.
    var etcd: [String: EtcdStatusReport]
    /// Configuration that was read from the nodes, such as the kubelet's.
    private(set) var preUpgradeConfigs = PreUpgradeNodeConfigs()
    /// One line for each check that could not run, with the reason.
    var failedChecks: [String]

    init(facts: [String: NodeFacts] = [:], etcd: [String: EtcdStatusReport] = [:], failedChecks: [String] = []) {
        self.facts = facts
        self.etcd = etcd
        self.failedChecks = failedChecks
    }

    /// Reads facts such as disk space and clock skew from every node. Also reads the etcd status from each node that
    /// may run an etcd member.
    static func read(_ runner: ParallelNodeRunner, of cluster: Cluster) async throws -> MachineHealthReport {
        let members = cluster.datastore == Cluster.etcd ? Set(cluster.controlPlane.members.keys) : []
        let etcdNodes = members.union(cluster.possibleEtcdMembers)
        var report = MachineHealthReport()
        let answers = await runner.runOnEach { shell, target in
            let facts = try await shell.facts(of: target, timeout: runner.timeout)
            let files = try await shell.componentFiles(of: target, timeout: runner.timeout)
            guard etcdNodes.contains(target.node) else { return (facts, files, EtcdQueryResult.none) }
            return (facts, files, try await EtcdGatewayClient.query(target, over: shell, timeout: runner.timeout))
        }
        try Task.checkCancellation()
        for (target, outcome) in answers {
            switch outcome {
            case .failure(let error):
                report.failedChecks.append("\(target.node) over SSH: \(error)")
                report.preUpgradeConfigs.add(error, of: target.node)
            case .success((let facts, let files, let etcd)):
                report.facts[target.node] = facts
                report.preUpgradeConfigs.add(files, of: target.node)
                switch etcd {
                case .none: break
                case .report(let etcd): report.etcd[target.node] = etcd
                case .failed(let reason), .down(let reason):
                    report.failedChecks.append("etcd on \(target.node): \(reason)")
                }
            }
        }
        if report.etcd.isEmpty, !members.isEmpty, report.failedChecks.isEmpty {
            report.failedChecks.append(
                "etcd: none listens on the control-plane nodes: look at an external one by its own means"
            )
        }
        return report
    }
}
