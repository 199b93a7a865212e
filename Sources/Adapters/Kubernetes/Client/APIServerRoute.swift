import Foundation

/// A route to one of a cluster's API servers: direct, or through an SSH tunnel.
package protocol APIServerRoute: Sendable {
    /// The machine or address that the route uses, for messages.
    var name: String { get }

    /// Opens a connection to the API server. Called again if the previous connection is broken.
    ///
    /// - Throws: `ClusterAPIError`; `.unreachable` if a retry might succeed. Or an ``APIRouteLoginError``.
    func open() async throws -> any APIConnection

    /// Permanently closes everything that the route keeps open between connections, such as an SSH connection.
    func close() async
}

/// A route that has worked before refuses Evenkeel's login. A retry might succeed, and the API server might be up.
package struct APIRouteLoginError: Error, CustomStringConvertible {
    package let description: String

    package init(_ description: String) { self.description = description }
}

/// An open connection to one API server, made by an `APIServerRoute`.
package protocol APIConnection: Sendable {
    /// The server's URL and the user's credentials.
    var config: Kubeconfig { get }
    /// If set, the client connects to this address instead of the host and port in the server's URL. The server's
    /// certificate must still match the URL.
    var address: APIServerHostAndPort? { get }
    /// The server's name in messages.
    var name: String { get }

    /// True if the connection is still usable. Checked after a request has failed.
    func isOpen() async -> Bool
    /// Returns the reason why the SSH tunnel last failed to connect to the API server, and clears the stored reason.
    /// Nil if there is none.
    func takeFailure() -> String?
    func close() async
}

package struct APIServerHostAndPort: Hashable, Sendable {
    package var host: String
    package var port: Int

    package init(host: String, port: Int) {
        self.host = host
        self.port = port
    }
}

/// A direct connection from the computer that runs Evenkeel to an API server, without a tunnel.
struct DirectAPIServerRoute: APIServerRoute, APIConnection {
    let config: Kubeconfig

    var name: String { Self.displayName(config.server) }
    var address: APIServerHostAndPort? { nil }

    func open() async throws -> any APIConnection { self }
    func isOpen() async -> Bool { true }
    func takeFailure() -> String? { nil }
    func close() async {}

    /// The server's URL as shown to users, without a trailing slash.
    private static func displayName(_ server: String) -> String {
        let shown = Kubeconfig.redacted(server)
        return shown.hasSuffix("/") ? String(shown.dropLast()) : shown
    }
}

extension Kubeconfig {
    /// Returns one direct route for each API server URL in `endpoints`. If `endpoints` is empty, returns one route to
    /// the kubeconfig's server.
    package func routes(to endpoints: [String] = []) -> [any APIServerRoute] {
        if endpoints.isEmpty { return [DirectAPIServerRoute(config: self)] }
        return endpoints.map { endpoint in
            var config = self
            config.server = endpoint
            if server.lowercased().hasPrefix("https:") { config.withholdCredentialsWithoutTLS() }
            return DirectAPIServerRoute(config: config)
        }
    }

    /// The host and port of the server's URL. Nil if the URL is invalid.
    package var address: APIServerHostAndPort? {
        guard let url = URL(string: server), let host = url.host() else { return nil }
        return APIServerHostAndPort(host: host, port: url.port ?? (url.scheme == "http" ? 80 : 443))
    }
}
