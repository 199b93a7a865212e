// The bytes between a session and the NIO channel.
import CLibSSH2
import NIOCore

/// The two buffers that a session reads from and writes to in place of a socket.
///
/// Sending always succeeds into `outbound`, so no operation of libssh2 ever stops half-sent; whoever writes bulk data
/// asks `outboundIsFull` first. Receiving says "later" when `inbound` is empty, even after the peer's end: what
/// has arrived stays readable, and the handler ends what is left.
final class SSHSessionBuffers {
    private static let outboundLimit = 262_144

    private(set) var inbound = ByteBuffer()
    private var outbound = ByteBuffer()
    /// Set before the session is freed: libssh2 then sends into the void and waits for nothing.
    var isDisconnected = false

    /// Reads along until the server's algorithms are known.
    var handshakeParser: SSHHandshakeParser?

    /// The login whose packet is being written.
    var loginPatch: LibSSH2AuthAlgorithmWorkaround?

    /// Set while the channel asks for a pause in writing.
    var isCongested = false

    var outboundIsFull: Bool { isCongested || outbound.readableBytes >= Self.outboundLimit }

    func append(_ bytes: ByteBuffer) {
        handshakeParser?.append(bytes)
        guard inbound.readableBytes > 0 else {
            inbound = bytes
            return
        }
        inbound.writeImmutableBuffer(bytes)
    }

    /// Whether the server's banner line waits to be read (RFC 4253, section 4.2: other lines may come before it).
    var containsBanner: Bool {
        String(buffer: inbound).split(whereSeparator: \.isNewline).contains { $0.hasPrefix("SSH-") }
    }

    /// What libssh2 has written since the last call, if anything.
    func takeOutbound() -> ByteBuffer? {
        guard outbound.readableBytes > 0 else { return nil }
        defer { outbound = ByteBuffer() }
        return outbound
    }

    /// Everything that has arrived since the last call.
    func takeInbound() -> ByteBuffer {
        defer { inbound = ByteBuffer() }
        return inbound
    }

    func write(_ body: (inout ByteBuffer) -> Void) { body(&outbound) }

    fileprivate func receive(into target: UnsafeMutableRawBufferPointer) -> Int {
        if isDisconnected { return -Int(POSIXCalls.connectionReset) }
        let count = min(target.count, inbound.readableBytes)
        guard count > 0 else { return -Int(POSIXCalls.wouldBlock) }
        inbound.readWithUnsafeReadableBytes { source in
            target.copyMemory(from: UnsafeRawBufferPointer(rebasing: source[..<count]))
            return count
        }
        if inbound.readableBytes == 0 { inbound = ByteBuffer() }
        return count
    }

    fileprivate func send(_ source: UnsafeRawBufferPointer) -> Int {
        guard !isDisconnected else { return source.count }
        // Bulk data comes in many packets; growing to hold them one by one would copy them again and again.
        if outbound.readableBytes == 0, source.count > 16_384 { outbound.reserveCapacity(Self.outboundLimit + 65_536) }
        outbound.writeBytes(source)
        return source.count
    }

    /// Makes the session, created with this object as its context, read and write here.
    static func attachCallbacks(to session: OpaquePointer) {
        evenkeel_set_receive_callback(session) { _, buffer, length, _, context in
            guard let buffer, let buffers = SSHSessionBuffers.from(context) else {
                return -Int(POSIXCalls.connectionReset)
            }
            return buffers.receive(into: UnsafeMutableRawBufferPointer(start: buffer, count: length))
        }
        evenkeel_set_send_callback(session) { _, buffer, length, _, context in
            guard let buffer, let buffers = SSHSessionBuffers.from(context) else {
                return -Int(POSIXCalls.connectionReset)
            }
            return buffers.send(UnsafeRawBufferPointer(start: buffer, count: length))
        }
    }

    static func from(_ context: UnsafeMutablePointer<UnsafeMutableRawPointer?>?) -> SSHSessionBuffers? {
        guard let pointer = context?.pointee else { return nil }
        return Unmanaged<SSHSessionBuffers>.fromOpaque(pointer).takeUnretainedValue()
    }
}
