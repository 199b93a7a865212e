import Execution
import Foundation
import Orders
import Support

/// The folder with the desk's key, its ``DeskRecord`` and its ``SiteKeys``. It never travels to a site.
package struct DeskFolder {
    let path: String
    private var keyFile: String { "\(path)/key" }
    private var recordFile: String { "\(path)/desk.json" }

    package init(_ path: String) { self.path = path }

    /// Returns the public key, for a new order. The first order creates the key.
    package func publicKey() throws -> String {
        let lock = try StateFolderLock(in: path, for: .desk)
        try GeneratedKey.createIfMissing(keyFile)
        guard let key = key() else {
            throw UserError(
                """
                cannot read the desk's signing key \(keyFile). Restore it from a backup, or delete it and run \
                `evenkeel order make` again for each unfinished order
                """
            )
        }
        _ = consume lock
        return key.publicKey
    }

    func key() -> GeneratedKey? { GeneratedKey(file: keyFile) }

    /// The highest serial number that was delivered to the site. Its last report may not show it yet.
    package func lastSerial(at site: String, cluster: String) -> Int {
        tryOrLog { try read() }?[OrderRecipient(name: site, cluster: cluster, serial: 0)].serial ?? 0
    }

    func read() throws -> DeskRecord {
        guard FileManager.default.fileExists(atPath: recordFile) else { return DeskRecord() }
        do {
            // Version 1 lacks only its number.
            let json = try VersionedJSON.upgraded(Data(contentsOf: URL(fileURLWithPath: recordFile)), to: 2) { _ in }
            return try JSONDecoder().decode(DeskRecord.self, from: json)
        } catch {
            DebugLog.dropped(error)
            throw UserError(
                """
                cannot read \(recordFile): restore the file, or delete it and redeliver every `pause`, `abort` and \
                `revoke` order
                """
            )
        }
    }

    func write(_ record: DeskRecord) throws {
        try AtomicFile.write(try SignedDocument(record).payload, to: recordFile, mode: 0o600)
    }
}
