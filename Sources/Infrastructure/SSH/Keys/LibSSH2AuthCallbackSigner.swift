// Signatures for libssh2's logins by public key.
import CLibSSH2

/// Makes the signature of one login. Lives on the event loop of the session.
protocol LibSSH2AuthCallbackSigner: AnyObject {
    /// The public key or certificate that the server is shown.
    var offeredKey: SSHPublicKey { get }
    /// Signs libssh2's bytes, without the name of the algorithm before the signature.
    ///
    /// - Returns: "later" until it is made; libssh2 then asks again for the same bytes, when the login goes on.
    func sign(_ data: UnsafeRawBufferPointer) -> NonBlockingResult<[UInt8]>
}

/// What the callback finds its signer by.
private final class LibSSH2AuthCallbackContext {
    let signer: any LibSSH2AuthCallbackSigner
    let patch: LibSSH2AuthAlgorithmWorkaround?
    init(_ signer: any LibSSH2AuthCallbackSigner, _ patch: LibSSH2AuthAlgorithmWorkaround?) {
        (self.signer, self.patch) = (signer, patch)
    }
}

extension LibSSH2AuthCallbackSigner {
    /// Takes a step of the login of `user` with this key.
    ///
    /// - Parameter draft: names the algorithms; nil where libssh2 knows them itself.
    func authenticate(_ user: String, _ session: OpaquePointer, _ draft: LibSSH2AuthAlgorithmWorkaround?) -> CInt {
        guard let draft else {
            return offeredKey.blob.withUnsafeBufferPointer {
                authenticate(user, session, $0, LibSSH2AuthCallbackContext(self, nil))
            }
        }
        return authenticate(user, session, draft.key, LibSSH2AuthCallbackContext(self, draft))
    }

    private func authenticate(
        _ user: String,
        _ session: OpaquePointer,
        _ key: UnsafeBufferPointer<UInt8>,
        _ box: LibSSH2AuthCallbackContext
    ) -> CInt {
        // libssh2 keeps the pointer no longer than the call.
        withExtendedLifetime(box) {
            var context: UnsafeMutableRawPointer? = Unmanaged.passUnretained(box).toOpaque()
            return withUnsafeMutablePointer(to: &context) { context in
                libssh2_userauth_publickey(
                    session,
                    user,
                    key.baseAddress,
                    key.count,
                    { _, signature, length, data, count, context in
                        guard let signature, let length, let data, let pointer = context?.pointee else {
                            return LIBSSH2_ERROR_INVAL
                        }
                        let box = Unmanaged<LibSSH2AuthCallbackContext>.fromOpaque(pointer).takeUnretainedValue()
                        let bytes = UnsafeRawBufferPointer(start: data, count: count)
                        return box.signCallback(bytes, &signature.pointee, &length.pointee)
                    },
                    context
                )
            }
        }
    }
}

extension LibSSH2AuthCallbackContext {
    fileprivate func signCallback(
        _ data: UnsafeRawBufferPointer,
        _ signature: inout UnsafeMutablePointer<UInt8>?,
        _ length: inout Int
    ) -> CInt {
        switch signer.sign(data) {
        case .wouldBlock: return LIBSSH2_ERROR_EAGAIN
        case .failed(let failure): return failure.code
        case .done(let bytes):
            // libssh2 frees it with the session's own `free`, which is C's.
            guard let memory = POSIXCalls.allocate(bytes) else { return LIBSSH2_ERROR_ALLOC }
            signature = memory
            length = patch?.length(of: bytes, at: memory) ?? bytes.count
            return 0
        }
    }
}

/// What a client signs to log in (RFC 4252, section 7).
enum SSHLoginRequest {
    /// The algorithm that it names: after session id, message, user, service, method and "true".
    static func algorithm(in data: UnsafeRawBufferPointer) -> String? {
        var reader = SSHWireReader(data)
        guard reader.string() != nil, reader.skip(count: 1), reader.string() != nil, reader.string() != nil,
            reader.string() != nil, reader.skip(count: 1)
        else { return nil }
        return reader.string().map { String(decoding: $0, as: UTF8.self) }
    }
}
