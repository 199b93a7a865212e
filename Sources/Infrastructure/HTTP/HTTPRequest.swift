/// What is asked of a server.
package struct HTTPRequest: Sendable {
    package enum Method: String, Sendable {
        case GET, POST, PUT, PATCH, DELETE
    }

    package var method: Method
    package var url: String
    package var headers: [(name: String, value: String)]
    /// Nil for none.
    package var body: [UInt8]?
    /// For the whole exchange, from the search for the server to the last byte of its answer.
    package var timeout: Duration
    /// Whether the answer may come packed; it is unpacked on its way.
    package var acceptsGzip: Bool
    package var logLabel: HTTPLogLabel

    package init(
        _ method: Method = .GET,
        _ url: String,
        headers: [(name: String, value: String)] = [],
        body: [UInt8]? = nil,
        timeout: Duration,
        acceptsGzip: Bool = false,
        logLabel: HTTPLogLabel = HTTPLogLabel("http")
    ) {
        self.method = method
        self.url = url
        self.headers = headers
        self.body = body
        self.timeout = timeout
        self.acceptsGzip = acceptsGzip
        self.logLabel = logLabel
    }
}

/// How an answer begins.
package struct HTTPStatusAndHeaders: Hashable, Sendable {
    package var status = 0
    /// By name in lower case; of several with one name the last.
    package var headers: [String: String] = [:]
}

/// An answer that was read to its end.
package struct HTTPResponse: Hashable, Sendable {
    package var head: HTTPStatusAndHeaders
    package var bytes: [UInt8]

    package var status: Int { head.status }
}
