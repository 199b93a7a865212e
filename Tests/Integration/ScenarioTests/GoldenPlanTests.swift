import ClusterModel
import Foundation
import PlanModel
import Planning
import Reporting
import Rollout
import Simulation
import TestSupport
import Testing

/// Compares the waves, findings and simulated runs of every sample cluster with golden files.
///
/// These tests show the side effects of a planner change. After reviewing the differences, update the files with
/// `EVENKEEL_RECORD=1`.
struct GoldenPlanTests {
    private static let now = Instant(milliseconds: 1_798_000_000_000)
    /// The number of simulated runs per sample cluster. That is about 200 in total.
    private static let simulatedRunCount = 4

    @Test(arguments: SampleClusters.names)
    func `plans, findings and simulated runs of a sample cluster match the golden file`(name: String) async throws {
        let cluster = try SampleClusters.cluster(name)
        var record = PlanTranscript(cluster)
        let service = record.plan(.maintenance, at: Self.now)
        if let version = cluster.currentVersion {
            _ = record.plan(.upgrade(to: Version(major: version.major, minor: version.minor + 1)), at: Self.now)
        }
        #expect(
            cluster.nodes.allSatisfy { cluster.isInControlPlane($0.name) == cluster.controlPlane.contains($0.name) }
        )
        let workers = cluster.nodes.filter { !cluster.controlPlane.contains($0.name) && !$0.isVirtual }
        if let last = workers.last { _ = record.plan(.replace(node: last.name, with: nil), at: Self.now) }
        let rehearsal = PlanSimulator(service, on: cluster, SimulationParameters(), pace: .eager, seed: 1)
        if !service.waves.isEmpty { record.add(await rehearsal.simulateRuns(Self.simulatedRunCount)) }
        try GoldenFile.expect(record.text, is: "\(name).txt")
        #expect(record.untranslated.isEmpty, "a page in Korean has no words for \(record.untranslated.sorted())")
    }
}

/// The results for one cluster, one per line.
private struct PlanTranscript {
    private let cluster: Cluster
    private var lines: [String] = []
    /// The findings that are already recorded. Most findings are the same in every kind of plan.
    private var recordedFindings: Set<String> = []
    /// The finding texts that have no Korean translation.
    private(set) var untranslated: Set<String> = []
    /// The texts of these rules come from the release change table, which is only in English.
    private static let rulesOfReleases: Set<Finding.Rule> = [.versionNote, .removedAPI, .removedVolume, .addOn]

    init(_ cluster: Cluster) { self.cluster = cluster }

    var text: String { lines.joined(separator: "\n") + "\n" }

    mutating func plan(_ purpose: PlanRequest.PlanKind, at now: Instant) -> Plan {
        let campaign = PlanRequest(purpose: purpose)
        let plan = Planner(cluster: cluster, policy: MaintenancePolicy(), request: campaign, createdAt: now).plan()
        let (totals, bounds) = (plan.totals, plan.bounds)
        lines.append(purpose == .maintenance ? "# service" : "# \(purpose)")
        lines.append(
            "waves \(totals.waves) of \(bounds.waves), rounds \(totals.rounds) of \(bounds.rounds), "
                + "evictions \(totals.evictions) of \(bounds.evictions)"
        )
        for wave in plan.waves { lines.append(line(for: wave)) }
        for finding in plan.findings {
            let subjects = [finding.node, finding.pod.map { "\($0)" }, finding.budget.map { "\($0)" }, finding.subject]
            let id = ["\(finding.severity)", finding.rule.rawValue] + subjects.map { $0 ?? "-" }
            let line = "\(id.joined(separator: " ")): \(finding.message) [\(finding.fix)]"
            if recordedFindings.insert(line).inserted { lines.append(line) }
            if Self.rulesOfReleases.contains(finding.rule) { continue }
            for message in [finding.problem, finding.advice] {
                untranslated.formUnion(ReportLanguage.ko.untranslatedIDs(in: message))
            }
        }
        return plan
    }

    /// Formats a wave. Counts the pods per target node, and names the pods that wait for their node.
    private func line(for wave: Wave) -> String {
        let targets = Dictionary(grouping: wave.moves.filter { $0.to != $0.from }, by: \.to)
        let places = targets.sorted { $0.key < $1.key }.map { "\($0.key) \($0.value.count)" }
        let waiting = wave.moves.filter { $0.to == $0.from }.map { "\($0.pod)" }.sorted()
        return "wave \(wave.number) (\(wave.rounds)): \(wave.nodes.joined(separator: " ")) -> "
            + (places + (waiting.isEmpty ? [] : ["waiting: " + waiting.joined(separator: " ")])).joined(separator: ", ")
    }

    mutating func add(_ nights: [SimulatedRun]) {
        lines.append("# nights")
        for night in nights {
            let end =
                if case .halted(let reason) = night.end {
                    "halted(reason: \(reason.description.debugDescription))"
                } else { "\(night.end)" }
            let outages = night.outages.map { "\($0.workload) \(Int($0.seconds)) s" }.sorted()
            lines.append(
                "\(night.number): \(end), \(night.returnTimes.count) nodes in \(Int(night.returnTimes.last ?? 0)) s, "
                    + "\(night.brokenNodeCount) broken" + outages.map { "; \($0)" }.joined()
            )
        }
    }
}
