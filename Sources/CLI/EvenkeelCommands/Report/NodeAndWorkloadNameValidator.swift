import Availability
import ClusterModel
import Config
import Foundation
import Reporting
import Support

/// The nodes and workloads that the records have, so that a misspelt name does not give an empty report.
struct NodeAndWorkloadNameValidator {
    private let nodes: [String]
    /// Each as `NAMESPACE/NAME`.
    private let workloads: [String]

    /// So many are named in a message.
    private static let maxListedNames = 8

    /// - Parameter now: what was recorded up to then counts, also before the time that the report is about.
    init(in history: AvailabilityHistory, upTo now: Instant) {
        let always = Interval(from: Instant(milliseconds: 0), to: now)
        let report = history.report(on: ReportPeriod(always, name: "always", zone: .current))
        let planned = report.runs.flatMap { $0.maintenances.map(\.node) + $0.skippedNodes.map(\.node) }
        nodes = Set(report.nodes.map(\.node) + planned).sorted()
        workloads = Set(report.workloads.map(\.workload) + report.probes.map(\.workload)).sorted()
    }

    /// - Throws: ``Ports/Objection`` where nodes are recorded, and none of this name.
    func check(node: String) throws {
        try check("--node \(node)", "node", nodes) { $0 == node }
    }

    /// - Throws: ``Ports/Objection`` where workloads are recorded, and none that the pattern matches.
    func check(workload: String) throws {
        let pattern = GlobPattern(workload)
        try check("--workload \(workload)", "workload", workloads) { pattern.matches($0) }
    }

    private func check(_ option: String, _ kind: String, _ known: [String], _ isMeant: (String) -> Bool) throws {
        if known.isEmpty || known.contains(where: isMeant) { return }
        let names =
            known.prefix(Self.maxListedNames).joined(separator: ", ") + (known.count > Self.maxListedNames ? ", …" : "")
        throw UserError("\(option): no such \(kind) is recorded: correct the name (there are \(names))", isUsage: true)
    }
}
