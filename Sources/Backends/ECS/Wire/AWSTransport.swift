package import Foundation

/// Carries requests to AWS; the edge has the HTTP client.
package protocol AWSTransport: Sendable {
    /// - Throws: where no answer comes.
    func carry(_ request: AWSRequest) async throws -> AWSResponse
}

package struct AWSRequest: Hashable, Sendable {
    package var method: String
    package var url: URL
    package var headers: [String: String]
    package var body: Data
    /// How long the answer may take.
    package var limit: Duration

    package init(
        _ method: String,
        _ url: URL,
        headers: [String: String] = [:],
        body: Data = Data(),
        limit: Duration = .seconds(30)
    ) {
        (self.method, self.url, self.headers, self.body, self.limit) = (method, url, headers, body, limit)
    }
}

package struct AWSResponse: Hashable, Sendable {
    package var status: Int
    package var body: Data

    package init(status: Int, body: Data) { (self.status, self.body) = (status, body) }

    var isSuccess: Bool { (200..<300).contains(status) }
    var text: String { String(decoding: body, as: UTF8.self).trimmingCharacters(in: .whitespacesAndNewlines) }
}
