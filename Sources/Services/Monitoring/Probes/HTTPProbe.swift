import HTTP

/// One request, as somebody new would send it.
struct HTTPProbe: Sendable {
    var url: String
    var statuses: ClosedRange<Int>
    var body: String?

    private static let longestBody = 1 << 20
    /// The prober has its own, shorter limit.
    private static let longest: Duration = .seconds(3600)

    func holds(by way: HTTPOptions) async throws -> Bool {
        let request = HTTPRequest(
            .GET,
            url,
            headers: [("User-Agent", "evenkeel-probe")],
            limit: Self.longest,
            logLabel: HTTPLogLabel("probe")
        )
        return try await HTTPClient(way).stream(request) { head, answer in
            guard statuses.contains(head.status) else { return false }
            guard let body else { return true }
            var text: [UInt8] = []
            while text.count < Self.longestBody, let bytes = try await answer.next() { text += bytes }
            return String(decoding: text, as: UTF8.self).contains(body)
        }
    }
}
