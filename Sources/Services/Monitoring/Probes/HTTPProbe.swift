import HTTP

/// An HTTP probe: one GET request, with the expected status codes and body text.
struct HTTPProbe: Sendable {
    var url: String
    var statuses: ClosedRange<Int>
    var body: String?

    private static let maxBodyBytes = 1 << 20
    /// The timeout of the HTTP request. The caller of the probe applies its own, shorter timeout. So this value is very
    /// long, and never expires in practice.
    private static let requestTimeout: Duration = .seconds(3600)

    func succeeds(with options: HTTPOptions) async throws -> Bool {
        let request = HTTPRequest(
            .GET,
            url,
            headers: [("User-Agent", "evenkeel-probe")],
            timeout: Self.requestTimeout,
            logLabel: HTTPRequestLogDescription("probe")
        )
        return try await HTTPClient(options).stream(request) { head, stream in
            guard statuses.contains(head.status) else { return false }
            guard let body else { return true }
            var text: [UInt8] = []
            while text.count < Self.maxBodyBytes, let bytes = try await stream.next() { text += bytes }
            return String(decoding: text, as: UTF8.self).contains(body)
        }
    }
}
