import Availability
import ClusterModel
import Foundation
import Reporting
import Simulation
import TestSupport
import Testing

/// Simulates up to 1,000 random runs on the fake cluster. Compares every number in the run report and the period report
/// with an independent calculation from the true states.
struct ReportFiguresTests {
    private static let blocks = TestThoroughness.cases(2, of: 10)
    private static let count =
        VirtualTimeRunTests.environment("EVENKEEL_CAMPAIGNS") ?? UInt64(TestThoroughness.cases(6, of: 1000))
    private static let objective = WorkloadSLO(
        name: "shop/*",
        objective: AvailabilitySLO(availability: 0.9995, window: .seconds(1800)),
        matches: { $0.namespace == "shop" }
    )

    @Test(arguments: 0..<UInt64(blocks))
    func `every figure equals that of an independent calculation`(block: UInt64) async throws {
        var (down, below, unseen) = (0.0, 0.0, 0.0)
        for seed in stride(from: block + 1, through: Self.count, by: Self.blocks) {
            var simulation = RandomIncidentSimulation(seed: seed)
            simulation.simulate()
            let period = simulation.randomPeriod
            let (start, end) = (period.interval.start.milliseconds, period.interval.end.milliseconds)
            let reference = ReferenceCalculation(simulation, from: start, to: end)
            let watch = try await simulation.watched()
            try compare(simulation.report(watch), reference.runFigures, "seed \(seed), run")
            let ledger = simulation.ledger(watch)
            let report = ledger.report(on: period, objectives: [Self.objective])
            try compare(report.withoutCharts, reference.periodFigures(from: start, to: end), "seed \(seed), period")
            let anyDown = reference.secondsWithAnyAppDown(from: start, to: end)
            #expect(abs(report.overall.measured.secondsDown - anyDown) < 0.001, "seed \(seed), overall")
            if let node = reference.nodeTimelines.keys.min() {
                let part = ledger.report(on: period, about: .nodes([node]))
                try compare(part, reference.figures(ofNode: node, from: start, to: end), "seed \(seed), \(node)")
            }
            if let app = reference.apps.first {
                let part = ledger.report(on: period, about: .workloads { $0.name == app }).withoutCharts
                try compare(part, reference.figures(ofApp: app, from: start, to: end), "seed \(seed), \(app)")
            }
            down += report.totals.secondsDown
            below += report.totals.secondsBelowBudget
            unseen += report.totals.secondsUnobserved
        }
        // The comparison proves nothing unless the runs had downtime, time below a PDB, and unobserved time.
        #expect(down > 0 && below > 0 && unseen > 0)
    }

    private func compare(_ report: some Encodable, _ expected: [String: Double], _ what: String) throws {
        let found = try numbers(in: report)
        let wrong = Set(found.keys).union(expected.keys).sorted().filter { path in
            guard let one = found[path], let other = expected[path] else { return true }
            // Durations are truncated to milliseconds.
            return abs(one - other) > 0.001_001
        }
        let texts = wrong.prefix(12).map { "\($0): \(text(found[$0])), and not \(text(expected[$0]))" }
        #expect(wrong.isEmpty, "\(what): \(wrong.count) of \(expected.count)\n\(texts.joined(separator: "\n"))")
    }

    private func text(_ value: Double?) -> String { value.map { "\($0)" } ?? "nothing" }
}

extension AvailabilityReport {
    /// The report without its readiness charts, which have thousands of points and no figures to compare.
    fileprivate var withoutCharts: AvailabilityReport {
        var report = self
        for place in workloads.indices { report.workloads[place].readiness = nil }
        return report
    }
}

/// Returns all numbers in a report's JSON by path. In a path, an array element's name replaces its index.
private func numbers(in report: some Encodable) throws -> [String: Double] {
    let json = try FakeAPIJSONValue(parsing: Array(JSONEncoder().encode(report)))
    var numbers: [String: Double] = [:]
    func walk(_ value: FakeAPIJSONValue, _ path: [String]) {
        switch value {
        case .integer(let number): numbers[path.joined(separator: ".")] = Double(number)
        case .number(let number): numbers[path.joined(separator: ".")] = number
        case .array(let elements):
            for (index, element) in elements.enumerated() { walk(element, path + [name(of: element) ?? "\(index)"]) }
        case .object(let object):
            // Skip chart data, wave numbers, and the part of the totals from before the run.
            // `MonthByHandTests` and `MeaningOfDownTests` have the figures that are built from incidents.
            let incidents = [
                "overall", "incidents", "days", "maintained", "measured", "contracted", "secondsSpentBefore",
            ]
            let others = ["spending", "spans", "waves", "wave"] + incidents + (path.isEmpty ? ["before"] : [])
            for member in object.members where !others.contains(member.key) || path == ["totals"] {
                walk(member.value, path + [member.key])
            }
        case .null, .bool, .string: break
        }
    }
    walk(json, [])
    return numbers
}

private func name(of element: FakeAPIJSONValue) -> String? {
    ["workload", "node", "zone", "id", "name"].lazy.compactMap { element[$0]?.string }.first
}
