/// The settings of `evenkeel agent`. The agent maintains a cluster that accepts no connections from outside. These
/// settings say where the agent fetches its signed instructions, and where it sends its reports.
package struct RemoteAgentSettings: Hashable, Sendable {
    /// The name of the agent's location, such as a factory. The agent's reports carry this name.
    package var site: String?
    /// Where the agent fetches its orders (signed instructions): a local folder, a Git URL, or a web folder URL that
    /// ends with a slash. Nil if the agent fetches no orders.
    package var source: String?
    /// The Git branch that contains the agent's signed instructions. Used only if `source` is a Git repository.
    package var branch: String
    /// Where the agent sends its reports: a folder, a URL that accepts PUT, or a branch of the Git repository in
    /// `source`. Nil if the agent sends no reports.
    package var reports: String?
    /// The file that lists who may sign instructions for the agent.
    package var signers: String?
    /// The number of signatures that an instruction needs before the agent executes it.
    package var approvals: Int
    /// The private key that signs the reports; nil for none.
    package var key: String?
    /// How often the agent checks for new signed instructions.
    package var pollInterval: Duration

    package init(
        site: String? = nil,
        source: String? = nil,
        branch: String = "orders",
        reports: String? = nil,
        signers: String? = nil,
        approvals: Int = 1,
        key: String? = nil,
        pollInterval: Duration = .seconds(300)
    ) {
        (self.site, self.source, self.branch, self.reports) = (site, source, branch, reports)
        (self.signers, self.approvals, self.key, self.pollInterval) = (signers, approvals, key, pollInterval)
    }

    /// True if `source` is a folder on a web server.
    package var isWebFolder: Bool {
        guard let source else { return false }
        return source.hasSuffix("/") && ["http://", "https://"].contains(where: source.hasPrefix)
    }

    /// True if `source` is a Git repository.
    package var isRepository: Bool {
        guard let source, !isWebFolder else { return false }
        return source.contains("://") || source.hasSuffix(".git") || source.prefix { $0 != "/" }.contains(":")
    }
}
