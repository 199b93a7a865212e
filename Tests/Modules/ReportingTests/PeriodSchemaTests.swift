import Availability
import Foundation
import Reporting
import Rollout
import TestSupport
import Testing

struct PeriodSchemaTests {
    private let schema: TestJSON

    init() throws { schema = try TestJSON(file: Project.file("docs/period-report.schema.json")) }

    @Test func `the JSON of a period report matches the schema`() throws {
        #expect(
            schemaErrors(try TestJSON(file: GoldenFile.folder().appending(path: "period.json")), schema, at: "report")
                == []
        )
    }

    @Test func `the schema knows the control plane's probe and a crashed run`() throws {
        var journal = TestJournal()
        journal.isRunning = false
        let id = ProbeID(workload: "", name: "control plane", source: "api", interval: .seconds(5))
        let report = AvailabilityReport([journal], probes: [ProbeMeasurements(id, sources: [[.up(0, 60)]])], now: 60)
        #expect(report.controlPlane != nil && report.runs.map(\.state) == [.crashed])
        #expect(schemaErrors(try TestJSON(of: report), schema, at: "report") == [])
    }

    @Test func `the schema knows incidents, notes, exclusions and every reason`() throws {
        #expect(schemaErrors(try TestJSON(of: MonthFixture.report), schema, at: "report") == [])
        let codes = schema["$defs"]["reasons"]["items"]["properties"]["code"]["enum"].strings
        #expect(codes == OutageReason.Code.allCases.map(\.rawValue))
    }

    @Test func `the schema knows the notices of steps`() throws {
        let report = AvailabilityReport([StepNoticeTests.journal])
        #expect(report.runs.first?.notices?.count == 2)
        #expect(schemaErrors(try TestJSON(of: report), schema, at: "report") == [])
    }

    @Test func `the schema knows tasks, their states and their outages`() throws {
        for journal in [TaskReportTests.finishedRun, TaskReportTests.failedMachine] {
            #expect(schemaErrors(try TestJSON(of: AvailabilityReport([journal])), schema, at: "report") == [])
        }
        let states = schema["$defs"]["task"]["properties"]["state"]["enum"].strings
        #expect(states == BetweenWavesTaskSummary.State.allCases.map(\.rawValue))
    }

    @Test func `the schema check finds missing keys, unknown keys and wrong types`() {
        #expect(schemaErrors(.object(["cluster": .number(1), "x": .null]), schema, at: "r").count > 3)
    }

    private func schemaErrors(_ value: TestJSON, _ part: TestJSON, at path: String) -> [String] {
        if case .string(let reference) = part["$ref"] {
            return schemaErrors(value, schema["$defs"][String(reference.split(separator: "/").last ?? "")], at: path)
        }
        switch value {
        case .object(let members):
            let missing = part["required"].strings.filter { members[$0] == nil }.map { "\(path): no \($0)" }
            return missing
                + members.sorted { $0.key < $1.key }.flatMap { key, member in
                    part["properties"][key] == .null
                        ? ["\(path): unknown \(key)"]
                        : schemaErrors(member, part["properties"][key], at: "\(path).\(key)")
                }
        case .array(let elements):
            return elements.flatMap { schemaErrors($0, part["items"], at: path + "[]") }
        case .string(let text):
            let choices = part["enum"].strings
            let fits = part["type"] == .string("string") || part["const"] == value || choices.contains(text)
            return fits ? [] : ["\(path): \(text)"]
        case .number(let number):
            let isWhole = number == number.rounded()
            let fits = part["type"] == .string("number") || (part["type"] == .string("integer") && isWhole)
            return fits ? [] : ["\(path): \(number)"]
        case .bool: return part["type"] == .string("boolean") ? [] : ["\(path): a boolean"]
        case .null: return ["\(path): null"]
        }
    }
}
