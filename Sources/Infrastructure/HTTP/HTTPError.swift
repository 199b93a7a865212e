/// The reason why an HTTP request got no complete response.
package enum HTTPError: Error, Hashable {
    /// The URL does not begin with http: or https:.
    case badURL(String)
    /// A local TLS setting is invalid: the client certificate, its key, or the CA file.
    case invalidTLSSettings(String)
    /// The DNS lookup of the server, or of the proxy if there is one, has failed.
    case unknownHost
    /// Connecting to the server, or to the proxy if there is one, has failed.
    ///
    /// - Parameter code: an `errno`; 0 if the system gave none.
    case notConnected(code: Int32)
    /// The proxy did not connect to the server.
    ///
    /// - Parameter status: the proxy's HTTP status; 407 if it needs a login, 0 if unknown.
    case proxyFailed(status: Int)
    case tls(TLSError)
    /// The request timed out.
    ///
    /// - Parameter isSent: true if a connection existed, so the request might have reached the server.
    case timeout(isSent: Bool)
    /// The connection closed before the response was complete.
    ///
    /// - Parameters:
    ///   - code: an `errno`; 0 if the system gave none.
    ///   - isFirst: true if this connection never delivered a response, so the server might have rejected the client.
    case connectionLost(code: Int32, isFirst: Bool)
    /// The response exceeds the size limit.
    case responseTooLarge

    /// The reason why a TLS handshake failed.
    package enum TLSError: Hashable, Sendable {
        /// The server's certificate, or one in its chain, has expired.
        case expired
        /// The certificate is not valid yet, according to the clock of the computer that runs Evenkeel.
        case notYetValid
        /// No trusted CA has signed the certificate.
        case unknownAuthority
        /// The certificate is for another host name.
        case hostNameMismatch
        /// The server rejected the client certificate, or demands one.
        case clientCertificateRejected
        /// The server does not speak TLS.
        case notTLS
        /// The server closed the connection during the handshake.
        case handshakeAborted
        /// Any other error, with OpenSSL's message.
        case other(String)
    }
}
