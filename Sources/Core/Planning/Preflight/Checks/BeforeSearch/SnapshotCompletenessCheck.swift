import ClusterModel
import PlanModel

/// Reports what the snapshot lacks, and which of its objects are inconsistent.
struct SnapshotCompletenessCheck: PreflightCheck {
    let context: PreflightContext

    func run() -> PreflightCheckResult {
        var result = PreflightCheckResult()
        for kind in Cluster.ObjectKind.allCases where cluster.missingKinds.contains(kind) && isNeeded(kind) {
            result.add(finding(forMissing: kind))
        }
        result.findings += cluster.missedChecks(removesNodes: !context.request.letsPodsWait).map { Finding($0) }
        result.findings += findingsForSnapshotWarnings()
        return result
    }

    private func finding(forMissing kind: Cluster.ObjectKind) -> Finding {
        let (effect, resources): (LocalizableMessage, String) =
            switch kind {
            case .volumes: ("volumes are assumed to be reachable from every node", "pv,pvc,storageclass")
            case .volumeLimits: ("nodes are assumed to have no volume attach limit", "csinodes")
            case .namespaces: ("namespace label selectors are assumed to match nothing", "namespaces")
            case .budgets: ("the plan sees no PDBs and applies Evenkeel's default budget to every workload", "pdb")
            case .workloads:
                ("each workload's current pod count is assumed to be its desired count", "deploy,rs,sts,ds,jobs")
            case .nodes: ("nothing can be planned", "nodes")
            case .pods: ("pods in other namespaces are not counted", "pods")
            }
        let gap: LocalizableMessage =
            kind == .pods ? "contains only pods from \(namespacesText)" : "contains no \(kind.rawValue)"
        return Finding(
            rule: .missingKind,
            severity: .warning,
            subject: kind.rawValue,
            message: "the snapshot \(gap), so \(effect)",
            fix: "add the output of `kubectl get \(resources) -A -o json` to the snapshot"
        )
    }

    /// The namespaces of a partial snapshot, as text for a message.
    private var namespacesText: String {
        let names = Set(cluster.pods.map(\.id.namespace)).sorted()
        return names.count > 3 ? "\(names.count) namespaces" : names.map { "`\($0)`" }.joined(separator: " and ")
    }

    /// Creates one finding for each kind of snapshot warning, such as duplicate objects.
    private func findingsForSnapshotWarnings() -> [Finding] {
        var groups: [(fix: LocalizableMessage, severity: Finding.Severity, text: LocalizableMessage, count: Int)] = []
        for source in cluster.notes {
            guard let (fix, severity) = source.advice else { continue }
            if let index = groups.firstIndex(where: { $0.fix == fix }) {
                groups[index].count += 1
            } else {
                groups.append((fix, severity, source.message, 1))
            }
        }
        return groups.map { group in
            let more: LocalizableMessage = group.count == 1 ? "" : " (and \(group.count - 1) more like this)"
            return Finding(
                rule: .inconsistentObject,
                severity: group.severity,
                message: group.text + more,
                fix: group.fix
            )
        }
    }

    private func isNeeded(_ kind: Cluster.ObjectKind) -> Bool {
        switch kind {
        case .volumes: cluster.hasPod { !$0.claims.isEmpty }
        case .volumeLimits: cluster.hasPod(whereTemplate: \.mountsVolumes)
        case .namespaces:
            cluster.hasPod { pod in
                (pod.podAffinity + pod.podAntiAffinity).contains { $0.namespaceSelector != nil }
            }
        case .nodes, .pods, .workloads, .budgets: true
        }
    }
}

extension Finding {
    init(_ missed: UpgradeCheckSkippedWarning) {
        self.init(rule: .notChecked, severity: .warning, message: missed.message, fix: missed.fix)
    }
}

extension SnapshotWarning {
    /// The advice and the severity for this snapshot warning. Nil for a warning about missing permissions, because
    /// another finding already reports that problem.
    fileprivate var advice: (fix: LocalizableMessage, severity: Finding.Severity)? {
        switch self {
        case .unknownNode: ("capture nodes and pods at the same time", .warning)
        case .ownerCycle: ("correct the ownerReferences", .note)
        case .duplicate: ("retake the snapshot with a single kubectl command", .warning)
        case .foreignFile: ("no action is needed unless the file should be part of the snapshot", .note)
        case .notPermitted: nil
        case .notServed: ("no action is needed unless the API server should serve these resources", .note)
        case .remark(_, let fix, let isWarning): (fix, isWarning ? .warning : .note)
        }
    }
}
