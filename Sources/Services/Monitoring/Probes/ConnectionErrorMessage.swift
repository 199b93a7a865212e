import Config
import Foundation
import HTTP
import NIOCore
import NIOPosix

/// Why there is no connection to a server, or no answer.
package struct ConnectionErrorMessage: CustomStringConvertible {
    package let description: String

    /// Nil for an error of another kind.
    package init?(_ error: any Error, to place: String) {
        let server = place.urlWithoutSecrets
        switch error {
        case let error as NIOConnectionError:
            let tries = error.connectionErrors.map(\.error)
            let isSilent = tries.contains { $0 is ChannelError }
            description =
                tries.isEmpty
                ? "\(server) has no address" : "\(server) \(isSilent ? "does not answer" : "refuses the connection")"
        case is IOError: description = "\(server) refuses the connection"
        case is ChannelError: description = "\(server) does not answer"
        case let error as HTTPError: description = Self.words(for: error, server)
        default: return nil
        }
    }

    private static func words(for trouble: HTTPError, _ server: String) -> String {
        switch trouble {
        case .badURL(let url): "\(url.urlWithoutSecrets) is no URL: write it as https://HOST"
        case .unusable(let what): what
        case .unknownHost: "\(server) has no address"
        case .notConnected(ECONNREFUSED), .notConnected(0): "\(server) refuses the connection"
        case .notConnected(let code): "\(server): \(String(cString: strerror(code)))"
        case .notLed(407): "\(server): the proxy wants a login: write it into the proxy's URL"
        case .notLed: "\(server): the proxy does not lead there"
        case .tls(.unknownAuthority):
            "\(server): its certificate is not trusted: name the file of its authority as `ca` in the settings"
        case .tls(let fault): "\(server): \(words(for: fault))"
        case .silence: "\(server) does not answer"
        case .lost: "\(server) ended the connection before the answer was complete"
        case .tooLong: "\(server) answers with more than can be read"
        }
    }

    private static func words(for fault: HTTPError.TLSError) -> String {
        switch fault {
        case .expired: "its certificate has expired: renew it"
        case .notYetValid: "its certificate is not valid yet: is this machine's clock right?"
        case .unknownAuthority: "its certificate is not trusted"
        case .otherName: "its certificate is made out to another name: use that one in the URL"
        case .identityRefused: "it wants a client certificate"
        case .otherProtocol: "it does not speak TLS: write the URL with http:"
        case .brokenOff: "it broke off the TLS handshake"
        case .other(let reason): "TLS failed: \(reason)"
        }
    }
}
