import Config
import NodeAccess

extension SSHAccessResolver {
    /// Creates the SSH access from the options, then from the settings. Key passphrases are requested on the terminal.
    init(_ settings: Settings, _ site: ClusterOptions) throws {
        var flags = SSHAccessFlags()
        (flags.user, flags.port, flags.identity) = (site.user, site.port, site.identity)
        (flags.knownHosts, flags.acceptNewHostKeys, flags.jumps) = (site.knownHosts, site.acceptNewHostKeys, site.jumps)
        let ask: @Sendable (String) throws -> String = { try SecretPrompt.ask($0) }
        try self.init(settings, flags, ask: SecretPrompt.canAsk ? ask : nil, note: Console.printNote)
    }
}
