import GRDB

/// The checksum of an event's row, which reveals a flipped bit or a missing row when the run is read.
///
/// It is the 64-bit FNV-1a hash of the row and the previous checksum. It protects against accidents, not against
/// tampering.
enum RowChecksum {
    static func of(sequence: Int64, at milliseconds: Int64, text: String, after previous: Int64) -> Int64 {
        var hash: UInt64 = 0xCBF2_9CE4_8422_2325
        func mix(_ byte: UInt8) {
            hash ^= UInt64(byte)
            hash &*= 0x100_0000_01B3
        }
        for number in [previous, sequence, milliseconds] {
            for shift in stride(from: 0, to: 64, by: 8) { mix(UInt8(truncatingIfNeeded: number >> Int64(shift))) }
        }
        for byte in text.utf8 { mix(byte) }
        return Int64(bitPattern: hash)
    }
}

/// Inserts events in order, each with its checksum.
struct RunEventRowWriter {
    /// The sequence number of the last event. 0 before the first.
    private(set) var sequence: Int64 = 0
    private var checksum: Int64 = 0

    init() {}

    /// Creates a writer that continues the sequence numbers and checksums after the run's last stored event.
    init(after run: String, _ db: Database) throws {
        let last = "SELECT sequence, seal FROM events WHERE run = ? ORDER BY sequence DESC LIMIT 1"
        guard let row = try Row.fetchOne(db, sql: last, arguments: [run]) else { return }
        sequence = row[0]
        checksum = row[1] ?? 0
    }

    mutating func insert(
        _ text: String,
        kind: String?,
        node: String?,
        at milliseconds: Int64,
        sequence next: Int64,
        of run: String,
        _ db: Database
    ) throws {
        checksum = RowChecksum.of(sequence: next, at: milliseconds, text: text, after: checksum)
        sequence = next
        let statement = try db.cachedStatement(
            sql: "INSERT INTO events (run, sequence, at, kind, node, event, seal) VALUES (?, ?, ?, ?, ?, ?, ?)"
        )
        try statement.execute(arguments: [run, next, milliseconds, kind ?? "", node, text, checksum])
    }
}
