import ClusterModel
import Execution
import Foundation
import Testing

@testable import EvenkeelCommands

@Suite struct MaintenanceMetricsTests {
    private static let now = Instant(milliseconds: 1_800_000_000_000)

    private func withFiles(_ body: (MaintenanceStateFiles) throws -> Void) throws {
        let folder = FileManager.default.temporaryDirectory.appending(path: UUID().uuidString)
        defer { try? FileManager.default.removeItem(at: folder) }
        try body(MaintenanceStateFiles(in: folder.path))
    }

    @Test func `the metrics have the last outcome of each entry, and no success if there was none`() throws {
        try withFiles { files in
            var record = UnattendedMaintenanceState()
            record.outcomes = [MaintenanceWindowOutcome.CompletionStatus.skipped, .partlyDone].map {
                MaintenanceWindowOutcome(
                    maintenance: "os-patch",
                    closing: Self.now,
                    at: Self.now,
                    result: $0,
                    text: "",
                    nodesLeft: 2
                )
            }
            try files.write(String(decoding: try JSONEncoder().encode(record), as: UTF8.self), to: files.record)
            let lines = try MaintenanceMetricsEndpoint(files) { Self.now }.text().split(separator: "\n").filter {
                $0.first != "#"
            }
            #expect(lines.contains(#"evenkeel_maintenance_last_window{maintenance="os-patch",outcome="partlyDone"} 1"#))
            #expect(lines.contains(#"evenkeel_maintenance_last_window{maintenance="os-patch",outcome="skipped"} 0"#))
            #expect(lines.contains(#"evenkeel_maintenance_nodes_waiting{maintenance="os-patch"} 2"#))
            #expect(!lines.contains { $0.contains("last_success") })
        }
    }

    @Test(arguments: [(59, true), (61, false)])
    func `the service is alive while its last check is less than an hour old`(minutes: Int, isAlive: Bool) throws {
        try withFiles { files in
            try files.recordCheck(at: Self.now)
            #expect(MaintenanceMetricsEndpoint(files) { Self.now + .seconds(minutes * 60) }.isAlive == isAlive)
        }
    }
}
