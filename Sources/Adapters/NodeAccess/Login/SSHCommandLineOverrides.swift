/// The SSH options from the command line. They override the settings file.
package struct SSHCommandLineOverrides: Hashable, Sendable {
    package var user: String?
    package var port: Int?
    /// The path of the private key.
    package var identity: String?
    /// The path of the `known_hosts` file.
    package var knownHosts: String?
    /// If true, servers that are not in `known_hosts` are trusted and added to it.
    package var acceptNewHostKeys = false
    /// The jump hosts, each as `[USER@]HOST[:PORT]`.
    package var jumps: [String] = []

    package init() {}
}
