import CLibSSH2
import NIOCore

/// An SSH session reads and writes these two buffers instead of a socket.
///
/// A write always succeeds, so no packet is half sent. Check `outboundIsFull` before a large write.
///
/// Reading an empty buffer gives "would block", even after a disconnect. So libssh2 can still deliver the data it has
/// buffered. `SSHSessionDriver` handles the disconnect.
final class SSHSessionBuffers {
    private static let outboundLimit = 262_144

    private(set) var inbound = ByteBuffer()
    private var outbound = ByteBuffer()
    /// Set just before the session is freed, so that libssh2's output is discarded and it waits for no reply.
    var isDisconnected = false

    /// Parses a copy of the received bytes until the server's algorithms are known.
    var handshakeParser: SSHHandshakeParser?

    /// Corrects the algorithm names in the login packet that libssh2 is writing. Needed only for libssh2 before 1.11.
    var authWorkaround: LibSSH2AlgorithmNameWorkaround?

    /// True while the underlying connection cannot take more data, so that writing should pause.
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

    /// True if the unread bytes contain the server's banner line. Other lines may come before it (RFC 4253, section
    /// 4.2).
    var containsBanner: Bool {
        String(buffer: inbound).split(whereSeparator: \.isNewline).contains { $0.hasPrefix("SSH-") }
    }

    /// Removes and returns the bytes that libssh2 has written. Nil if there are none.
    func takeOutbound() -> ByteBuffer? {
        guard outbound.readableBytes > 0 else { return nil }
        defer { outbound = ByteBuffer() }
        return outbound
    }

    /// Removes and returns all bytes that have arrived from the server since the last call.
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
        // Reserve space for bulk data at once. Growing packet by packet would copy the buffer many times.
        if outbound.readableBytes == 0, source.count > 16_384 { outbound.reserveCapacity(Self.outboundLimit + 65_536) }
        outbound.writeBytes(source)
        return source.count
    }

    /// Makes a libssh2 session read and write these buffers instead of a socket. The session must have been created
    /// with a pointer to this object as its callback context.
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
