import CLibSSH2
import NIOCore

/// Wraps the libssh2 calls for one open channel. Owns no memory: the session frees any channel that is still open.
struct LibSSH2Channel: SSHSessionChannel {
    let session: LibSSH2Session
    let raw: OpaquePointer

    var isCongested: Bool { session.buffers.outboundIsFull }

    func execute(_ command: String) -> NonBlockingResult<Void> {
        session.step(libssh2_channel_process_startup(raw, "exec", 4, command, CUnsignedInt(command.utf8.count)))
    }

    func drain(_ stream: CommandOutputStream, _ body: (UnsafeRawBufferPointer) -> Void) throws(LibSSH2Error) -> Int {
        let outcome = withUnsafeTemporaryAllocation(byteCount: 32_768, alignment: 16) {
            scratch -> Result<Int, LibSSH2Error> in
            var total = 0
            while true {
                let count = libssh2_channel_read_ex(
                    raw,
                    stream.rawValue,
                    scratch.baseAddress?.assumingMemoryBound(to: CChar.self),
                    scratch.count
                )
                // A read of 0 bytes does not mean EOF here. Like EAGAIN, it only means that no more data is available
                // now.
                if count == 0 || count == Int(LIBSSH2_ERROR_EAGAIN) { return .success(total) }
                if count < 0 { return .failure(session.failure(CInt(count))) }
                body(UnsafeRawBufferPointer(rebasing: scratch[..<count]))
                total += count
            }
        }
        return try outcome.get()
    }

    func read(upTo limit: Int) throws(LibSSH2Error) -> ByteBuffer? {
        var buffer = ByteBuffer()
        var count = 0
        buffer.writeWithUnsafeMutableBytes(minimumWritableBytes: limit) { bytes in
            count = libssh2_channel_read_ex(raw, 0, bytes.baseAddress?.assumingMemoryBound(to: CChar.self), limit)
            return max(count, 0)
        }
        if count < 0, count != Int(LIBSSH2_ERROR_EAGAIN) { throw session.failure(CInt(count)) }
        return count > 0 ? buffer : nil
    }

    func write(_ bytes: UnsafeRawBufferPointer) throws(LibSSH2Error) -> Int? {
        let count = libssh2_channel_write_ex(
            raw,
            0,
            bytes.baseAddress?.assumingMemoryBound(to: CChar.self),
            bytes.count
        )
        if count == Int(LIBSSH2_ERROR_EAGAIN) { return nil }
        if count < 0 { throw session.failure(CInt(count)) }
        return count == 0 ? nil : count
    }

    func sendEndOfInput() -> NonBlockingResult<Void> { session.step(libssh2_channel_send_eof(raw)) }

    var isAtEnd: Bool { libssh2_channel_eof(raw) == 1 }

    func waitUntilClosed() -> NonBlockingResult<Void> { session.step(libssh2_channel_wait_closed(raw)) }

    var exit: SSHExitStatus {
        var name: UnsafeMutablePointer<CChar>?
        var length = 0
        libssh2_channel_get_exit_signal(raw, &name, &length, nil, nil, nil, nil)
        guard let name else { return .status(Int(libssh2_channel_get_exit_status(raw))) }
        defer { session.release(name) }
        return .signal(String(cString: name))
    }

    func close() -> NonBlockingResult<Void> { session.step(libssh2_channel_close(raw)) }

    func free() -> NonBlockingResult<Void> { session.step(libssh2_channel_free(raw)) }

    func processSessionMessages() {
        var byte: CChar = 0
        _ = libssh2_channel_read_ex(raw, 0, &byte, 1)
    }
}
