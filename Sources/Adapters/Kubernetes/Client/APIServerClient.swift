import BackendAPI
import ClusterModel
import Foundation
import HTTP
import Support

/// Sends authenticated requests to one API server, and turns errors into one-line messages.
final class APIServerClient: Sendable {
    let connection: any APIConnection
    let time: any WallClock
    private let baseURL: String
    private let options: HTTPOptions
    private let userAgent: String
    private let plugin: PluginCredentialCache?

    var server: String { connection.name }
    var config: Kubeconfig { connection.config }

    /// Creates a client for the API server behind this connection.
    ///
    /// - Parameter plugin: the credentials of the kubeconfig's plugin, if it has one.
    /// - Throws: `ClusterAPIError` if a certificate or key cannot be read.
    init(_ connection: any APIConnection, plugin: PluginCredentialCache?, userAgent: String, time: any WallClock) throws
    {
        self.connection = connection
        self.time = time
        self.userAgent = userAgent
        var options = HTTPOptions(
            trust: try KubeconfigTLS.trust(of: connection.config),
            identity: try KubeconfigTLS.identity(of: connection.config),
            proxy: connection.config.proxy
        )
        (baseURL, options.connectTo) = Self.connectTarget(connection)
        self.options = options
        self.plugin = plugin
    }

    func close() async { await connection.close() }

    /// Returns the base URL, and the address to connect to if that differs. The server's certificate must match the
    /// URL's host.
    private static func connectTarget(
        _ connection: any APIConnection
    ) -> (root: String, place: (host: String, port: Int)?) {
        let server =
            connection.config.server.hasSuffix("/")
            ? String(connection.config.server.dropLast()) : connection.config.server
        guard var url = URLComponents(string: server), let own = connection.config.address else { return (server, nil) }
        let name = connection.config.serverName ?? own.host
        let address = connection.address ?? own
        if name == own.host, address == own { return (server, nil) }
        url.host = name.contains(":") ? "[\(name)]" : name
        return (url.string ?? server, (address.host, address.port))
    }

    /// Sends a request and reads the whole response, also for an error status.
    ///
    /// - Throws: `RequestFailure` if there is no response.
    func exchange(_ request: APITransport.Request) async throws -> APITransport.Response {
        try await authenticated(request, isUnauthorized: { $0.status == 401 }) { client, message in
            let answer = try await client.send(message)
            return APITransport.Response(answer.head, answer.bytes)
        }
    }

    /// Sends a request, and passes each line of the response to `onLine` until that returns false.
    ///
    /// - Returns: the response if its status is not 200, otherwise nil.
    func stream(
        _ request: APITransport.Request,
        opened: () -> Void,
        _ onLine: ([UInt8]) async throws -> Bool
    ) async throws -> APITransport.Response? {
        try await authenticated(request, isUnauthorized: { $0?.status == 401 }) { client, message in
            try await client.stream(message) { head, body in
                guard head.status == 200 else { return APITransport.Response(head, try await body.readToEnd()) }
                opened()
                try await body.forEachLine(onLine)
                return nil
            }
        }
    }

    /// Sends a request with `send`. After a 401, retries once with new credentials from the kubeconfig's credential
    /// plugin or token file.
    private func authenticated<Value>(
        _ request: APITransport.Request,
        isUnauthorized: (Value) -> Bool,
        _ send: (HTTPClient, HTTPRequest) async throws -> Value
    ) async throws -> Value {
        try await mappingErrors {
            let (client, message, credential) = try await prepare(request)
            let answer = try await send(client, message)
            if isUnauthorized(answer), config.withholdsCredentials { throw credentialsWithheldFailure }
            guard isUnauthorized(answer), credential != nil || config.tokenFile != nil else { return answer }
            DebugLog.retry("kubernetes", attempt: 1, reason: "the credentials were rejected")
            if let credential { await plugin?.invalidate(credential) }
            let (secondClient, secondMessage, _) = try await prepare(request)
            return try await send(secondClient, secondMessage)
        }
    }

    private func mappingErrors<Value>(_ body: () async throws -> Value) async throws -> Value {
        do {
            return try await body()
        } catch let error as HTTPError {
            try Task.checkCancellation()
            throw await failure(error)
        }
    }

    /// Builds the HTTP client and the request, with the user's credentials.
    private func prepare(
        _ request: APITransport.Request
    ) async throws -> (HTTPClient, HTTPRequest, PluginCredential?) {
        let credential = try await plugin?.credential(mayWait: request.waitsForCredential)
        var headers = [("User-Agent", userAgent), ("Accept", request.accept)]
        if let token = try credential == nil ? token() : credential?.token {
            headers.append(("Authorization", "Bearer \(token)"))
        } else if let basic = config.basicAuthorization {
            headers.append(("Authorization", basic))
        }
        headers +=
            request.impersonatedUser.map { [("Impersonate-User", $0)] }
            ?? config.impersonationHeaders.map { ($0.name, $0.value) }
        if request.json != nil { headers.append(("Content-Type", request.contentType)) }
        if let upgrade = request.upgrade { headers += [("Connection", "Upgrade"), ("Upgrade", upgrade)] }
        let message = HTTPRequest(
            request.method,
            baseURL + request.path,
            headers: headers,
            body: request.json.map { Array($0.utf8) },
            timeout: request.timeout,
            acceptsGzip: request.acceptsGzip,
            logLabel: HTTPRequestLogDescription(
                "kubernetes",
                path: request.path,
                isWatch: request.path.contains("watch=")
            )
        )
        var options = options
        if let identity = credential?.identity { options.identity = identity }
        return (HTTPClient(options), message, credential)
    }

    private func token() throws -> String? {
        guard let file = config.tokenFile else { return config.token }
        guard let data = FileManager.default.contents(atPath: file) else {
            throw RequestFailure(
                error: .refused("cannot read the token file \(file); check that it still exists")
            )
        }
        return String(decoding: data, as: UTF8.self).trimmingCharacters(in: .whitespacesAndNewlines)
    }

    /// True if the server rejects the client certificate, or demands one.
    var isClientCertificateRejected: Bool {
        get async {
            // The request below cannot send a credential plugin's certificate. With a plugin, the server's answer would
            // prove nothing.
            guard baseURL.hasPrefix("https"), plugin == nil else { return false }
            return await tryOrLog {
                try await HTTPClient(options).isClientCertificateRejected(by: baseURL, within: .seconds(2))
            } ?? false
        }
    }

    /// The expiry time of the certificate that the server presents now. Nil if it presents none.
    func certificateExpiry() async -> Instant? {
        let certificate = await tryOrLog { try await HTTPClient(options).certificate(of: baseURL, within: .seconds(5)) }
        return tryOrLog {
            try certificate.flatMap { try KubeconfigTLS.expiry(of: Kubeconfig.PEMData(pem: $0, source: server)) }
        }
    }
}

extension APITransport.Response {
    fileprivate init(_ head: HTTPStatusAndHeaders, _ bytes: [UInt8]) {
        self.init(status: head.status, headers: head.headers, bytes: bytes)
    }
}
