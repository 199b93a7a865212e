package import Foundation

/// The settings of `evenkeel agent`, which maintains a cluster that accepts no connections from outside. The agent
/// fetches signed instructions and sends reports.
package struct RemoteAgentSettings: Hashable, Sendable {
    /// The name of the agent's location, such as a factory. The agent's reports carry this name.
    package var site: String?
    /// Where the agent fetches its signed instructions: a local folder, a Git URL, or a web URL that ends with a slash.
    /// Nil if it fetches none.
    package var source: String?
    /// The Git branch that contains the agent's signed instructions. Used only if `source` is a Git repository.
    package var branch: String
    /// A folder, a URL that accepts PUT, or a branch of the Git repository in `source`. Nil if the agent sends no
    /// reports.
    package var reportDestination: String?
    /// The file that lists who may sign instructions for the agent.
    package var signersFile: String?
    /// The number of signatures that an instruction needs before the agent executes it.
    package var requiredSignatures: Int
    /// The private key that signs the reports; nil for a key that the agent generates.
    package var reportSigningKey: String?
    /// How often the agent checks for new signed instructions.
    package var pollInterval: Duration
    /// True if an order may replace the agent's executable, which then is bound by none of the other limits.
    package var allowsPrograms = false
    /// False if the run of an order uses neither `nodeCommands` nor `resetCommand`.
    package var allowsNodeCommands = true
    /// The folders of the site from which orders may upload, besides their own bundles.
    package var uploadFolders: [String] = []
    /// The files of the site that orders may upload in any case, even if they are secrets.
    package var allowedFiles: [String] = []
    /// After this time without a report, the desk counts the site as silent.
    package var silentAfter = Duration.seconds(2 * 3600)
    /// True if the report and the evidence of each month may leave the site. They have real names.
    package var sendsMonthlyReports = false
    /// True if the output of a failed node's steps may leave the site.
    package var sendsLogs = false
    /// True if the site's plan for an order may leave the site. It has real names.
    package var sendsPlans = false
    /// The time zone of the monthly reports. Nil for that of the agent's computer.
    package var timeZone: TimeZone?

    package init(
        site: String? = nil,
        source: String? = nil,
        branch: String = "orders",
        reportDestination: String? = nil,
        signersFile: String? = nil,
        requiredSignatures: Int = 1,
        reportSigningKey: String? = nil,
        pollInterval: Duration = .seconds(300)
    ) {
        (self.site, self.source, self.branch, self.reportDestination) = (site, source, branch, reportDestination)
        (self.signersFile, self.requiredSignatures, self.reportSigningKey, self.pollInterval) = (
            signersFile, requiredSignatures, reportSigningKey, pollInterval
        )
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
