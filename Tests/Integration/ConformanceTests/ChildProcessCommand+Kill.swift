import Foundation
import Synchronization

extension ChildProcessCommand {
    struct KillResult: Sendable {
        /// True if the process was killed, false if it exited by itself.
        let wasKilled: Bool
        let status: Int32
        let lines: [String]

        var errors: String { lines.joined(separator: "\n") }
    }

    /// Runs the process, and kills it `pause` after the first line of standard error that matches `isMoment`.
    func run(killing pause: Duration = .zero, after isMoment: @escaping (String) -> Bool) async throws -> KillResult {
        let process = prepared()
        process.standardInput = FileHandle.nullDevice
        process.standardOutput = FileHandle.nullDevice
        let (pieces, continuation) = AsyncStream.makeStream(of: Data.self)
        let pipe = try Self.launchLock.withLock { _ in
            let pipe = Pipe()
            process.standardError = pipe
            try process.run()
            return pipe
        }
        pipe.fileHandleForReading.readabilityHandler = { handle in
            let data = handle.availableData
            if data.isEmpty {
                handle.readabilityHandler = nil
                continuation.finish()
            } else {
                continuation.yield(data)
            }
        }
        defer { kill(process.processIdentifier, SIGKILL) }
        var cutter = ChunkedLineSplitter()
        var lines: [String] = []
        var isKilled = false
        for await piece in pieces {
            let fresh = cutter.lines(adding: piece)
            lines += fresh
            if !isKilled, fresh.contains(where: isMoment) {
                isKilled = true
                try await ContinuousClock().sleep(for: pause)
                kill(process.processIdentifier, SIGKILL)
            }
        }
        // The test has timed out.
        if Task.isCancelled { kill(process.processIdentifier, SIGKILL) }
        process.waitUntilExit()
        let wasKilled = process.terminationReason == .uncaughtSignal && process.terminationStatus == SIGKILL
        return KillResult(wasKilled: wasKilled, status: process.terminationStatus, lines: lines)
    }
}
