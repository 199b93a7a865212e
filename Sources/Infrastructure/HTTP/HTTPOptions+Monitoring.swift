extension HTTPOptions {
    /// For a question now and then, which follows where the answer leads.
    ///
    /// - Parameters:
    ///   - authorities: a file of certificate authorities that are trusted besides the machine's; nil for none.
    ///   - proxy: its URL; nil for the straight way.
    package static func forQueries(trusting authorities: String?, proxy: String? = nil) -> HTTPOptions {
        HTTPOptions(trust: .system(and: authorities), proxy: proxy, followsRedirects: true)
    }

    /// For probes, whose looks are good or bad at the moment at which they are begun, as for somebody who is new.
    package static func forProbes(trusting authorities: String?) -> HTTPOptions {
        HTTPOptions(trust: .system(and: authorities), usesFreshConnections: true)
    }
}
