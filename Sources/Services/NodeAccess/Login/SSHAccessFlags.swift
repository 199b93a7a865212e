/// What somebody says on the command line of the way to machines; it comes before the settings.
package struct SSHAccessFlags: Hashable, Sendable {
    package var user: String?
    package var port: Int?
    /// The private key's file.
    package var identity: String?
    /// The file that lists the servers' keys.
    package var knownHosts: String?
    /// Trust servers that are not listed, and list them.
    package var acceptNewHostKeys = false
    /// Servers on the way, each as `[USER@]HOST[:PORT]`.
    package var jumps: [String] = []

    package init() {}
}
