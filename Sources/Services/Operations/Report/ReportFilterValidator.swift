import Availability
import ClusterModel
import Config
import Foundation
import Reporting
import Rollout
import Support

/// Checks names against the recorded nodes and workloads, so that a misspelt name gives an error instead of an empty
/// report.
struct ReportFilterValidator {
    private let nodes: [String]
    /// The workloads, each as `NAMESPACE/NAME`.
    private let workloads: [String]

    /// The maximum number of names in an error message.
    private static let maxListedNames = 8

    /// Collects the names of all nodes and workloads recorded until `now`, even before the report's period.
    init(in histories: [AvailabilityHistory], upTo now: Instant) {
        let always = TimeRange(from: Instant(milliseconds: 0), to: now)
        let reports = histories.map { $0.report(on: ReportPeriod(always, name: "always", zone: .current)) }
        let planned = reports.flatMap(\.runs).flatMap { $0.maintenances.map(\.node) + $0.skippedNodes.map(\.node) }
        nodes = Set(reports.flatMap(\.nodes).map(\.node) + planned).sorted()
        workloads = Set(reports.flatMap { $0.workloads.map(\.workload) + $0.probes.map(\.workload) }).sorted()
    }

    /// Nil if a recorded node has this name, or if the records have no nodes at all.
    func problem(ofNode node: String) -> String? { problem("--node \(node)", "node", nodes) { $0 == node } }

    /// Nil if a recorded workload matches this pattern, or if the records have no workloads at all.
    func problem(ofWorkload workload: String) -> String? {
        let pattern = GlobPattern(workload)
        return problem("--workload \(workload)", "workload", workloads) { pattern.matches($0) }
    }

    private func problem(_ option: String, _ kind: String, _ known: [String], _ isMeant: (String) -> Bool) -> String? {
        if known.isEmpty || known.contains(where: isMeant) { return nil }
        let names =
            known.prefix(Self.maxListedNames).joined(separator: ", ") + (known.count > Self.maxListedNames ? ", …" : "")
        return "\(option) matches no recorded \(kind) (available: \(names))"
    }
}
