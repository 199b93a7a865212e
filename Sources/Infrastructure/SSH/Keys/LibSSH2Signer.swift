import CLibSSH2

/// Signs one public key login for libssh2. Use it only on the session's event loop.
protocol LibSSH2Signer: AnyObject {
    /// The public key or certificate that is sent to the server.
    var offeredKey: SSHPublicKey { get }
    /// Returns the signature of the bytes, without the algorithm name in front. Returns `.wouldBlock` until the
    /// signature is ready; libssh2 then calls again.
    func sign(_ data: UnsafeRawBufferPointer) -> NonBlockingResult<[UInt8]>
}

/// Gives libssh2's C signing callback access to the `LibSSH2Signer`.
private final class LibSSH2SignerContext {
    let signer: any LibSSH2Signer
    let patch: LibSSH2AlgorithmNameWorkaround?
    init(_ signer: any LibSSH2Signer, _ patch: LibSSH2AlgorithmNameWorkaround?) {
        (self.signer, self.patch) = (signer, patch)
    }
}

extension LibSSH2Signer {
    /// Starts or continues the login of `user` with this key, without blocking. `workaround` is needed only for old
    /// libssh2 versions.
    func authenticate(_ user: String, _ session: OpaquePointer, _ workaround: LibSSH2AlgorithmNameWorkaround?) -> CInt {
        guard let workaround else {
            return offeredKey.blob.withUnsafeBufferPointer {
                authenticate(user, session, $0, LibSSH2SignerContext(self, nil))
            }
        }
        return authenticate(user, session, workaround.keyForLibSSH2, LibSSH2SignerContext(self, workaround))
    }

    private func authenticate(
        _ user: String,
        _ session: OpaquePointer,
        _ key: UnsafeBufferPointer<UInt8>,
        _ box: LibSSH2SignerContext
    ) -> CInt {
        // libssh2 uses the pointer to `box` only during this call, so `box` need not live longer.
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
                        let box = Unmanaged<LibSSH2SignerContext>.fromOpaque(pointer).takeUnretainedValue()
                        let bytes = UnsafeRawBufferPointer(start: data, count: count)
                        return box.signCallback(bytes, &signature.pointee, &length.pointee)
                    },
                    context
                )
            }
        }
    }
}

extension LibSSH2SignerContext {
    fileprivate func signCallback(
        _ data: UnsafeRawBufferPointer,
        _ signature: inout UnsafeMutablePointer<UInt8>?,
        _ length: inout Int
    ) -> CInt {
        switch signer.sign(data) {
        case .wouldBlock: return LIBSSH2_ERROR_EAGAIN
        case .failed(let failure): return failure.code
        case .done(let bytes):
            // libssh2 frees this memory with C's `free`, so it must come from `malloc`.
            guard let memory = POSIXCalls.allocate(bytes) else { return LIBSSH2_ERROR_ALLOC }
            signature = memory
            length = patch?.adjustedSignatureLength(of: bytes, at: memory) ?? bytes.count
            return 0
        }
    }
}

/// Parses the data that a client signs to log in (RFC 4252, section 7).
enum SSHUserAuthPacketParser {
    /// Reads the algorithm name from an SSH login request. The name follows the session ID, message number, user,
    /// service, method and a Boolean.
    static func algorithm(in data: UnsafeRawBufferPointer) -> String? {
        var reader = SSHWireReader(data)
        guard reader.string() != nil, reader.skip(count: 1), reader.string() != nil, reader.string() != nil,
            reader.string() != nil, reader.skip(count: 1)
        else { return nil }
        return reader.string().map { String(decoding: $0, as: UTF8.self) }
    }
}
