/// Works like `try?`, and writes the error to the debug log with the file and line of the call.
@discardableResult
package func tryOrLog<Value>(_ operation: () throws -> Value?, file: String = #fileID, line: UInt = #line) -> Value? {
    do { return try operation() } catch {
        DebugLog.dropped(error, file: file, line: line)
        return nil
    }
}

/// Works like `try? await`, and writes the error to the debug log with the file and line of the call.
@discardableResult
package func tryOrLog<Value>(
    _ operation: () async throws -> Value?,
    file: String = #fileID,
    line: UInt = #line
) async -> Value? {
    do { return try await operation() } catch {
        DebugLog.dropped(error, file: file, line: line)
        return nil
    }
}
