package import Foundation

/// Sends HTTP requests to AWS. The module `EvenkeelCommands` supplies the implementation.
package protocol AWSTransport: Sendable {
    /// Sends one HTTP request to AWS, and returns the response.
    ///
    /// - Throws: an error if there is no response.
    func send(_ request: AWSRequest) async throws -> AWSResponse
}

package struct AWSRequest: Hashable, Sendable {
    package var method: String
    package var url: URL
    package var headers: [String: String]
    package var body: Data
    package var timeout: Duration

    package init(
        _ method: String,
        _ url: URL,
        headers: [String: String] = [:],
        body: Data = Data(),
        timeout: Duration = .seconds(30)
    ) {
        (self.method, self.url, self.headers, self.body, self.timeout) = (method, url, headers, body, timeout)
    }
}

package struct AWSResponse: Hashable, Sendable {
    package var status: Int
    package var body: Data

    package init(status: Int, body: Data) { (self.status, self.body) = (status, body) }

    var isSuccess: Bool { (200..<300).contains(status) }
    var text: String { String(decoding: body, as: UTF8.self).trimmingCharacters(in: .whitespacesAndNewlines) }
}
