import ClusterModel
import Foundation
import FoundationEssentials
import Reporting
import Rollout
import TestSupport
import Testing

struct RunReportSchemaTests {
    private let schema: TestJSON

    init() throws { schema = try TestJSON(file: Project.file("docs/report.schema.json")) }

    @Test func `the schema names exactly the keys of a report`() throws {
        let report = try TestJSON(file: GoldenFile.folder().appending(path: "disrupted.json"))
        var members = Dictionary(uniqueKeysWithValues: report.keys.map { ($0, report[$0]) })
        var run = Dictionary(uniqueKeysWithValues: report["run"].keys.map { ($0, report["run"][$0]) })
        run["approvals"] = try TestJSON(of: [
            RunApproval(tickets: ["CHG-1"], approvers: ["kim"], order: 1, note: "a note")
        ])
        members["run"] = .object(run)
        // The command adds this key.
        members["madeBy"] = .string("1.0.0+3f9c2a1b")
        // Only a run with tasks has this key, and a failed machine has all keys of a task.
        let task = try #require(TaskReportTests.failedMachine.report().tasks?.first)
        members["tasks"] = .array([try TestJSON(of: task)])
        let compared = TestJournal([
            1: .checkSkipped(check: .realPod, reason: "why", node: "a"), 2: .baselineRecorded(baseline: RunBaseline()),
        ])
        members["evidence"] = try TestJSON(of: try #require(compared.report().evidence))
        members["changes"] = .array([try TestJSON(of: try #require(MachineChangeTests.journal.report().changes?.last))])
        #expect(Self.differences(.object(members), schema, at: "report") == [])
    }

    @Test func `the schema requires exactly the keys that every report has`() throws {
        let running = try TestJSON(of: TestJournal().report())
        #expect(running.keys == schema["required"].strings.sorted())
        #expect(running["run"].keys == schema["properties"]["run"]["required"].strings.sorted())
        #expect(running["mttr"] == .null && running["nodeMeanTimeOut"] == .null)
    }

    @Test func `the schema names exactly the keys of a notice`() throws {
        let notices = try TestJSON(of: StepNoticeTests.journal.report())["notices"]
        #expect(notices != .array([]))
        #expect(Self.differences(notices, schema["properties"]["notices"], at: "notices") == [])
    }

    @Test func `the schema lists the states a run can have`() {
        let states = schema["properties"]["run"]["properties"]["state"]["enum"].strings
        #expect(states.sorted() == RunState.allCases.map(\.rawValue).sorted())
    }

    @Test func `a report survives a JSON round trip`() throws {
        for report in [ReportGoldenTests.disruptiveRun.report(), TestJournal().report()] {
            #expect(try JSONDecoder().decode(SingleRunReport.self, from: JSONEncoder().encode(report)) == report)
        }
        let period = PeriodFixture.whole
        #expect(try JSONDecoder().decode(AvailabilityReport.self, from: JSONEncoder().encode(period)) == period)
    }

    private static func differences(_ value: TestJSON, _ schema: TestJSON, at path: String) -> [String] {
        // `PeriodSchemaTests` checks the parts that both reports share.
        if case .string(let reference) = schema["$ref"], reference.hasPrefix("period-report.schema.json#") { return [] }
        switch value {
        case .object(let members):
            let named = schema["properties"].keys
            guard named == value.keys else { return ["\(path): \(value.keys) but the schema has \(named)"] }
            return members.flatMap { differences($1, schema["properties"][$0], at: path + "." + $0) }
        case .array(let elements):
            return elements.flatMap { differences($0, schema["items"], at: path + "[]") }
        default:
            return schema.keys.contains("type") || schema.keys.contains("enum") ? [] : ["\(path): no type"]
        }
    }
}

/// An arbitrary JSON value.
enum TestJSON: Decodable, Equatable {
    case object([String: TestJSON])
    case array([TestJSON])
    case string(String)
    case number(Double)
    case bool(Bool)
    case null

    init(file: URL) throws {
        self = try JSONDecoder().decode(TestJSON.self, from: try Data(contentsOf: file))
    }

    init(of value: some Encodable) throws {
        self = try JSONDecoder().decode(TestJSON.self, from: JSONEncoder().encode(value))
    }

    init(from decoder: any Decoder) throws {
        let container = try decoder.singleValueContainer()
        if container.decodeNil() {
            self = .null
        } else if let value = try? container.decode(Bool.self) {
            self = .bool(value)
        } else if let value = try? container.decode(Double.self) {
            self = .number(value)
        } else if let value = try? container.decode(String.self) {
            self = .string(value)
        } else if let value = try? container.decode([TestJSON].self) {
            self = .array(value)
        } else {
            self = .object(try container.decode([String: TestJSON].self))
        }
    }

    subscript(key: String) -> TestJSON {
        if case .object(let members) = self { members[key] ?? .null } else { .null }
    }

    var keys: [String] {
        if case .object(let members) = self { members.keys.sorted() } else { [] }
    }

    var strings: [String] {
        guard case .array(let elements) = self else { return [] }
        return elements.compactMap { if case .string(let text) = $0 { text } else { nil } }
    }
}
