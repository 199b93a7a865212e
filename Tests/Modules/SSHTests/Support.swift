import Foundation
import SSH
import Synchronization
import TestSupport
import Testing

/// Expects an `SSHError` whose message has all of these parts.
func expectFailure<Value>(
    _ parts: String...,
    sourceLocation: SourceLocation = #_sourceLocation,
    of body: () async throws -> Value
) async {
    let error = await #expect(throws: SSHError.self, sourceLocation: sourceLocation) { _ = try await body() }
    let message = error?.description ?? ""
    for part in parts { #expect(message.contains(part), sourceLocation: sourceLocation) }
}

/// Runs `body` concurrently `count` times. Returns the results in index order.
@discardableResult
func atOnce<Value: Sendable>(
    _ count: Int,
    _ body: @escaping @Sendable (Int) async throws -> Value
) async throws
    -> [Value]
{
    var values: [Value] = []
    for task in (0..<count).map({ number in Task { try await body(number) } }) { values.append(try await task.value) }
    return values
}

/// Polls until the condition is true. Gives up after five seconds.
func wait(until isSo: () throws -> Bool) async throws {
    for _ in 0..<1_000 {
        if try isSo() { return }
        try await Task.sleep(for: .milliseconds(5))
    }
}

func inFolder(_ body: (String) async throws -> Void) async throws {
    let folder = FileManager.default.temporaryDirectory.appending(path: "ssh-\(UUID().uuidString)")
    try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
    defer { try? FileManager.default.removeItem(at: folder) }
    try await body(folder.path)
}

func runProgram(_ arguments: String...) async throws {
    try #require(await ChildProcess("/usr/bin/env", arguments).end() == 0, "\(arguments)")
}

/// The path of a file in this target's Data folder.
func testData(_ name: String) -> String {
    URL(filePath: #filePath).deletingLastPathComponent().appending(path: "Data/\(name)").path
}

extension Data {
    /// Random test data. Each block starts with a different number, so no two blocks of a file are equal.
    static func sample(_ count: Int, seed: Int = 1) -> Data {
        var generator = SplitMix(seed: UInt64(seed))
        var block = (0..<1_024).map { _ in generator.next() }
        var data = Data(capacity: count + 8_192)
        while data.count < count {
            block[0] &+= 1
            block.withUnsafeBytes { data.append(contentsOf: $0) }
        }
        return data.prefix(count)
    }
}

extension Result where Failure == any Error {
    init(_ body: () async throws -> Success) async {
        do { self = .success(try await body()) } catch { self = .failure(error) }
    }
}

/// A clock that records sleeps and returns from them at once.
final class RecordingClock: Clock {
    typealias Duration = Swift.Duration

    struct Instant: InstantProtocol {
        var offset: Duration
        func advanced(by duration: Duration) -> Instant { Instant(offset: offset + duration) }
        func duration(to other: Instant) -> Duration { other.offset - offset }
        static func < (left: Instant, right: Instant) -> Bool { left.offset < right.offset }
    }

    let minimumResolution: Duration = .nanoseconds(1)
    private let state = Mutex<[Duration]>([])
    private let onPause: @Sendable () async throws -> Void

    init(onPause: @escaping @Sendable () async throws -> Void = {}) { self.onPause = onPause }

    var now: Instant { Instant(offset: pauses.reduce(.zero, +)) }
    var pauses: [Duration] { state.withLock { $0 } }

    func sleep(until deadline: Instant, tolerance: Duration?) async throws {
        try await onPause()
        try Task.checkCancellation()
        let pause = now.duration(to: deadline)
        state.withLock { $0.append(pause) }
    }
}

extension SSHUploadOptions {
    /// Options that call `onPause` after each 100,000 bytes sent.
    static func pausing(_ onPause: @escaping @Sendable () async throws -> Void) -> SSHUploadOptions {
        SSHUploadOptions(bytesPerSecond: 100_000, clock: RecordingClock(onPause: onPause))
    }
}
