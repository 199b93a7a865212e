import Foundation
import Testing

struct ChildProcessCommandTests {
    @Test func `a command that has ended leaves its output files closed`() async throws {
        let result = try await ChildProcessCommand("readlink", ["/proc/self/fd/1", "/proc/self/fd/2"]).run()
        let outputFiles = result.output.split(separator: "\n").map(String.init)
        try #require(outputFiles.count == 2)
        let openFiles = try FileManager.default.contentsOfDirectory(atPath: "/proc/self/fd").compactMap {
            try? FileManager.default.destinationOfSymbolicLink(atPath: "/proc/self/fd/\($0)")
        }
        // Linux adds " (deleted)" to the path of an open file that was removed.
        let leaked = openFiles.filter { path in outputFiles.contains { path.hasPrefix($0) } }
        #expect(leaked.isEmpty)
    }
}
