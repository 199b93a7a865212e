import Foundation
import Synchronization

/// Runs a child process and waits for its exit.
struct ChildProcessCommand: Sendable {
    struct Result: Sendable {
        let status: Int32
        let output: String
        let errors: String
    }

    /// Locked while a child process and its pipes are created. Foundation detects the exit of a child through a socket
    /// that only this child should hold. A child created at the same time could inherit the socket and delay the
    /// detection.
    static let launchLock = Mutex(())

    let executable: String
    let arguments: [String]
    /// Variables that are added to the environment of the test process.
    var environment: [String: String] = [:]

    init(_ executable: String, _ arguments: [String], environment: [String: String] = [:]) {
        self.executable = executable
        self.arguments = arguments
        self.environment = environment
    }

    /// Runs the process until it exits or the test is cancelled. Output goes to files, because pipes can fill up.
    func run() async throws -> Result {
        try await TestTempFolder.with { scratch in
            let output = try scratch.create("out")
            let errors = try scratch.create("err")
            // Foundation keeps these files open after the exit, and `Process.run` can crash with 1,350 open files.
            defer { for file in [output, errors] { try? file.close() } }
            let process = prepared()
            process.standardInput = FileHandle.nullDevice
            process.standardOutput = output
            process.standardError = errors
            let status = try await withTaskCancellationHandler {
                try await withCheckedThrowingContinuation { continuation in
                    process.terminationHandler = { continuation.resume(returning: $0.terminationStatus) }
                    do {
                        try Self.launchLock.withLock { _ in try process.run() }
                        // The task may have been cancelled before the process existed.
                        if Task.isCancelled { kill(process.processIdentifier, SIGKILL) }
                    } catch {
                        process.terminationHandler = nil
                        continuation.resume(throwing: error)
                    }
                }
            } onCancel: {
                // Kill the child, so that a test that timed out does not wait forever.
                if process.processIdentifier > 0 { kill(process.processIdentifier, SIGKILL) }
            }
            return Result(status: status, output: try scratch.text("out"), errors: try scratch.text("err"))
        }
    }

    /// Returns the configured process without starting it. A name without a slash is searched on the `PATH`.
    func prepared() -> Process {
        let process = Process()
        let isPath = executable.contains("/")
        process.executableURL = URL(fileURLWithPath: isPath ? executable : "/usr/bin/env")
        process.arguments = isPath ? arguments : [executable] + arguments
        process.environment = ProcessInfo.processInfo.environment.merging(environment) { $1 }
        return process
    }
}

/// A temporary folder for one test, removed afterwards.
struct TestTempFolder: Sendable {
    let folder: URL

    static func with<Value>(_ body: (TestTempFolder) async throws -> Value) async throws -> Value {
        let folder = FileManager.default.temporaryDirectory.appendingPathComponent("evenkeel-\(UUID().uuidString)")
        try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
        defer { try? FileManager.default.removeItem(at: folder) }
        return try await body(TestTempFolder(folder: folder))
    }

    func path(_ name: String) -> String { folder.appendingPathComponent(name).path }

    func text(_ name: String) throws -> String {
        try String(contentsOf: folder.appendingPathComponent(name), encoding: .utf8)
    }

    /// Writes a file and returns its path.
    @discardableResult func write(_ name: String, _ text: String) throws -> String {
        try Data(text.utf8).write(to: folder.appendingPathComponent(name))
        return path(name)
    }

    func create(_ name: String) throws -> FileHandle {
        try FileHandle(forWritingTo: URL(fileURLWithPath: try write(name, "")))
    }
}
