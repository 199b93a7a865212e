import Synchronization

/// The state of one HTTP request, shared by the libcurl thread and the task that waits for the response.
final class HTTPTransfer: Sendable {
    enum ResponseHandling: Hashable {
        /// Buffers the whole response, up to `limit` bytes.
        case buffered(limit: Int)
        /// Streams the response as it arrives.
        case streaming
        /// Only fetches the server's certificate.
        case serverCertificate
        /// Does a TLS 1.2 handshake and nothing else. This tests whether the server accepts the client certificate.
        case handshakeOnly
    }

    /// The result when libcurl passes newly received bytes to the transfer's buffer.
    enum BufferWriteResult {
        case accepted
        /// The buffer is full. libcurl must pause, and deliver the bytes again later.
        case paused
        /// The response exceeds the size limit.
        case tooLarge
    }

    /// What the task that reads the response is waiting for, such as the arrival of the headers.
    private enum AwaitedEvent {
        case head, bytes, end
    }

    private struct MutexProtectedState {
        var head = HTTPStatusAndHeaders()
        var hasHead = false
        var bytes: [UInt8] = []
        var isPaused = false
        var certificate: String?
        var end: Result<Void, any Error>?
        var waiter: (mark: AwaitedEvent, continuation: CheckedContinuation<Void, Never>)?

        func has(_ event: AwaitedEvent) -> Bool {
            switch event {
            case _ where end != nil: true
            case .head: hasHead
            case .bytes: !bytes.isEmpty
            case .end: false
            }
        }

        /// If the awaited part of the response has arrived, removes and returns the continuation of the waiting task.
        mutating func takeWaiter() -> CheckedContinuation<Void, Never>? {
            guard let waiter, has(waiter.mark) else { return nil }
            self.waiter = nil
            return waiter.continuation
        }
    }

    /// The maximum number of bytes to buffer for a slow reader. When the buffer is full, the transfer pauses.
    private static let maxBufferedBytes = 4 << 20

    let request: HTTPRequest
    let options: HTTPOptions
    let mode: ResponseHandling
    private let state = Mutex(MutexProtectedState())

    init(_ request: HTTPRequest, _ options: HTTPOptions, _ mode: ResponseHandling) {
        (self.request, self.options, self.mode) = (request, options, mode)
    }

    // MARK: On libcurl's thread

    private func change<Value: Sendable>(_ body: (inout MutexProtectedState) -> Value) -> Value {
        let (value, waiter) = state.withLock { state in
            let value = body(&state)
            return (value, state.takeWaiter())
        }
        waiter?.resume()
        return value
    }

    /// Processes one line of the response's status line and headers. An empty line ends the headers.
    func receive(headerLine line: String) {
        change { state in
            guard !state.hasHead else { return }
            if line.hasPrefix("HTTP/") {
                let status = line.split(separator: " ").dropFirst().first.flatMap { Int($0) }
                state.head = HTTPStatusAndHeaders(status: status ?? 0)
            } else if let colon = line.firstIndex(of: ":") {
                let value = line[line.index(after: colon)...].drop { $0 == " " }
                state.head.headers[line[..<colon].lowercased()] = String(value)
            } else if line.isEmpty {
                let isFollowingRedirect = options.followsRedirects && state.head.isRedirect
                state.hasHead = state.head.status >= 200 && !isFollowingRedirect
            }
        }
    }

    func take(_ bytes: UnsafeRawBufferPointer) -> BufferWriteResult {
        change { state in
            guard state.hasHead else { return .accepted }
            switch mode {
            case .buffered(let limit) where state.bytes.count + bytes.count > limit: return .tooLarge
            case .streaming where state.bytes.count >= Self.maxBufferedBytes:
                state.isPaused = true
                return .paused
            default: break
            }
            state.bytes.append(contentsOf: bytes)
            return .accepted
        }
    }

    func take(certificate: String) { change { $0.certificate = certificate } }

    /// Ends the transfer with this result. Later calls are ignored.
    func end(_ end: Result<Void, any Error>) {
        change { state in
            if state.end == nil { state.end = end }
        }
    }

    // MARK: In the calling task

    var certificate: String? { state.withLock(\.certificate) }

    /// The HTTP status code. Nil until all headers of the response have arrived.
    var status: Int? { state.withLock { $0.hasHead ? $0.head.status : nil } }

    func head() async throws -> HTTPStatusAndHeaders {
        await wait(for: .head)
        return try state.withLock { state in
            if !state.hasHead { try state.end?.get() }
            return state.head
        }
    }

    func end() async throws {
        await wait(for: .end)
        try state.withLock { try $0.end?.get() }
    }

    /// Waits for the end of the response, and returns all bytes.
    func readToEnd() async throws -> [UInt8] {
        try await end()
        return state.withLock { state in
            defer { state.bytes = [] }
            return state.bytes
        }
    }

    /// Returns the bytes that have arrived since the last call. Nil after the last byte.
    func next() async throws -> [UInt8]? {
        await wait(for: .bytes)
        let (bytes, wasPaused) = try state.withLock { state in
            if state.bytes.isEmpty { try state.end?.get() }
            defer { (state.bytes, state.isPaused) = ([], false) }
            return (state.bytes, state.isPaused)
        }
        if wasPaused { CurlThread.shared.submit(.resume(self)) }
        return bytes.isEmpty ? nil : bytes
    }

    private func wait(for event: AwaitedEvent) async {
        await withTaskCancellationHandler {
            await withCheckedContinuation { continuation in
                let isReady = state.withLock { state in
                    if !state.has(event) { state.waiter = (event, continuation) }
                    return state.has(event)
                }
                if isReady { continuation.resume() }
            }
        } onCancel: {
            end(.failure(CancellationError()))
        }
    }
}

extension HTTPStatusAndHeaders {
    /// True for a redirect with a `Location` header.
    fileprivate var isRedirect: Bool { [301, 302, 303, 307, 308].contains(status) && headers["location"] != nil }
}
