/// Why there is no answer, or no whole one.
package enum HTTPError: Error, Hashable {
    /// Not a URL that begins with http: or https:.
    case badURL(String)
    /// The machine's own settings do not do: a certificate, a key or a file of authorities.
    case invalidTLSSettings(String)
    /// No address belongs to the name: the proxy's where there is one.
    case unknownHost
    /// There is no connection, to the proxy where there is one.
    ///
    /// - Parameter code: an `errno`; 0 where the system gave none.
    case notConnected(code: Int32)
    /// The proxy made no connection.
    ///
    /// - Parameter status: what it answered; 0 where it did not say, 407 where it wants a login.
    case proxyFailed(status: Int)
    case tls(TLSError)
    /// Time was up.
    ///
    /// - Parameter isSent: whether there was a connection, so that the request may have arrived.
    case timeout(isSent: Bool)
    /// The connection ended before the answer did.
    ///
    /// - Parameters:
    ///   - code: an `errno`; 0 where the system gave none.
    ///   - isFirst: nothing had ever come over this connection, so that the server may not have liked us at all.
    case connectionLost(code: Int32, isFirst: Bool)
    /// The answer is longer than the request allows.
    case responseTooLarge

    /// Why a handshake failed.
    package enum TLSError: Hashable, Sendable {
        /// The server's certificate, or one of those that vouch for it, is over.
        case expired
        /// By this machine's clock.
        case notYetValid
        /// No known authority vouches for it.
        case unknownAuthority
        /// It is made out to others.
        case hostNameMismatch
        /// The server did not take our certificate, or wants one.
        case clientCertificateRejected
        /// What answers speaks something else.
        case notTLS
        /// The server ended the connection amid the handshake.
        case handshakeAborted
        /// In OpenSSL's words.
        case other(String)
    }
}
