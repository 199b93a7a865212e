import Config
import NodeAccess

extension SSHAccessResolver {
    /// Determines how to reach the nodes over SSH. Command-line options take precedence over the settings. If a key
    /// needs a passphrase, the user is asked on the terminal.
    init(_ settings: Settings, _ clusterOptions: ClusterOptions) throws {
        var flags = SSHAccessFlags()
        (flags.user, flags.port, flags.identity) = (clusterOptions.user, clusterOptions.port, clusterOptions.identity)
        (flags.knownHosts, flags.acceptNewHostKeys, flags.jumps) = (
            clusterOptions.knownHosts, clusterOptions.acceptNewHostKeys, clusterOptions.jumps
        )
        let ask: @Sendable (String) throws -> String = { try SecretPrompt.ask($0) }
        try self.init(settings, flags, ask: SecretPrompt.canAsk ? ask : nil, note: Console.printNote)
    }
}
