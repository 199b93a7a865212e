extension HTTPOptions {
    /// The HTTP options for occasional queries, for example to Prometheus. Redirects are followed.
    ///
    /// - Parameters:
    ///   - authorities: a file of CA certificates to trust in addition to the system's; nil for none.
    ///   - proxy: the proxy's URL; nil for a direct connection.
    package static func forQueries(trusting authorities: String?, proxy: String? = nil) -> HTTPOptions {
        HTTPOptions(trust: .system(and: authorities), proxy: proxy, followsRedirects: true)
    }

    /// The HTTP options for availability probes. Each request opens a new connection, so that the probe sees the
    /// service as a new client would.
    package static func forProbes(trusting authorities: String?) -> HTTPOptions {
        HTTPOptions(trust: .system(and: authorities), usesFreshConnections: true)
    }
}
