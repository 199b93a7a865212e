package import Foundation
import Support

/// A response of the Docker Engine API.
package struct DockerResponse: Sendable {
    package var status: Int
    package var body: Data

    package init(status: Int, body: Data) { (self.status, self.body) = (status, body) }

    package var isSuccess: Bool { (200..<300).contains(status) }

    /// The error message of the Docker engine, without its gRPC prefix.
    package var message: String {
        let json = tryOrLog { try JSONValue(body) }
        let text = json?["message"].text ?? ""
        let plain = text.isEmpty ? String(decoding: body.prefix(300), as: UTF8.self) : text
        let tail = plain.components(separatedBy: " desc = ").last ?? plain
        return tail.trimmingCharacters(in: .whitespacesAndNewlines)
    }
}
