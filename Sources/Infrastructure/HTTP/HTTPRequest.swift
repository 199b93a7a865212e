package struct HTTPRequest: Sendable {
    package enum Method: String, Sendable {
        case GET, POST, PUT, PATCH, DELETE
    }

    package var method: Method
    package var url: String
    package var headers: [(name: String, value: String)]
    package var body: [UInt8]?
    /// The timeout for the whole request, from the DNS lookup to the last byte of the response.
    package var timeout: Duration
    /// True if the response may be compressed with gzip. The client decompresses it.
    package var acceptsGzip: Bool
    package var logLabel: HTTPRequestLogDescription

    package init(
        _ method: Method = .GET,
        _ url: String,
        headers: [(name: String, value: String)] = [],
        body: [UInt8]? = nil,
        timeout: Duration,
        acceptsGzip: Bool = false,
        logLabel: HTTPRequestLogDescription = HTTPRequestLogDescription("http")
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

/// The status and headers of a response.
package struct HTTPStatusAndHeaders: Hashable, Sendable {
    package var status = 0
    /// The headers, by lowercase name. If a name repeats, the last value wins.
    package var headers: [String: String] = [:]
}

/// A complete HTTP response.
package struct HTTPResponse: Hashable, Sendable {
    package var head: HTTPStatusAndHeaders
    package var bytes: [UInt8]

    package var status: Int { head.status }
}
