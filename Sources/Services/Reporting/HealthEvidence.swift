import ClusterModel
package import Rollout

/// What a run knows about the health of workloads, besides their Ready pods and the user's probes.
package struct HealthEvidence: Hashable, Sendable, Codable {
    package struct Gap: Hashable, Sendable, Codable {
        package var check: SkippedCheck
        package var reason: String
        /// The nodes for which the check was not made. Nil if it was left out for the whole run only.
        package var nodes: [String]?
    }

    /// The workloads whose pods on maintained nodes got connections from another machine.
    package var connectedWorkloads: [String] = []
    package var notChecked: [Gap] = []

    /// Nil for a run without a baseline.
    init?(_ timeline: RunTimeline) {
        for (check, reason, node) in timeline.remarks.skippedChecks {
            let index = notChecked.firstIndex { $0.check == check } ?? notChecked.count
            if index == notChecked.count { notChecked.append(Gap(check: check, reason: reason.description)) }
            if let node { notChecked[index].nodes = (notChecked[index].nodes ?? []) + [node] }
        }
        guard let baseline = timeline.recorded.baseline else { return nil }
        connectedWorkloads = baseline.workloads.keys.sorted().map { "\($0.namespace)/\($0.name)" }
    }

    func texts(hasProbes: Bool) -> [ReportText] {
        var sources: [ReportText] = ["Ready pods"]
        if hasProbes { sources.append("external probes") }
        if !connectedWorkloads.isEmpty { sources.append("connections to \(ReportText.names(connectedWorkloads))") }
        let basis: ReportText = "health signals used: \(ReportText.list(sources, separator: "; "))"
        if notChecked.isEmpty { return [basis] }
        return [basis, "skipped or incomplete checks: \(ReportText.list(notChecked.map { .words($0.check.text.id) }))"]
    }
}
