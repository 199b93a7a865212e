import Config
import Foundation
import HTTP
import NIOCore
import NIOPosix

/// A message for the user about a failed connection or a missing response.
package struct ConnectionErrorMessage: CustomStringConvertible {
    package let description: String

    /// Creates the message for an error that occurred while connecting to `address`. Nil if the error is not a
    /// connection error.
    package init?(_ error: any Error, to address: String) {
        let server = address.urlWithoutSecrets
        switch error {
        case let error as NIOConnectionError:
            let attemptErrors = error.connectionErrors.map(\.error)
            let isSilent = attemptErrors.contains { $0 is ChannelError }
            description =
                attemptErrors.isEmpty
                ? "cannot resolve \(server)" : "\(server) \(isSilent ? "is not responding" : "refused the connection")"
        case is IOError: description = "\(server) refused the connection"
        case is ChannelError: description = "\(server) is not responding"
        case let error as HTTPError: description = Self.text(for: error, server)
        default: return nil
        }
    }

    private static func text(for trouble: HTTPError, _ server: String) -> String {
        switch trouble {
        case .badURL(let url): "the URL `\(url.urlWithoutSecrets)` is invalid; write it in the form https://HOST"
        case .invalidTLSSettings(let what): what
        case .unknownHost: "cannot resolve \(server)"
        case .notConnected(ECONNREFUSED), .notConnected(0): "\(server) refused the connection"
        case .notConnected(let code): "\(server): \(String(cString: strerror(code)))"
        case .proxyFailed(407): "the proxy for \(server) requires authentication; add credentials to the proxy URL"
        case .proxyFailed: "\(server) is unreachable through the proxy"
        case .tls(.unknownAuthority):
            "the certificate of \(server) is not trusted; set `ca` in the config to the server's CA file"
        case .tls(let tlsError): "\(server): \(text(for: tlsError))"
        case .timeout: "\(server) is not responding"
        case .connectionLost: "\(server) closed the connection before the response was complete"
        case .responseTooLarge: "\(server) sent a response that is too large"
        }
    }

    private static func text(for error: HTTPError.TLSError) -> String {
        switch error {
        case .expired: "the server's certificate has expired and must be renewed"
        case .notYetValid: "the server's certificate is not valid yet; check this host's clock"
        case .unknownAuthority: "the server's certificate is not trusted"
        case .hostNameMismatch:
            "the server's certificate was issued for a different hostname; use that hostname in the URL"
        case .clientCertificateRejected: "the server requires a client certificate"
        case .notTLS: "the server does not use TLS; use an http:// URL"
        case .handshakeAborted: "connection closed during the TLS handshake"
        case .other(let reason): "TLS failed: \(reason)"
        }
    }
}
