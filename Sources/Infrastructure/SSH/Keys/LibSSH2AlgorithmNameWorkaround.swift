import CLibSSH2

/// Corrects the algorithm names in the login packet of libssh2 before 1.11.
///
/// Old versions use the key type as the algorithm name. Current servers reject that for certificates, and for RSA keys,
/// which need `rsa-sha2-512` (RFC 8332).
///
/// Evenkeel edits the packet through its allocator callbacks. This relies on the order of libssh2's allocations, which
/// is stable because the old versions no longer change.
final class LibSSH2AlgorithmNameWorkaround {
    /// The algorithm name in the login request.
    private let algorithm: [UInt8]
    /// The algorithm name in front of the signature.
    private let signatureAlgorithm: [UInt8]
    private let keyBlob: [UInt8]
    /// libssh2 gets this buffer as the public key, and copies the algorithm name from it. So the buffer first contains
    /// only the corrected name. `willAllocate` writes the real key later.
    private let keyBuffer: UnsafeMutableBufferPointer<UInt8>
    private var hasName = false
    private var packet: UnsafeMutableRawBufferPointer?
    private var signature: (address: UnsafeMutableRawPointer, bytes: [UInt8])?

    /// Prepares the algorithm names for a login with this key. Nil if libssh2 chooses the correct names by itself.
    init?(offering keyForLibSSH2: SSHPublicKey, serverBanner banner: String) {
        let plain =
            keyForLibSSH2.type.hasSuffix(SSHUserCertificate.suffix)
            ? keyForLibSSH2.type.dropLast(SSHUserCertificate.suffix.count) : nil
        // Only libssh2 before 1.11 needs the workaround, and only for RSA keys, RSA certificates and Ed25519
        // certificates. ECDSA certificates already work since libssh2 1.10.
        guard !LibSSH2.signsRSAWithSHA2, keyForLibSSH2.type == "ssh-rsa" || plain == "ssh-rsa" || plain == "ssh-ed25519"
        else {
            return nil
        }
        let isRSA = (plain ?? keyForLibSSH2.type[...]) == "ssh-rsa"
        let name = isRSA ? Self.rsaAlgorithm(for: banner, isCertificate: plain != nil) : "ssh-ed25519"
        signatureAlgorithm = Array(name.utf8)
        let isSHA1 = name == "ssh-rsa"
        algorithm = Array((plain == nil ? name : isSHA1 ? keyForLibSSH2.type : name + SSHUserCertificate.suffix).utf8)
        keyBlob = keyForLibSSH2.blob
        keyBuffer = .allocate(capacity: keyBlob.count)
        keyBuffer.initialize(repeating: 0)
        let field = SSHWireReader.encodeString(algorithm)
        guard field.count <= keyBlob.count else { return nil }
        for (index, byte) in field.enumerated() { keyBuffer[index] = byte }
    }

    deinit { keyBuffer.deallocate() }

    /// Chooses the RSA signature algorithm from the server's version in `banner`. OpenSSH supports RSA with SHA-2 since
    /// 7.2, and for certificates since 7.8. Older servers get `ssh-rsa`.
    private static func rsaAlgorithm(for banner: String, isCertificate: Bool) -> String {
        guard let start = banner.firstRange(of: "OpenSSH_") else { return "rsa-sha2-512" }
        let numbers = banner[start.upperBound...].split { !$0.isNumber }.prefix(2).compactMap { Int($0) }
        return numbers.lexicographicallyPrecedes([7, isCertificate ? 8 : 2]) ? "ssh-rsa" : "rsa-sha2-512"
    }

    /// The public key for libssh2's login function. It has its real length in the first call, and length 0 afterwards.
    ///
    /// The wrong length forces libssh2 to reallocate the login packet. `didReallocate` then learns the packet's
    /// address.
    var keyForLibSSH2: UnsafeBufferPointer<UInt8> {
        UnsafeBufferPointer(start: keyBuffer.baseAddress, count: hasName ? 0 : keyBlob.count)
    }

    /// Returns a signature length for libssh2 that leaves room in the login packet for the corrected algorithm name.
    func adjustedSignatureLength(of bytes: [UInt8], at address: UnsafeMutablePointer<UInt8>) -> Int {
        signature = (UnsafeMutableRawPointer(address), bytes)
        return bytes.count - algorithm.count + signatureAlgorithm.count
    }

    // MARK: Memory

    /// Called before each libssh2 allocation. libssh2 first copies the algorithm name from `keyBuffer`. After that,
    /// this method replaces the name with the real key.
    func willAllocate(_ count: Int) {
        guard !hasName, count > keyBlob.count else { return }
        hasName = true
        for (index, byte) in keyBlob.enumerated() { keyBuffer[index] = byte }
    }

    func didReallocate(_ address: UnsafeMutableRawPointer?, _ count: Int) {
        guard signature != nil, packet == nil, let address else { return }
        packet = UnsafeMutableRawBufferPointer(start: address, count: count)
    }

    /// Called before libssh2 frees any memory. If that memory holds the signature, this method repairs the login
    /// packet. It writes the correct algorithm name and the signature there.
    func willFree(_ address: UnsafeMutableRawPointer?) {
        guard let signature, let packet, signature.address == address else { return }
        let end = SSHWireReader.encodeString(
            SSHWireReader.encodeString(signatureAlgorithm) + SSHWireReader.encodeString(signature.bytes)
        )
        packet[(packet.count - end.count)...].copyBytes(from: end)
        (self.signature, self.packet) = (nil, nil)
    }
}

/// Allocator callbacks for libssh2 that report each call to the session's `LibSSH2AlgorithmNameWorkaround`.
enum LibSSH2AllocatorHooks {
    typealias Address = UnsafeMutableRawPointer
    typealias Context = UnsafeMutablePointer<Address?>?

    static let allocate: @Sendable @convention(c) (Int, Context) -> Address? = { count, context in
        SSHSessionBuffers.from(context)?.authWorkaround?.willAllocate(count)
        return POSIXCalls.allocate(count)
    }

    static let reallocate: @Sendable @convention(c) (Address?, Int, Context) -> Address? = { old, count, context in
        let address = POSIXCalls.reallocate(old, count)
        SSHSessionBuffers.from(context)?.authWorkaround?.didReallocate(address, count)
        return address
    }

    static let free: @Sendable @convention(c) (Address?, Context) -> Void = { address, context in
        SSHSessionBuffers.from(context)?.authWorkaround?.willFree(address)
        POSIXCalls.free(address)
    }
}
