import ClusterModel
import Rollout

/// Removes from a report what it says about the workloads of the cluster's other tenants.
package struct CustomerReportFilter {
    /// The customer's workloads, as `NAMESPACE/NAME`.
    let workloads: Set<String>

    private static let withheld: LocalizableMessage = "hidden because the text mentions a workload outside this report"

    /// Adds the parts of the whole cluster's report that a scope of workloads leaves out, and that name no other.
    package static func completing(_ own: AvailabilityReport, from whole: AvailabilityReport) -> AvailabilityReport {
        var report = own
        (report.nodes, report.zones, report.controlPlane) = (whole.nodes, whole.zones, whole.controlPlane)
        (report.contracted, report.evidence) = (whole.contracted, whole.evidence)
        report.contracted?.otherIncidents = []
        return report
    }

    /// A run concerns the whole cluster, so its reasons and notices can name any pod or PDB.
    package func apply(to report: inout AvailabilityReport) {
        report.runs = report.runs.map { filtered($0) }
        report.evidence = report.evidence?.map { row in
            var filteredRow = row
            filteredRow.reason = row.reason.map { filtered($0) }
            filteredRow.incidents = row.incidents?.map { filtered($0) }
            return filteredRow
        }
    }

    private func filtered(_ original: AvailabilityReport.Run) -> AvailabilityReport.Run {
        var run = original
        run.reason = original.reason.map { filtered($0) }
        run.skippedNodes = original.skippedNodes.map { SkippedNodeEntry(node: $0.node, reason: filtered($0.reason)) }
        run.notices = original.notices?.filter { !namesOthers($0.text) }
        run.evidence?.connectedWorkloads.removeAll { !workloads.contains($0) }
        run.evidence?.notChecked.removeAll { namesOthers($0.reason) }
        run.tasks = original.tasks?.map { task in
            var filteredTask = task
            filteredTask.reason = task.reason.map { filtered($0) }
            return filteredTask
        }
        return run
    }

    private func filtered(_ message: LocalizableMessage) -> LocalizableMessage {
        namesOthers(message.description) ? Self.withheld : message
    }

    /// Messages name an object as `NAMESPACE/NAME`. The name of a pod begins with that of its workload.
    func namesOthers(_ text: String) -> Bool {
        let words = text.split { !$0.isLetter && !$0.isNumber && !"/-_.".contains($0) }
        return words.contains { word in
            guard let name = word.wholeMatch(of: #/(\w[\w-]*/[\w.-]*\w)\.*/#)?.1 else { return false }
            return !workloads.contains { $0 == name || name.hasPrefix($0 + "-") }
        }
    }
}

extension CustomerReportFilter {
    /// - Parameter report: a report whose scope is the customer's workloads.
    package init(for report: AvailabilityReport) {
        workloads = Set(report.workloads.map(\.workload) + report.probes.map(\.workload))
    }
}
