// The SSH module has its own copy of `tryOrLog` and the related functions, because it depends on no other module that
// provides logging.
import Logging

private let logger = Logger(label: "evenkeel")

/// Works like `try?`, and writes the error to the debug log with the file and line of the call.
@discardableResult
func tryOrLog<Value>(_ operation: () throws -> Value?, file: String = #fileID, line: UInt = #line) -> Value? {
    do { return try operation() } catch {
        logDropped(error, file: file, line: line)
        return nil
    }
}

/// Works like `try? await`, and writes the error to the debug log with the file and line of the call.
@discardableResult
func tryOrLog<Value>(_ operation: () async throws -> Value?, file: String = #fileID, line: UInt = #line) async -> Value?
{
    do { return try await operation() } catch {
        logDropped(error, file: file, line: line)
        return nil
    }
}

/// Writes an error to the debug log. Use it for errors that are not shown to the user. A cancellation is not logged,
/// because it is not a failure.
func logDropped(_ error: any Error, file: String = #fileID, line: UInt = #line) {
    if error is CancellationError { return }
    logger.debug("dropped", error: error, metadata: ["at": "\(file):\(line)"], source: "error")
}
