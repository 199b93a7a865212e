import Foundation
import TestSupport
import Testing

@testable import Reporting

/// Checks all of Evenkeel's metrics with Prometheus's `promtool`.
@Suite(.enabled(if: HeadlessBrowser.isEnabled, "in the slow test programs")) struct PromtoolTests {
    @Test func `promtool accepts the metrics without warnings`() throws {
        let process = Process()
        let (reading, writing) = (Pipe(), Pipe())
        process.executableURL = URL(fileURLWithPath: "/usr/bin/promtool")
        process.arguments = ["check", "metrics"]
        process.standardInput = reading
        process.standardOutput = writing
        process.standardError = writing
        try process.run()
        reading.fileHandleForWriting.write(Data(OpenMetricsReportRenderer.render(PeriodFixture.whole).utf8))
        try reading.fileHandleForWriting.close()
        let output = try writing.fileHandleForReading.readToEnd() ?? Data()
        process.waitUntilExit()
        #expect(process.terminationStatus == 0)
        #expect(String(decoding: output, as: UTF8.self).isEmpty)
    }

    @Test func `each alert fires and ends`() throws {
        let arguments = ["test", "rules", Project.file("Tests/Fixtures/alert-tests.yaml").path]
        #expect(try ChildProcess.run("/usr/bin/promtool", arguments, environment: [:]) == 0)
    }
}
