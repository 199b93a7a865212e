import NIOCore

/// An `ssh` process that shares its connection, and the messages that it understands (OpenSSH's PROTOCOL.mux).
struct ControlMaster: Sendable {
    let socket: String
    /// Returns nil for a master of the user, whose log Evenkeel cannot read.
    var lastLogLine: @Sendable () -> String? = { nil }

    enum Message: UInt32 {
        case hello = 0x0000_0001
        case newSession = 0x1000_0002
        case aliveCheck = 0x1000_0004
        case newForwarding = 0x1000_0008
        case permissionDenied = 0x8000_0002
        case failure = 0x8000_0003
        case exit = 0x8000_0004
        case alive = 0x8000_0005
        case opened = 0x8000_0006
    }

    fileprivate static let protocolVersion: UInt32 = 4
}

extension ByteBuffer {
    mutating func writeHello() {
        for number in [8, ControlMaster.Message.hello.rawValue, ControlMaster.protocolVersion] { writeInteger(number) }
    }

    /// Each request has the ID 0, because a master answers in order.
    mutating func writeRequest(_ kind: ControlMaster.Message, _ details: (inout ByteBuffer) -> Void) {
        var request = ByteBuffer()
        for number in [kind.rawValue, 0] { request.writeInteger(number) }
        details(&request)
        writeInteger(UInt32(request.readableBytes))
        writeImmutableBuffer(request)
    }

    /// Reads the next complete message of a master. `details` begins after the ID of the request or session.
    mutating func readReply() -> (kind: ControlMaster.Message?, details: ByteBuffer)? {
        guard var message = readLengthPrefixedSlice(as: UInt32.self) else { return nil }
        let kind = message.readMultipleIntegers(as: (UInt32, UInt32).self)?.0
        return (kind.flatMap(ControlMaster.Message.init), message)
    }
}
