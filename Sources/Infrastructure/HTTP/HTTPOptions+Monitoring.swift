extension HTTPOptions {
    /// The HTTP options for occasional queries, for example to Prometheus. Redirects are followed.
    package static func forQueries(extraCAFile: String?, proxy: String? = nil) -> HTTPOptions {
        HTTPOptions(trust: .system(and: extraCAFile), proxy: proxy, followsRedirects: true)
    }

    /// The HTTP options for availability probes. Each request opens a new connection, so that the probe sees the
    /// service as a new client would.
    package static func forProbes(extraCAFile: String?) -> HTTPOptions {
        HTTPOptions(trust: .system(and: extraCAFile), usesFreshConnections: true)
    }
}
