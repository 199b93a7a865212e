/// Why something that a person asked for is not done, in one line: what, where, and what to do.
package struct UserError: Error, Hashable, Sendable, CustomStringConvertible {
    package var description: String
    /// The command line or a file that it names is wrong; nothing else was looked at.
    package var isUsage: Bool

    package init(_ description: String, isUsage: Bool = false) {
        self.description = description
        self.isUsage = isUsage
    }
}
