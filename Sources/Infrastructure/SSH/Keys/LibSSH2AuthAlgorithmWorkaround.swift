// Names of algorithms that libssh2 before 1.11 does not know.
import CLibSSH2

/// A login's packet while libssh2 writes it.
///
/// Before 1.11, libssh2 takes the key's own type for the names of both algorithms in the packet. Current servers want
/// others: `rsa-sha2-512` for an RSA key (RFC 8332), and before a signature never the type of a certificate. But it
/// writes the packet into memory that this program gives it, one allocation after the other, and there the names are
/// put right. Later versions need none of this, and earlier ones no longer change.
final class LibSSH2AuthAlgorithmWorkaround {
    /// Named in the request.
    private let algorithm: [UInt8]
    /// Named before the signature.
    private let signatureAlgorithm: [UInt8]
    private let keyBlob: [UInt8]
    /// What libssh2 takes for the key: at first only the algorithm, from which it takes the name.
    private let memory: UnsafeMutableBufferPointer<UInt8>
    private var hasName = false
    private var packet: UnsafeMutableRawBufferPointer?
    private var signature: (address: UnsafeMutableRawPointer, bytes: [UInt8])?

    /// - Returns: nil where libssh2 finds the names itself.
    init?(showing key: SSHPublicKey, to banner: String) {
        let plain =
            key.type.hasSuffix(SSHUserCertificate.suffix) ? key.type.dropLast(SSHUserCertificate.suffix.count) : nil
        // libssh2 knows certificates of ECDSA keys since 1.10.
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

    /// OpenSSH signs with SHA-2 since 7.2, under certificates since 7.8.
    private static func rsaAlgorithm(for banner: String, isCertificate: Bool) -> String {
        guard let start = banner.firstRange(of: "OpenSSH_") else { return "rsa-sha2-512" }
        let numbers = banner[start.upperBound...].split { !$0.isNumber }.prefix(2).compactMap { Int($0) }
        return numbers.lexicographicallyPrecedes([7, isCertificate ? 8 : 2]) ? "ssh-rsa" : "rsa-sha2-512"
    }

    /// Without a length from the second step on: libssh2 then asks for the packet's memory anew before it adds a
    /// signature.
    var key: UnsafeBufferPointer<UInt8> {
        UnsafeBufferPointer(start: memory.baseAddress, count: hasName ? 0 : keyBlob.count)
    }

    /// The length to tell libssh2, such that the packet gets the one that it has with the right name.
    func length(of bytes: [UInt8], at address: UnsafeMutablePointer<UInt8>) -> Int {
        signature = (UnsafeMutableRawPointer(address), bytes)
        return bytes.count - algorithm.count + signatureAlgorithm.count
    }

    // MARK: Memory

    /// First comes the memory for the name, then that for the packet with the key.
    func willAllocate(_ count: Int) {
        guard !hasName, count > keyBlob.count else { return }
        hasName = true
        for (index, byte) in keyBlob.enumerated() { memory[index] = byte }
    }

    func didReallocate(_ address: UnsafeMutableRawPointer?, _ count: Int) {
        guard signature != nil, packet == nil, let address else { return }
        packet = UnsafeMutableRawBufferPointer(start: address, count: count)
    }

    /// The signature's memory is given back once it stands in the packet, at its end.
    func willFree(_ address: UnsafeMutableRawPointer?) {
        guard let signature, let packet, signature.address == address else { return }
        let end = SSHWireReader.encodeString(
            SSHWireReader.encodeString(signatureAlgorithm) + SSHWireReader.encodeString(signature.bytes)
        )
        packet[(packet.count - end.count)...].copyBytes(from: end)
        (self.signature, self.packet) = (nil, nil)
    }
}

/// The memory of a session, whose draft is told what becomes of it.
enum LibSSH2AuthWorkaroundAllocator {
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
