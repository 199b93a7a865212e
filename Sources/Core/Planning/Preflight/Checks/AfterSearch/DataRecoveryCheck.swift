import ClusterModel
import PlanModel

/// Reports data that is unhealthy already, and databases whose members leave by their Ready condition alone.
struct DataRecoveryCheck: PreflightCheck {
    let context: PreflightContext
    let nodes: [Int]

    func run() -> PreflightCheckResult {
        var result = PreflightCheckResult()
        let planned = Set(nodes.map(nodeName))
        result.findings = badHealthWarnings(on: planned)
        if cluster.hasGateBeforeWaves { return result }
        if let note = databasesWithoutOperator(on: planned) { result.add(note) }
        let unchecked = cluster.unguardedDataOwners.filter { !cluster.ownersWithReadableHealth.contains($0.key) }
        let owners = unchecked.filter { _, members in
            members.count { cluster.pods[$0].node.map(planned.contains) == true } > 1
        }
        guard let (first, members) = owners.min(by: { $0.key < $1.key }) else { return result }
        let names = owners.keys.sorted().map(\.description).joined(separator: ", ")
        let gate = first.suggestedGate
        result.add(
            Finding(
                rule: .readyNotRecovered,
                severity: .warning,
                workload: cluster.pods[members[0]].workload,
                message: """
                    Evenkeel cannot read the health of \(names), so the run continues as soon as each pod is Ready, \
                    even if its data is still syncing
                    """,
                fix: "grant read access with docs/rbac-owner-health.yaml, or copy this health check into the config: "
                    + "\(gate)"
            )
        )
        return result
    }

    private func badHealthWarnings(on planned: Set<String>) -> [Finding] {
        if cluster.badHealth.isEmpty { return [] }
        let nodesByOwner = cluster.nodesByDataOwner
        return cluster.badHealth.sorted { $0.key < $1.key }.compactMap { owner, cells in
            guard let cell = cells.first, let node = nodesByOwner[owner]?.intersection(planned).min() else {
                return nil
            }
            let others: LocalizableMessage = cells.count == 1 ? "" : " and \(cells.count - 1, "other")"
            return Finding(
                rule: .unhealthyData,
                severity: .warning,
                node: node,
                message:
                    "the data of \(cell.object)\(others) is not healthy (status \(cell.value)), and \(node) may hold the last good copy",
                fix: "wait for the data to recover first, unless this maintenance is meant to repair it"
            )
        }
    }

    private func databasesWithoutOperator(on planned: Set<String>) -> Finding? {
        var members: [WorkloadID: Int] = [:]
        for row in cluster.templateRanges where !cluster.pods[row.lowerBound].claims.isEmpty {
            let pod = cluster.pods[row.lowerBound]
            guard let id = pod.workload, id.kind == "StatefulSet", cluster.dataOwner(of: pod) == nil else { continue }
            members[id, default: 0] += cluster.pods[row].count { planned.contains($0.node ?? "") }
        }
        let all = members.filter { $0.value > 1 }.keys.sorted()
        guard let first = all.first else { return nil }
        let others: LocalizableMessage = all.count == 1 ? "" : " and \(all.count - 1, "other")"
        return Finding(
            rule: .readyNotRecovered,
            severity: .note,
            workload: first,
            message: """
                no operator reports the recovery status of \(first)\(others), so each pod counts as recovered once it \
                is Ready
                """,
            fix: """
                if the pods become Ready before their data is in sync, add a gate to the config that waits for the \
                sync
                """
        )
    }
}
