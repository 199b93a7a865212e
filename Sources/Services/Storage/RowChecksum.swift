import GRDB

/// What an event's row carries so that a flipped bit, or a row that went missing, is noticed when the run is read.
///
/// FNV-1a of 64 bits (Fowler, Noll, Vo) over the row and the seal before it: against accidents, not against people.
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

/// Writes events one after another, each with its seal.
struct EventRowWriter {
    /// The last event's; 0 before the first.
    private(set) var sequence: Int64 = 0
    private var checksum: Int64 = 0

    init() {}

    /// Goes on behind what is there.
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
