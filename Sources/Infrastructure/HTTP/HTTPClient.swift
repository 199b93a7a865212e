import Foundation

/// Asks servers over HTTP/1.1, by libcurl. Connections are kept for the next request that goes the same way.
package struct HTTPClient: Sendable {
    package var options: HTTPOptions

    package init(_ options: HTTPOptions = HTTPOptions()) { self.options = options }

    /// Sends a request and reads the whole answer.
    ///
    /// - Parameter size: how many bytes the answer may have.
    /// - Throws: ``HTTPTrouble``.
    package func exchange(_ request: HTTPRequest, upTo size: Int = 512 << 20) async throws -> HTTPResponse {
        try await transfer(request, .buffered(limit: size)) { transfer in
            let head = try await transfer.head()
            return HTTPResponse(head: head, bytes: try await transfer.rest())
        }
    }

    /// Sends a request and hands over its answer as it comes; when `body` returns, the rest is not waited for.
    ///
    /// - Throws: ``HTTPTrouble``.
    package func stream<Value>(
        _ request: HTTPRequest,
        _ body: (HTTPStatusAndHeaders, HTTPBodyStream) async throws -> Value
    ) async throws -> Value {
        let start = ContinuousClock.now
        return try await transfer(request, .streaming) { transfer in
            let head = try await transfer.head()
            if request.logLabel.isWatch {
                request.logLabel.log(
                    "watch-started",
                    of: request,
                    status: head.status,
                    duration: start.duration(to: .now)
                )
            }
            return try await body(head, HTTPBodyStream(transfer: transfer))
        }
    }

    /// The certificate that a server shows, in PEM, trusted or not.
    ///
    /// - Throws: ``HTTPTrouble``.
    package func certificate(of url: String, within timeout: Duration) async throws -> String? {
        var unverified = self
        unverified.options.trust = .insecure
        return try await unverified.transfer(HTTPRequest(.GET, url, timeout: timeout), .serverCertificate) { transfer in
            try await transfer.end()
            return transfer.certificate
        }
    }

    /// Whether a server turns us away for our certificate, or for the lack of one. With TLS 1.3 it says so only once the
    /// request is on its way, and the words are lost where the connection breaks under that.
    package func isClientCertificateRejected(by url: String, within timeout: Duration) async throws -> Bool {
        do {
            try await transfer(HTTPRequest(.GET, url, timeout: timeout), .handshakeOnly) { try await $0.end() }
            return false
        } catch let error as HTTPError {
            return error == .tls(.clientCertificateRejected)
        }
    }

    private func transfer<Value>(
        _ request: HTTPRequest,
        _ mode: HTTPTransfer.Mode,
        _ body: (HTTPTransfer) async throws -> Value
    ) async throws -> Value {
        guard ["http://", "https://"].contains(where: { request.url.lowercased().hasPrefix($0) }) else {
            throw HTTPError.badURL(request.url)
        }
        if case .system(let file?) = options.trust, !FileManager.default.isReadableFile(atPath: file) {
            throw HTTPError.invalidTLSSettings("\(file) cannot be read")
        }
        let transfer = HTTPTransfer(request, options, mode)
        CurlThread.shared.submit(.start(transfer))
        defer { CurlThread.shared.submit(.remove(transfer)) }
        let start = ContinuousClock.now
        func log(_ error: (any Error)?) {
            let event = request.logLabel.isWatch ? "watch-ended" : "request"
            request.logLabel.log(
                event,
                of: request,
                status: transfer.status,
                duration: start.duration(to: .now),
                error: error
            )
        }
        do {
            let value = try await body(transfer)
            log(nil)
            return value
        } catch {
            log(error)
            throw error
        }
    }
}

/// An answer's bytes as they arrive.
package struct HTTPBodyStream: Sendable {
    let transfer: HTTPTransfer

    /// Some more of them; nil after the last.
    ///
    /// - Throws: ``HTTPTrouble``.
    package func next() async throws -> [UInt8]? { try await transfer.next() }

    /// What is left.
    ///
    /// - Throws: ``HTTPTrouble``.
    package func rest() async throws -> [UInt8] {
        var all: [UInt8] = []
        while let bytes = try await next() { all += bytes }
        return all
    }

    /// Hands over the lines as they arrive, until `take` answers false. Empty ones are left out, and a last one without its
    /// end.
    ///
    /// - Throws: ``HTTPTrouble``, and what `take` throws.
    package func eachLine(_ take: ([UInt8]) async throws -> Bool) async throws {
        var partialLine: [UInt8] = []
        while let bytes = try await next() {
            var start = bytes.startIndex
            while let end = bytes[start...].firstIndex(of: UInt8(ascii: "\n")) {
                let line = partialLine + bytes[start..<end]
                partialLine = []
                start = end + 1
                if !line.isEmpty, try await !take(line) { return }
            }
            partialLine += bytes[start...]
        }
    }
}
