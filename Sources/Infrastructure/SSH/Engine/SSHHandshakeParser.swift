// The unencrypted start of an SSH connection (RFC 4253, sections 4.2, 6 and 7).
import NIOCore

/// Parses a server's first bytes, from its version banner up to its host key.
struct SSHHandshakeParser {
    /// The algorithms that the server offers; nil until they have arrived.
    private(set) var algorithms: SSHServerAlgorithms?
    /// The key by which the server identifies itself; nil until it has arrived.
    private(set) var hostKey: SSHPublicKey?
    private var rest = ByteBuffer()
    /// The buffer has no unread newline before this index.
    private var searchedUpTo = 0
    private(set) var hasBanner = false
    /// True when nothing more can be parsed: the remaining bytes are encrypted, or are not SSH.
    private var isFinished = false

    private enum Message {
        static let algorithms: UInt8 = 20
        static let newKeys: UInt8 = 21
        /// The message numbers of the server's key exchange reply, which starts with the host key: 31, or 33 for group
        /// exchange (RFC 4419).
        static let keyExchangeReplies: ClosedRange<UInt8> = 31...33
        static let maxPacketBytes = 262_144
        static let maxLineBytes = 65_536
    }

    mutating func append(_ bytes: ByteBuffer) {
        guard !isFinished else { return }
        rest.writeImmutableBuffer(bytes)
        if !hasBanner { skipBanner() }
        while hasBanner, !isFinished, let packet = nextPacket() { handle(packet) }
        if isFinished { rest = ByteBuffer() }
    }

    /// Skips the server's version banner, and any other lines that the server sends before the banner.
    private mutating func skipBanner() {
        while !hasBanner, let end = rest.readableBytesView[searchedUpTo...].firstIndex(of: UInt8(ascii: "\n")) {
            let line = rest.readSlice(length: end - rest.readerIndex + 1).map { String(buffer: $0) }
            hasBanner = line?.hasPrefix("SSH-") == true
            searchedUpTo = rest.readerIndex
        }
        searchedUpTo = rest.writerIndex
        if !hasBanner, rest.readableBytes > Message.maxLineBytes { isFinished = true }
    }

    private mutating func nextPacket() -> ByteBuffer? {
        guard let length = rest.getInteger(at: rest.readerIndex, as: UInt32.self) else { return nil }
        guard length > 1, length <= Message.maxPacketBytes else {
            isFinished = true
            return nil
        }
        guard rest.readableBytes >= Int(length) + 4 else { return nil }
        rest.moveReaderIndex(forwardBy: 4)
        guard var packet = rest.readSlice(length: Int(length)), let padding = packet.readInteger(as: UInt8.self) else {
            return nil
        }
        return packet.readSlice(length: max(packet.readableBytes - Int(padding), 0))
    }

    private mutating func handle(_ packet: ByteBuffer) {
        var packet = packet
        guard let kind = packet.readInteger(as: UInt8.self) else { return }
        switch kind {
        case Message.algorithms: algorithms = SSHServerAlgorithms(packet)
        case Message.newKeys: isFinished = true
        case Message.keyExchangeReplies:
            guard let key = packet.readSSHString().flatMap({ SSHPublicKey(blob: Array($0.readableBytesView)) }) else {
                return
            }
            hostKey = key
            isFinished = true
        default: break
        }
    }
}

/// The kinds of algorithms that client and server must agree on, such as ciphers. In the order of SSH_MSG_KEXINIT (RFC
/// 4253, section 7.1).
enum SSHAlgorithmKind: Int, CaseIterable {
    case keyExchange
    case hostKey
    case cipherToServer
    case cipherToClient
    case macToServer
    case macToClient

    /// The name for error messages, and the sshd_config keyword that configures this kind.
    var text: (name: String, keyword: String) {
        switch self {
        case .keyExchange: ("key exchange algorithm", "KexAlgorithms")
        case .hostKey: ("host key algorithm", "HostKeyAlgorithms")
        case .cipherToServer, .cipherToClient: ("cipher", "Ciphers")
        case .macToServer, .macToClient: ("MAC", "MACs")
        }
    }
}

/// The algorithms that a server offers, for each kind.
struct SSHServerAlgorithms: Sendable {
    /// The comma-separated names of each kind. They stay bytes, because only an error message needs most of them.
    private let lists: [[UInt8]]

    /// Parses the server's lists of algorithms.
    ///
    /// - Parameter message: an SSH_MSG_KEXINIT without its message number.
    /// - Returns: nil if the message is malformed.
    init?(_ message: ByteBuffer) {
        var message = message
        message.moveReaderIndex(forwardBy: min(Self.cookieLength, message.readableBytes))
        var lists: [[UInt8]] = []
        for _ in SSHAlgorithmKind.allCases {
            guard let list = message.readSSHString() else { return nil }
            lists.append(list.withUnsafeReadableBytes { Array($0) })
        }
        self.lists = lists
    }

    private static let cookieLength = 16

    subscript(kind: SSHAlgorithmKind) -> [String] { names(kind).map { String(decoding: $0, as: UTF8.self) } }

    /// Returns the first of `candidates` that the server offers. Client and server agree on this algorithm.
    func first(of candidates: [String], _ kind: SSHAlgorithmKind) -> String? {
        let offered = names(kind)
        return candidates.first { candidate in offered.contains { $0.elementsEqual(candidate.utf8) } }
    }

    private func names(_ kind: SSHAlgorithmKind) -> [ArraySlice<UInt8>] {
        lists[kind.rawValue].split(separator: UInt8(ascii: ","))
    }
}
