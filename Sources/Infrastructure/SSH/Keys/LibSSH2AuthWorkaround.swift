import CLibSSH2

/// Corrects the algorithm names in the login packet of libssh2 before 1.11.
///
/// The packet names two algorithms: one for the public key, and one for the signature. Old libssh2 versions use the key
/// type for both names. Current servers reject this in two cases. An RSA key needs the name `rsa-sha2-512` (RFC 8332).
/// And a certificate's type is not a valid signature algorithm.
///
/// libssh2 gets the memory for the packet from Evenkeel's allocator, so Evenkeel can correct the names in that memory.
/// This trick depends on the order of libssh2's allocations. The order is stable, because the old versions no longer
/// change.
final class LibSSH2AuthWorkaround {
    /// The algorithm name in the login request.
    private let algorithm: [UInt8]
    /// The algorithm name in front of the signature.
    private let signatureAlgorithm: [UInt8]
    private let keyBlob: [UInt8]
    /// The buffer that Evenkeel passes to libssh2 as the public key. libssh2 first copies the algorithm name from the
    /// start of this buffer. So at first, the buffer holds only the corrected name. Later, `willAllocate` puts the real
    /// key into the buffer.
    private let memory: UnsafeMutableBufferPointer<UInt8>
    private var hasName = false
    private var packet: UnsafeMutableRawBufferPointer?
    private var signature: (address: UnsafeMutableRawPointer, bytes: [UInt8])?

    /// Prepares the correct algorithm names for a login with this key. `banner` is the version line of the server.
    ///
    /// - Returns: nil if libssh2 chooses the correct names by itself.
    init?(showing key: SSHPublicKey, to banner: String) {
        let plain =
            key.type.hasSuffix(SSHUserCertificate.suffix) ? key.type.dropLast(SSHUserCertificate.suffix.count) : nil
        // Only libssh2 before 1.11 needs the workaround, and only for RSA keys, RSA certificates and Ed25519
        // certificates. ECDSA certificates already work since libssh2 1.10.
        guard !LibSSH2.signsRSAWithSHA2, key.type == "ssh-rsa" || plain == "ssh-rsa" || plain == "ssh-ed25519" else {
            return nil
        }
        let isRSA = (plain ?? key.type[...]) == "ssh-rsa"
        let name = isRSA ? Self.rsaAlgorithm(for: banner, isCertificate: plain != nil) : "ssh-ed25519"
        signatureAlgorithm = Array(name.utf8)
        let isSHA1 = name == "ssh-rsa"
        algorithm = Array((plain == nil ? name : isSHA1 ? key.type : name + SSHUserCertificate.suffix).utf8)
        keyBlob = key.blob
        memory = .allocate(capacity: keyBlob.count)
        memory.initialize(repeating: 0)
        let field = SSHWireReader.encodeString(algorithm)
        guard field.count <= keyBlob.count else { return nil }
        for (index, byte) in field.enumerated() { memory[index] = byte }
    }

    deinit { memory.deallocate() }

    /// Chooses the RSA signature algorithm from the server's version in `banner`. OpenSSH supports RSA with SHA-2 since
    /// 7.2, and for certificates since 7.8. Older servers get `ssh-rsa`.
    private static func rsaAlgorithm(for banner: String, isCertificate: Bool) -> String {
        guard let start = banner.firstRange(of: "OpenSSH_") else { return "rsa-sha2-512" }
        let numbers = banner[start.upperBound...].split { !$0.isNumber }.prefix(2).compactMap { Int($0) }
        return numbers.lexicographicallyPrecedes([7, isCertificate ? 8 : 2]) ? "ssh-rsa" : "rsa-sha2-512"
    }

    /// The public key to pass to libssh2's login function. That function is called several times for one login. From
    /// the second call on, the key has length 0.
    ///
    /// The length 0 makes libssh2 reallocate the login packet before it adds the signature. The reallocation tells
    /// `didReallocate` the packet's address. Evenkeel needs this address to correct the packet.
    var key: UnsafeBufferPointer<UInt8> {
        UnsafeBufferPointer(start: memory.baseAddress, count: hasName ? 0 : keyBlob.count)
    }

    /// Returns the signature length to report to libssh2. The length is adjusted so that the login packet has exactly
    /// enough room for the corrected algorithm name.
    func length(of bytes: [UInt8], at address: UnsafeMutablePointer<UInt8>) -> Int {
        signature = (UnsafeMutableRawPointer(address), bytes)
        return bytes.count - algorithm.count + signatureAlgorithm.count
    }

    // MARK: Memory

    /// Called before each allocation by libssh2. During a login, libssh2 first allocates the algorithm name, and then
    /// the login packet. Before the second allocation, this method puts the real public key into the property `memory`.
    func willAllocate(_ count: Int) {
        guard !hasName, count > keyBlob.count else { return }
        hasName = true
        for (index, byte) in keyBlob.enumerated() { memory[index] = byte }
    }

    func didReallocate(_ address: UnsafeMutableRawPointer?, _ count: Int) {
        guard signature != nil, packet == nil, let address else { return }
        packet = UnsafeMutableRawBufferPointer(start: address, count: count)
    }

    /// Called before libssh2 frees memory. libssh2 frees the signature after copying it to the end of the login packet.
    /// At that moment, this method overwrites the end of the packet with the corrected algorithm name and the
    /// signature.
    func willFree(_ address: UnsafeMutableRawPointer?) {
        guard let signature, let packet, signature.address == address else { return }
        let end = SSHWireReader.encodeString(
            SSHWireReader.encodeString(signatureAlgorithm) + SSHWireReader.encodeString(signature.bytes)
        )
        packet[(packet.count - end.count)...].copyBytes(from: end)
        (self.signature, self.packet) = (nil, nil)
    }
}

/// Allocator callbacks for libssh2 that report each call to the session's `LibSSH2AuthWorkaround`.
enum LibSSH2AllocatorHooks {
    typealias Address = UnsafeMutableRawPointer
    typealias Context = UnsafeMutablePointer<Address?>?

    static let allocate: @Sendable @convention(c) (Int, Context) -> Address? = { count, context in
        SSHSessionBuffers.from(context)?.loginPatch?.willAllocate(count)
        return POSIXCalls.allocate(count)
    }

    static let reallocate: @Sendable @convention(c) (Address?, Int, Context) -> Address? = { old, count, context in
        let address = POSIXCalls.reallocate(old, count)
        SSHSessionBuffers.from(context)?.loginPatch?.didReallocate(address, count)
        return address
    }

    static let free: @Sendable @convention(c) (Address?, Context) -> Void = { address, context in
        SSHSessionBuffers.from(context)?.loginPatch?.willFree(address)
        POSIXCalls.free(address)
    }
}
