import Foundation
import Subprocess
import SystemPackage
import Testing

@testable import Orders

struct InputFileTests {
    @Test func `a program gets its input, and may end before it has read all`() async throws {
        let data = Data(repeating: 65, count: 1 << 20)
        for (script, output) in [("wc -c", "1048576"), ("head -c 3", "AAA"), ("true", "")] {
            let result = try await Subprocess.run(
                .path("/bin/sh"),
                arguments: ["-c", script],
                input: try .file(of: data),
                output: .string(limit: 100)
            )
            #expect(result.terminationStatus.isSuccess)
            #expect(result.standardOutput.trimmingCharacters(in: .whitespacesAndNewlines) == output)
        }
    }
}
