import Foundation

/// An error for the user, in one line: what failed, where, and how to fix it.
package struct UserError: Error, Hashable, Sendable, CustomStringConvertible {
    package var description: String
    /// True if the command line, or a file that it names, is wrong. A command reports such an error before it checks
    /// anything else.
    package var isUsageError: Bool

    package init(_ description: String, isUsageError: Bool = false) {
        self.description = description
        self.isUsageError = isUsageError
    }
}

extension UserError {
    /// Puts an error of Foundation into plain words.
    package init(writing path: String, _ error: any Error) {
        let isFull = (error as? CocoaError)?.code == .fileWriteOutOfSpace
        self.init(
            "cannot write \(path): \(isFull ? "the disk is full (free up some space)" : error.localizedDescription)"
        )
    }
}
