import CLibSSH2
import NIOCore

/// Opens SSH channels through a ControlMaster: an `ssh` process that shares its connection.
///
/// Each channel is a client of its own, as a call of `ssh` is ("passenger mode" in OpenSSH's PROTOCOL.mux). The other
/// mode, "proxy", makes the master exit after a refused channel (seen in OpenSSH 9.2 and 10.5).
final class ControlMasterSession: SSHChannelProvider {
    /// The bytes of a connection to the master that carries no channel. It closes when the master ends.
    let buffers = SSHSessionBuffers()
    let hasBanner = true
    let hasReadBanner = true
    /// Called when a channel might be able to go on.
    var onEvent: () -> Void = {}
    private let master: ControlMaster
    private let loop: any EventLoop
    private var opening: ControlMasterChannel?
    private var reachedAddresses: Set<String> = []
    private var aliveChecks = (sent: 0, answered: 0)
    private var replies = ByteBuffer()

    init(_ master: ControlMaster, on loop: any EventLoop) {
        (self.master, self.loop) = (master, loop)
        buffers.write { $0.writeHello() }
    }

    func openChannel(for command: String) -> NonBlockingResult<any SSHSessionChannel> {
        open(.newSession) { request in
            // The four zeros ask for no terminal, no X11, no agent and no subsystem. `max` means no escape character.
            for flag: UInt32 in [0, 0, 0, 0, .max] { request.writeInteger(flag) }
            request.writeSSHString("")
            request.writeSSHString(command)
        }
    }

    func openConnection(host: String, port: Int) -> NonBlockingResult<any SSHSessionChannel> {
        let result = open(.newForwarding) { request in
            request.writeSSHString(host)
            request.writeInteger(UInt32(port))
        }
        let address = "\(host):\(port)"
        if case .done = result { reachedAddresses.insert(address) }
        guard case .failed(let failure) = result, !failure.endsSession else { return result }
        // The master does not tell its clients why the server has refused. It only logs that.
        let guess = reachedAddresses.contains(address) ? "" : ", or \(SSHError.prohibitedReason)"
        return .failed(LibSSH2Error(code: failure.code, message: master.lastLogLine() ?? "connect failed\(guess)"))
    }

    /// The first call sends the request, and later calls check for the reply.
    private func open(
        _ kind: ControlMaster.Message,
        _ details: (inout ByteBuffer) -> Void
    ) -> NonBlockingResult<any SSHSessionChannel> {
        let channel: ControlMasterChannel
        do {
            channel =
                if let opening { opening } else {
                    try ControlMasterChannel(kind, details, at: master.socket, of: self, on: loop)
                }
        } catch {
            return .failed(Self.lost(error.reason))
        }
        opening = nil
        switch channel.reply {
        case .none:
            opening = channel
            return .wouldBlock
        case .opened: return .done(channel)
        case .refused(let reason): return .failed(LibSSH2Error(code: LIBSSH2_ERROR_CHANNEL_FAILURE, message: reason))
        case .closed: return .failed(Self.lost("socket closed"))
        }
    }

    private static func lost(_ reason: String) -> LibSSH2Error {
        LibSSH2Error(code: LIBSSH2_ERROR_SOCKET_DISCONNECT, message: "the ControlMaster is not responding (\(reason))")
    }

    /// Asks whether the master still runs. Returns the number for ``hasAnswered(aliveCheck:)``.
    func sendAliveCheck() -> Int {
        buffers.write { $0.writeRequest(.aliveCheck) { _ in } }
        aliveChecks.sent += 1
        return aliveChecks.sent
    }

    func hasAnswered(aliveCheck number: Int) -> Bool {
        receive()
        return aliveChecks.answered >= number
    }

    func receive() {
        replies.writeImmutableBuffer(buffers.takeInbound())
        while let reply = replies.readReply() { if reply.kind == .alive { aliveChecks.answered += 1 } }
        replies.discardReadBytes()
    }

    /// Does nothing, because the master notices when its socket is closed.
    func disconnect() {}
}
