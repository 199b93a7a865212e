import ClusterModel
import PlanModel

/// Selects the warnings and notes that a plan shows, and groups them. The widest outage comes first.
struct WarningSelection {
    let groups: [FindingsWithSameCause]
    /// The smaller outages that are shown as a part of a wider one, by the `outageScope` of both.
    let includedOutages: [String: [Finding]]

    /// - Parameter isVerbose: true to show every note, and every outage on its own.
    init(_ all: [Finding], isVerbose: Bool) {
        let down = Set(all.filter { $0.outage != nil }.compactMap(\.workload))
        let shown = all.filter { finding in
            // Another finding already reports a longer outage of this workload.
            if finding.rule == .singleReplica, let id = finding.workload, down.contains(id) { return false }
            return switch finding.severity {
            case .obstacle: false
            case .warning: true
            case .note: isVerbose || finding.rule.row.has(.shownAsNote) || finding.isWaitingForNode
            }
        }
        let wide = Set(shown.filter(\.isSharedServiceOutage).map(\.outageScope))
        func isIncluded(_ finding: Finding) -> Bool {
            !isVerbose && !wide.isEmpty && [.singleReplica, .singleWebhookPod].contains(finding.rule)
                && wide.contains(finding.outageScope)
        }
        includedOutages = Dictionary(grouping: shown.filter(isIncluded), by: \.outageScope)
        let warned = Set(
            shown.filter { $0.rule == .singleReplica && $0.severity == .warning }.compactMap(\.application)
        )
        let unsorted = FindingsWithSameCause.all(shown.filter { !isIncluded($0) }) { finding in
            var key = finding.warningGroupKey
            // A background component belongs to the outage of its application.
            if !isVerbose, finding.rule == .singleReplica, finding.application.map(warned.contains) == true {
                key.severity = .warning
            }
            return key
        }
        groups = unsorted.enumerated().sorted {
            ($0.element.first.impactRank, $0.offset) < ($1.element.first.impactRank, $1.offset)
        }.map(\.element)
    }
}

extension Finding {
    /// True for the outage of something that other workloads need, such as DNS.
    var isSharedServiceOutage: Bool { rule.row.has(.sharedOutage) }

    /// The application that is down, or else the workload.
    var outageScope: String { application ?? workload.map { "\($0)" } ?? name }

    /// True if the finding is about a pod that stays Pending until its own node is uncordoned.
    var isWaitingForNode: Bool { severity != .obstacle && rule.row.has(.waitsForNode) }

    /// An outage ranks by what it is, and not by its rule, unless other workloads need what is down.
    fileprivate var impactRank: Int { outage != nil && !isSharedServiceOutage ? 0 : rule.row.rank(of: severity) }

    fileprivate var warningGroupKey: FindingsWithSameCause.GroupingKey {
        // The pods that wait for their node are one group. The reasons differ, but the effect is the same.
        let groupRule = isWaitingForNode ? .pinnedPod : rule
        let subject: LocalizableMessage = outage != nil ? "outage" : ungroupedMessage
        // Each finding about a Kubernetes version has its own advice, so only those with equal advice are one group.
        let fix = rule == .versionNote ? advice : ""
        return FindingsWithSameCause.GroupingKey(rule: groupRule, severity: severity, fix: fix, subject: subject)
    }

    /// An extra key for grouping findings, normally empty. For some findings the key is the message, so that different
    /// messages are not grouped.
    private var ungroupedMessage: LocalizableMessage {
        let hasOwnAdvice = Rule.machineRules.contains(rule) || !addOnUpgrades.isEmpty
        return [.inconsistentObject, .notChecked, .expiredWaiver, .unhealthyData].contains(rule) || hasOwnAdvice
            ? problem : ""
    }
}
