import Config
import NodeAccess

extension SSHAccessResolver {
    /// The ways that the options and then the settings name; passphrases are asked for on the terminal.
    init(_ settings: Settings, _ site: ClusterOptions) throws {
        var flags = SSHAccessFlags()
        (flags.user, flags.port, flags.identity) = (site.user, site.port, site.identity)
        (flags.knownHosts, flags.acceptNewHostKeys, flags.jumps) = (site.knownHosts, site.acceptNewHostKeys, site.jumps)
        let ask: @Sendable (String) throws -> String = { try SecretPrompt.ask($0) }
        try self.init(settings, flags, ask: SecretPrompt.canAsk ? ask : nil, note: Console.printNote)
    }
}
