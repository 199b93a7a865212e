/// Where `evenkeel agent` fetches its orders (signed instructions from outside the site), and where it sends its
/// reports.
package struct RemoteAgentSettings: Hashable, Sendable {
    /// The site's name in its reports.
    package var site: String?
    /// The source of the orders: a local folder, a Git URL, or a web folder URL that ends with a slash. Nil for no
    /// orders.
    package var source: String?
    /// The branch with the orders, if the source is a Git repository.
    package var branch: String
    /// The destination of the reports: a folder, a branch of the same repository, or a URL that accepts PUT. Nil for no
    /// reports.
    package var reports: String?
    /// The file that lists the allowed signers.
    package var signers: String?
    /// The number of signatures that an order needs.
    package var approvals: Int
    /// The private key that signs the reports; nil for none.
    package var key: String?
    /// How often the agent checks for new orders.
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
