/// How `evenkeel agent` gets its orders, and where its reports go.
package struct RemoteAgentSettings: Hashable, Sendable {
    /// The site's name in its reports.
    package var site: String?
    /// A folder with orders, the URL of a Git repository, or that of a folder on a web server, which ends with a slash; nil for
    /// no orders.
    package var source: String?
    /// With a repository: the branch that has the orders.
    package var branch: String
    /// A folder, a branch of the same repository, or a URL that takes files by PUT; nil for no reports.
    package var reports: String?
    /// The file that lists who may sign.
    package var signers: String?
    /// How many of them must have signed.
    package var approvals: Int
    /// The private key that signs the reports; nil for none.
    package var key: String?
    /// How often the agent looks.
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

    /// Whether `from` is a folder on a web server.
    package var isWebFolder: Bool {
        guard let source else { return false }
        return source.hasSuffix("/") && ["http://", "https://"].contains(where: source.hasPrefix)
    }

    /// Whether `from` is a repository, and not a folder.
    package var isRepository: Bool {
        guard let source, !isWebFolder else { return false }
        return source.contains("://") || source.hasSuffix(".git") || source.prefix { $0 != "/" }.contains(":")
    }
}
