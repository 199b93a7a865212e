import Foundation
import Synchronization

/// A watch request to the API server, run by a separate `curl` process.
struct CurlWatchStream: ~Copyable {
    /// A chunk of the response with its arrival time. The time is taken before any processing.
    struct TimedChunk: Sendable {
        let data: Data
        let arrived: ContinuousClock.Instant
    }

    let pieces: AsyncStream<TimedChunk>
    private let process: Process

    init(_ lab: LabCluster, resource: String) throws {
        let (pieces, continuation) = AsyncStream.makeStream(of: TimedChunk.self)
        let process = ChildProcessCommand("curl", lab.curl("GET", resource)).prepared()
        process.standardInput = FileHandle.nullDevice
        // Do not inherit standard error: a reader of the test output would wait until this process ends.
        process.standardError = FileHandle.nullDevice
        let pipe = try ChildProcessCommand.launchLock.withLock { _ in
            let pipe = Pipe()
            process.standardOutput = pipe
            try process.run()
            return pipe
        }
        pipe.fileHandleForReading.readabilityHandler = { handle in
            let arrived = ContinuousClock.now
            let data = handle.availableData
            if data.isEmpty {
                handle.readabilityHandler = nil
                continuation.finish()
            } else {
                continuation.yield(TimedChunk(data: data, arrived: arrived))
            }
        }
        self.pieces = pieces
        self.process = process
    }

    /// Uses SIGKILL, because the test threads block SIGTERM and child processes inherit that.
    deinit { kill(process.processIdentifier, SIGKILL) }
}

/// Splits the chunks of a byte stream into lines.
struct ChunkedLineSplitter {
    private var rest = Data()

    mutating func lines(adding data: some Sequence<UInt8>) -> [String] {
        rest.append(contentsOf: data)
        var lines: [String] = []
        while let end = rest.firstIndex(of: UInt8(ascii: "\n")) {
            lines.append(String(decoding: rest[..<end], as: UTF8.self))
            rest = Data(rest[rest.index(after: end)...])
        }
        return lines
    }
}
