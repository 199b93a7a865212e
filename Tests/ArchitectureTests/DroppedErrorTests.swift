import Foundation
import Testing

/// An error that the program does not report must be in the debug log: use `tryOrLog` or `DebugLog.dropped`.
struct DroppedErrorTests {
    /// Folders of the pure modules and of the simulators, which do not log.
    private static let exemptFolders = ["Sources/Core/", "Sources/Services/Simulation/"]

    /// The uses of `try?` whose error is not a failure. A cancelled sleep is allowed in every file.
    private static let allowedUses = [
        // These try one decoding after another.
        "try? container.decode(", "try? decoder.decode(VectorResponse.self",
        // A host that is not an IP address is resolved by name.
        "try? SocketAddress(ipAddress: endpoint.host",
        // The future never fails.
        "try? await closed.get()",
        // The pipe that wakes the HTTP thread does not block, so it can be full or empty.
        "try? wakeUpPipe.ring.writeAll(", "try? withUnsafeTemporaryAllocation(",
    ]

    /// The source files without their comment lines.
    private let sources: [(path: String, code: String)]

    init() throws {
        let files = try SourceFile.all(in: "Sources").filter { !Self.exemptFolders.contains(where: $0.path.hasPrefix) }
        try #require(files.count > 500)
        sources = files.map { file in
            let lines = file.text.utf8.split(separator: UInt8(ascii: "\n"))
            let code = lines.filter { !$0.drop { $0 == UInt8(ascii: " ") }.starts(with: "//".utf8) }
            return (file.path, String(decoding: Array(code.joined(separator: "\n".utf8)), as: UTF8.self))
        }
    }

    @Test func `an optional try drops only errors that are not failures`() {
        var usedExceptions: Set<String> = []
        for (path, code) in sources {
            for use in code.components(separatedBy: " try? ").dropFirst()
                + code.components(separatedBy: "(try? ").dropFirst()
            {
                let line = "try? " + use.prefix { $0 != "\n" }
                if line.prefixMatch(of: /try\? await \w+\.sleep\(/) != nil { continue }
                guard let exception = Self.allowedUses.first(where: line.hasPrefix) else {
                    Issue.record("\(path): use tryOrLog in place of `\(line)`")
                    continue
                }
                usedExceptions.insert(exception)
            }
        }
        #expect(usedExceptions == Set(Self.allowedUses))
    }

    @Test func `no catch block is empty, and one that catches all errors uses the error`() {
        var count = 0
        for (path, code) in sources {
            for rest in code.components(separatedBy: "} catch ").dropFirst() {
                count += 1
                let pattern = rest.prefix { $0 != "{" }.trimmingCharacters(in: .whitespacesAndNewlines)
                let body = Self.block(startingIn: rest)
                let catchesAll = pattern.isEmpty || pattern.hasPrefix("where ")
                let isDropped = catchesAll ? !body.contains("error") : body.allSatisfy(\.isWhitespace)
                #expect(!isDropped || pattern == "is CancellationError", "\(path): catch \(pattern) {\(body)}")
            }
        }
        #expect(count > 100)
    }

    /// The text between the first opening brace and its closing brace.
    private static func block(startingIn text: String) -> Substring {
        var depth = 1
        return text.drop { $0 != "{" }.dropFirst().prefix { character in
            if character == "{" { depth += 1 } else if character == "}" { depth -= 1 }
            return depth > 0
        }
    }
}
