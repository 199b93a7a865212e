/// An error for the user, in one line: what failed, where, and how to fix it.
package struct UserError: Error, Hashable, Sendable, CustomStringConvertible {
    package var description: String
    /// True for a usage error: the command line is wrong, or a file that the command line names is wrong. A command
    /// stops at a usage error before it checks anything else.
    package var isUsage: Bool

    package init(_ description: String, isUsage: Bool = false) {
        self.description = description
        self.isUsage = isUsage
    }
}
