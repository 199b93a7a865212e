import Foundation
import Logging

/// How a request appears in the debug log.
///
/// The log takes only the host and port from the URL, because the login, the path and the query can be secrets.
package struct HTTPRequestLogDescription: Sendable {
    private let component: String
    private let path: String?
    private let purpose: String?
    let isWatch: Bool

    /// Creates the label of a request in the debug log.
    ///
    /// - Parameters:
    ///   - path: Must contain no secret. Never pass a part of a URL from the user's settings.
    ///   - purpose: The operation's name, for an API that has only one path.
    ///   - isWatch: True for a long stream, whose start is logged too.
    package init(_ component: String, path: String? = nil, purpose: String? = nil, isWatch: Bool = false) {
        (self.component, self.path, self.purpose, self.isWatch) = (component, path, purpose, isWatch)
    }

    func log(_ event: String, of request: HTTPRequest, status: Int?, duration: Duration, error: (any Error)? = nil) {
        guard logger.logLevel <= .debug else { return }
        let url = URLComponents(string: request.url)
        let server = url?.host.map { host in url?.port.map { "\(host):\($0)" } ?? host }
        let fields = [
            "method": request.method.rawValue, "server": server, "path": path, "purpose": purpose,
            "status": status.map(String.init),
        ]
        var metadata = fields.compactMapValues { $0.map(Logger.MetadataValue.string) }
        metadata["duration"] = .stringConvertible(duration)
        logger.debug("\(event)", error: error, metadata: metadata, source: component)
    }
}

private let logger = Logger(label: "evenkeel")

/// Writes an error to the debug log. Use it for errors that Evenkeel ignores and does not show to the user.
func logDropped(_ error: any Error, file: String = #fileID, line: UInt = #line) {
    logger.debug("dropped", error: error, metadata: ["at": "\(file):\(line)"], source: "error")
}
