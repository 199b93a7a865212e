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
                ? "\(server) has no address" : "\(server) \(isSilent ? "does not answer" : "refuses the connection")"
        case is IOError: description = "\(server) refuses the connection"
        case is ChannelError: description = "\(server) does not answer"
        case let error as HTTPError: description = Self.text(for: error, server)
        default: return nil
        }
    }

    private static func text(for trouble: HTTPError, _ server: String) -> String {
        switch trouble {
        case .badURL(let url): "\(url.urlWithoutSecrets) is no URL: write it as https://HOST"
        case .invalidTLSSettings(let what): what
        case .unknownHost: "\(server) has no address"
        case .notConnected(ECONNREFUSED), .notConnected(0): "\(server) refuses the connection"
        case .notConnected(let code): "\(server): \(String(cString: strerror(code)))"
        case .proxyFailed(407): "\(server): the proxy wants a login: write it into the proxy's URL"
        case .proxyFailed: "\(server): the proxy does not lead there"
        case .tls(.unknownAuthority):
            "\(server): its certificate is not trusted: name the file of its authority as `ca` in the settings"
        case .tls(let tlsError): "\(server): \(text(for: tlsError))"
        case .timeout: "\(server) does not answer"
        case .connectionLost: "\(server) ended the connection before the answer was complete"
        case .responseTooLarge: "\(server) answers with more than can be read"
        }
    }

    private static func text(for error: HTTPError.TLSError) -> String {
        switch error {
        case .expired: "its certificate has expired: renew it"
        case .notYetValid: "its certificate is not valid yet: is this machine's clock right?"
        case .unknownAuthority: "its certificate is not trusted"
        case .hostNameMismatch: "its certificate is made out to another name: use that one in the URL"
        case .clientCertificateRejected: "it wants a client certificate"
        case .notTLS: "it does not speak TLS: write the URL with http:"
        case .handshakeAborted: "it broke off the TLS handshake"
        case .other(let reason): "TLS failed: \(reason)"
        }
    }
}
