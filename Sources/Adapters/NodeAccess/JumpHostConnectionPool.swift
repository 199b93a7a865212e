import NIOCore
import SSH

/// A pool of SSH connections to one jump host. All nodes behind the jump host share the pool.
///
/// A connection can open only one channel at a time. Opening a channel to a dead node can take minutes. Meanwhile,
/// other nodes use another connection.
actor JumpHostConnectionPool {
    private struct Entry {
        let connection: SSHConnection
        /// The connections to the earlier jump hosts in the chain. They are closed after `connection`.
        let earlierHops: [SSHConnection]
        var isOpening = false
        /// True while an abandoned request for a channel is still unanswered. No other channel can be opened until
        /// then.
        var isStuck = false
        var uses = 0
    }

    /// A connection with many channels is slow, because all of them are scanned for every packet.
    private static let maxChannelsPerConnection = 64

    private nonisolated let jumps: [SSHNodeShell.Options.JumpHostOptions]
    private let options: SSHNodeShell.Options
    private let group: any EventLoopGroup
    private var entries: [ObjectIdentifier: Entry] = [:]
    private var isClosed = false

    /// Creates an empty pool for one chain of jump hosts.
    ///
    /// - Parameter jumps: the jump hosts, first to last.
    init(_ jumps: [SSHNodeShell.Options.JumpHostOptions], _ options: SSHNodeShell.Options, on group: any EventLoopGroup)
    {
        self.jumps = jumps
        self.options = options
        self.group = group
    }

    /// Calls `body` with a connection to the last jump host, or with nil if there are no jump hosts.
    nonisolated(nonsending) func withJump<Value>(
        _ body: nonisolated(nonsending) (SSHConnection?) async throws -> Value
    ) async throws -> Value {
        guard !jumps.isEmpty else { return try await body(nil) }
        let jump = try await checkOut()
        do {
            let value = try await body(jump)
            await checkIn(jump, isStuck: false)
            return value
        } catch {
            await checkIn(jump, isStuck: Self.leavesStuck(error))
            throw error
        }
    }

    private static func leavesStuck(_ error: any Error) -> Bool {
        switch error {
        case SSHError.timedOut(_, .connect, _): true
        case is CancellationError: true
        default: false
        }
    }

    func close() async {
        isClosed = true
        let open = entries.values
        entries = [:]
        for entry in open { await Self.close(entry) }
    }

    private static func close(_ entry: Entry) async {
        for connection in [entry.connection] + entry.earlierHops.reversed() { await connection.close() }
    }

    private func checkOut() async throws -> SSHConnection {
        for (id, entry) in entries where !entry.connection.isOpen {
            entries[id] = nil
            await Self.close(entry)
        }
        let free = entries.filter {
            !$0.value.isOpening && !$0.value.isStuck && $0.value.uses < Self.maxChannelsPerConnection
        }
        if let (id, entry) = free.min(by: { $0.value.uses < $1.value.uses }) {
            entries[id]?.isOpening = true
            entries[id]?.uses += 1
            return entry.connection
        }
        let entry = try await dial()
        if isClosed {
            await Self.close(entry)
            throw SSHError.connectionClosed(entry.connection.endpoint)
        }
        entries[ObjectIdentifier(entry.connection)] = entry
        return entry.connection
    }

    private func checkIn(_ connection: SSHConnection, isStuck: Bool) {
        let id = ObjectIdentifier(connection)
        entries[id]?.isOpening = false
        if isStuck { entries[id]?.isStuck = true }
    }

    private func dial() async throws -> Entry {
        var hops: [SSHConnection] = []
        var remaining = jumps[...]
        // A ControlMaster of the user makes the jump hosts before it needless.
        for index in jumps.indices.reversed() where hops.isEmpty {
            guard let open = await SSHConnection.throughControlMaster(of: jumps[index].endpoint, on: group) else {
                continue
            }
            (hops, remaining) = ([open], jumps[(index + 1)...])
        }
        do {
            for jump in remaining {
                hops.append(
                    try await SSHConnection.connect(
                        to: jump.endpoint,
                        credentials: jump.auth.credentials,
                        hostKeys: jump.auth.hostKeys,
                        timeouts: options.timeouts,
                        retry: options.retry,
                        through: hops.last,
                        sharing: jump.auth.sharing,
                        on: group
                    )
                )
            }
        } catch {
            for connection in hops.reversed() { await connection.close() }
            throw error
        }
        let last = hops.removeLast()
        return Entry(connection: last, earlierHops: hops, isOpening: true, uses: 1)
    }
}
