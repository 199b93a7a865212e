// This module depends on no other module that logs, so it has its own copy of this function.
import Logging

/// Works like `try?`, and writes the error to the debug log with the file and line of the call.
func tryOrLog<Value>(_ operation: () throws -> Value?, file: String = #fileID, line: UInt = #line) -> Value? {
    do { return try operation() } catch {
        Logger(label: "evenkeel").debug("dropped", error: error, metadata: ["at": "\(file):\(line)"], source: "error")
        return nil
    }
}
