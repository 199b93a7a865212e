import CLibSSH2
import Synchronization

/// One libssh2 session, with non-blocking calls over ``SSHSessionBuffers``. Use it on one event loop only, because
/// libssh2 is not thread-safe.
final class LibSSH2Session: SSHChannelProvider {
    /// The number of sessions that exist in this process.
    static let liveCount = Atomic<Int>(0)

    let buffers = SSHSessionBuffers()
    private let raw: OpaquePointer
    private let knownKeys: KnownHostKeyTypes
    private let hasNoFallback: Bool
    /// True while a public-key login is waiting for the server or for a signature. Used only for logins that Evenkeel
    /// signs itself, instead of libssh2.
    private var isLoggingIn = false

    /// Creates a libssh2 session for one server.
    ///
    /// - Parameters:
    ///   - knownKeys: the server's key types in `known_hosts`. The session prefers these types.
    ///   - hasNoFallback: true if Evenkeel must use libssh2. Otherwise the `ssh` program takes over when libssh2 lacks
    ///     a key type.
    init(_ knownKeys: KnownHostKeyTypes, hasNoFallback: Bool = true) throws(SSHError) {
        guard LibSSH2.initResult == 0 else {
            throw .libraryUnavailable(reason: "initialization failed with code \(LibSSH2.initResult)")
        }
        let context = Unmanaged.passUnretained(buffers).toOpaque()
        let raw =
            LibSSH2.signsRSAWithSHA2
            ? libssh2_session_init_ex(nil, nil, nil, context)
            : libssh2_session_init_ex(
                LibSSH2AllocatorHooks.allocate,
                LibSSH2AllocatorHooks.free,
                LibSSH2AllocatorHooks.reallocate,
                context
            )
        guard let raw else {
            throw .libraryUnavailable(reason: "could not create a session")
        }
        self.raw = raw
        self.knownKeys = knownKeys
        self.hasNoFallback = hasNoFallback
        buffers.handshakeParser = SSHHandshakeParser()
        Self.liveCount.add(1, ordering: .relaxed)
        libssh2_session_set_blocking(raw, 0)
        SSHSessionBuffers.attachCallbacks(to: raw)
        for kind in SSHAlgorithmKind.allCases {
            let names = LibSSH2.offer(kind, listedTypes: knownKeys.keyTypes).joined(separator: ",")
            libssh2_session_method_pref(raw, kind.method, names)
        }
    }

    /// Frees the session. The buffers are marked as disconnected first, so that libssh2 does not wait for the server.
    deinit {
        buffers.isDisconnected = true
        libssh2_session_free(raw)
        Self.liveCount.subtract(1, ordering: .relaxed)
    }

    var hasBanner: Bool {
        libssh2_session_banner_get(raw) == nil ? buffers.containsBanner : hasReadBanner
    }

    var hasReadBanner: Bool {
        libssh2_session_banner_get(raw).map { String(cString: $0).hasPrefix("SSH-") } ?? false
    }

    /// Returns a mismatch if libssh2 and the server share no algorithm of some kind, such as no cipher. Checks only
    /// once, after the server has sent its algorithms.
    func findAlgorithmMismatch() -> SSHAlgorithmMismatch? {
        guard let algorithms = buffers.handshakeParser?.algorithms else { return nil }
        buffers.handshakeParser = nil
        return LibSSH2.mismatch(to: algorithms, hasNoFallback ? KnownHostKeyTypes() : knownKeys)
    }

    func handshake() -> NonBlockingResult<SSHPublicKey> {
        switch step(libssh2_session_handshake(raw, POSIXCalls.placeholderSocket)) {
        case .wouldBlock: return .wouldBlock
        case .failed(let failure): return .failed(failure)
        case .done:
            var (length, type) = (0, CInt(0))
            guard let bytes = libssh2_session_hostkey(raw, &length, &type),
                let key = SSHPublicKey(blob: Array(UnsafeRawBufferPointer(start: bytes, count: length)))
            else { return .failed(LibSSH2Error(code: LIBSSH2_ERROR_HOSTKEY_INIT, message: "no host key")) }
            return .done(key)
        }
    }

    func authenticate(user: String, with key: SSHPrivateKey) -> NonBlockingResult<Void> {
        step(
            libssh2_userauth_publickey_frommemory(
                raw,
                user,
                user.utf8.count,
                key.authorizedKeysLine,
                key.authorizedKeysLine?.utf8.count ?? 0,
                key.text,
                key.text.utf8.count,
                key.passphrase
            )
        )
    }

    /// Logs in with a public key. `signer` creates the signature. If the result is `.wouldBlock`, call this method
    /// again with the same signer.
    func authenticate(user: String, with signer: some LibSSH2Signer) -> NonBlockingResult<Void> {
        if !isLoggingIn {
            let banner = libssh2_session_banner_get(raw).map { String(cString: $0) } ?? ""
            buffers.authWorkaround = LibSSH2AlgorithmNameWorkaround(offering: signer.offeredKey, serverBanner: banner)
        }
        let step = step(signer.authenticate(user, raw, buffers.authWorkaround))
        if case .wouldBlock = step { isLoggingIn = true } else { (isLoggingIn, buffers.authWorkaround) = (false, nil) }
        return step
    }

    /// The login methods that the server offers. Empty if the server accepted the user without authentication.
    func offeredMethods(user: String) -> NonBlockingResult<[String]> {
        if let list = libssh2_userauth_list(raw, user, CUnsignedInt(user.utf8.count)) {
            return .done(String(cString: list).split(separator: ",").map(String.init))
        }
        if isAuthenticated { return .done([]) }
        return lastErrorResult()
    }

    var isAuthenticated: Bool { libssh2_userauth_authenticated(raw) != 0 }

    func openChannel(for command: String) -> NonBlockingResult<any SSHSessionChannel> { openChannel("session") }

    /// Opens an SSH channel.
    ///
    /// - Parameter kind: the channel type. An unknown type can be used to test the connection: the server's refusal
    ///   shows that the server is alive.
    func openChannel(_ kind: String) -> NonBlockingResult<any SSHSessionChannel> {
        let window = CUnsignedInt(2 * 1_024 * 1_024)
        let packet = CUnsignedInt(32_768)
        return opened(
            libssh2_channel_open_ex(raw, kind, CUnsignedInt(kind.utf8.count), window, packet, nil, 0)
        )
    }

    func openConnection(host: String, port: Int) -> NonBlockingResult<any SSHSessionChannel> {
        opened(libssh2_channel_direct_tcpip_ex(raw, host, CInt(port), "127.0.0.1", 0))
    }

    private func opened(_ channel: OpaquePointer?) -> NonBlockingResult<any SSHSessionChannel> {
        channel.map { .done(LibSSH2Channel(session: self, raw: $0)) } ?? lastErrorResult()
    }

    func disconnect() {
        _ = libssh2_session_disconnect_ex(raw, SSH_DISCONNECT_BY_APPLICATION, "closed by the client", "")
    }

    /// Frees memory that libssh2 allocated for the caller.
    func release(_ memory: UnsafeMutableRawPointer) { libssh2_free(raw, memory) }

    func step(_ code: CInt) -> NonBlockingResult<Void> {
        if code == LIBSSH2_ERROR_EAGAIN { return .wouldBlock }
        return code < 0 ? .failed(failure(code)) : .done(())
    }

    func failure(_ code: CInt) -> LibSSH2Error {
        var text: UnsafeMutablePointer<CChar>?
        var length: CInt = 0
        let last = libssh2_session_last_error(raw, &text, &length, 0)
        let message = last == code ? text.map { String(cString: $0) } : nil
        return LibSSH2Error(code: code, message: message ?? "libssh2 error \(code)")
    }

    private func lastErrorResult<Value>() -> NonBlockingResult<Value> {
        let code = libssh2_session_last_errno(raw)
        return code == LIBSSH2_ERROR_EAGAIN ? .wouldBlock : .failed(failure(code))
    }
}
