import Foundation

/// How a server is reached, and by what it is known to be the right one.
package struct HTTPOptions: Hashable, Sendable {
    /// Who vouches for a server's certificate.
    package enum TLSTrust: Hashable, Sendable {
        /// The machine's authorities, and those in a file of certificates.
        case system(and: String?)
        /// These authorities alone, in PEM.
        case only(String)
        /// Nobody is asked.
        case insecure
    }

    /// A client certificate and its key, in PEM.
    package struct ClientCertificate: Hashable, Sendable {
        package var certificate: String
        package var key: String

        package init(certificate: String, key: String) { (self.certificate, self.key) = (certificate, key) }
    }

    package var trust: TLSTrust
    package var identity: ClientCertificate?
    /// The URL of an HTTP or SOCKS5 proxy; nil for the straight way, whatever the environment says.
    package var proxy: String?
    /// Where to dial instead of the URL's host and port, to which the certificate is held all the same.
    package var connectTo: (host: String, port: Int)? {
        get { connectAddress.map { ($0.host, $0.port) } }
        set { connectAddress = newValue.map { HostAndPort(host: $0.host, port: $0.port) } }
    }
    /// The path of a Unix socket to dial instead.
    package var socket: String?
    /// For a connection, with its handshake.
    package var connectTimeout: Duration
    /// So long nothing may arrive or leave, in whole seconds; nil for any time.
    package var idleTimeout: Duration?
    package var followsRedirects: Bool
    /// Whether each request has a connection of its own, as somebody new would.
    package var usesFreshConnections: Bool
    /// How many requests are under way at once; the others wait.
    package var maxConcurrentRequests: Int?

    private struct HostAndPort: Hashable {
        var host: String
        var port: Int
    }
    private var connectAddress: HostAndPort?

    package init(
        trust: TLSTrust = .system(and: nil),
        identity: ClientCertificate? = nil,
        proxy: String? = nil,
        socket: String? = nil,
        connectTimeout: Duration = .seconds(10),
        idleTimeout: Duration? = nil,
        followsRedirects: Bool = false,
        usesFreshConnections: Bool = false,
        maxConcurrentRequests: Int? = nil
    ) {
        self.trust = trust
        self.identity = identity
        self.proxy = proxy
        self.socket = socket
        self.connectTimeout = connectTimeout
        self.idleTimeout = idleTimeout
        self.followsRedirects = followsRedirects
        self.usesFreshConnections = usesFreshConnections
        self.maxConcurrentRequests = maxConcurrentRequests
    }
}

/// The authorities that this machine trusts.
enum SystemCABundle {
    /// Where Debian, Fedora and its relatives, SUSE, and Alpine keep them in one file.
    private static let knownPaths = [
        "/etc/ssl/certs/ca-certificates.crt", "/etc/pki/tls/certs/ca-bundle.crt", "/etc/ssl/ca-bundle.pem",
        "/etc/ssl/cert.pem",
    ]

    /// Nil where there are none. `SSL_CERT_FILE` names another one, as for every program that uses OpenSSL.
    static let file: String? = {
        let own = ProcessInfo.processInfo.environment["SSL_CERT_FILE"].flatMap { $0.isEmpty ? nil : $0 }
        return own ?? knownPaths.first(where: FileManager.default.fileExists)
    }()

    /// With those of another file, in one text.
    static func joined(with file: String) -> String {
        [self.file, file].compactMap(\.self).compactMap { path -> String? in
            do { return try String(contentsOfFile: path, encoding: .utf8) } catch {
                logDropped(error)
                return nil
            }
        }.joined(separator: "\n")
    }
}
