package import ClusterModel
package import Config
import Foundation

/// What a site forbids its orders. Its reports say so, so that `order make` can refuse such an order before the trip.
package struct SiteLimits: Hashable, Sendable, Codable {
    private var allowsPrograms: Bool
    /// The directories and files from which orders may upload. Nil if the agent reports no restriction.
    private var uploadPaths: [String]?

    package static let programRefusal: LocalizableMessage =
        """
        the order includes a new Evenkeel binary, but the site does not set `orders.allowPrograms: true`; install the \
        binary manually at the site
        """

    package init(_ settings: RemoteAgentSettings) {
        (allowsPrograms, uploadPaths) = (settings.allowsPrograms, settings.uploadFolders + settings.allowedFiles)
    }

    package func refusal(of order: WorkOrder) throws -> LocalizableMessage? {
        if order.newProgram != nil, !allowsPrograms { return Self.programRefusal }
        guard let uploadPaths else { return nil }
        func parts(_ path: String) -> [String] { URL(fileURLWithPath: path).standardized.pathComponents }
        let outside = try order.siteFiles().first { file in
            file.hasPrefix("/") && !uploadPaths.contains { parts(file).starts(with: parts($0)) }
        }
        return outside.map {
            """
            the order would upload \($0), which is outside the site's `orders.uploadFolders`; send the file with the \
            order in a bundle
            """
        }
    }
}
