/// An error for the user, in one line: what failed, where, and how to fix it.
package struct UserError: Error, Hashable, Sendable, CustomStringConvertible {
    package var description: String
    /// True for a usage error: the command line, or a file that it names, is wrong. The command then stopped before it
    /// checked anything else.
    package var isUsage: Bool

    package init(_ description: String, isUsage: Bool = false) {
        self.description = description
        self.isUsage = isUsage
    }
}
