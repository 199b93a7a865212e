package import ClusterModel
import Foundation

/// The files of unattended maintenance in a state folder. `maintain`, `pause`, `status` and the run meet here.
package struct ScheduledMaintenanceStateFiles: Sendable {
    private let state: String

    /// - Parameter state: the folder that runs are recorded in.
    package init(in state: String) { self.state = state }

    package var folder: String { "\(state)/maintenance" }
    package var record: String { "\(folder)/record.json" }
    private var lastCheckFile: String { "\(folder)/last-look" }
    private var pauseFile: String { "\(state)/pause-request" }

    /// - Returns: nil where no unattended maintenance has ever run here.
    /// - Throws: where the file is damaged.
    package func readRecord() throws -> MaintenanceRecord? {
        try FileManager.default.contents(atPath: record).map {
            try JSONDecoder().decode(MaintenanceRecord.self, from: $0)
        }
    }

    /// When `maintain` or the agent has last looked whether something is due.
    package var lastCheck: Instant? { text(of: lastCheckFile).flatMap { Instant(text: $0) } }

    package func recordCheck(at now: Instant) throws { try write("\(now)", to: lastCheckFile) }

    /// Who has asked for a pause that no process has taken note of yet.
    package var pauseRequest: String? { text(of: pauseFile) }

    package func requestPause(by who: String) throws { try write(who, to: pauseFile) }

    package func clearPauseRequest() throws {
        if pauseRequest != nil { try FileManager.default.removeItem(atPath: pauseFile) }
    }

    private func text(of file: String) -> String? {
        FileManager.default.contents(atPath: file).map { String(decoding: $0, as: UTF8.self) }
    }

    /// Writes a file whole or not at all, in a folder that only its owner may enter.
    package func write(_ text: String, to file: String) throws {
        let url = URL(fileURLWithPath: file)
        let attributes: [FileAttributeKey: Any] = [.posixPermissions: 0o700]
        try FileManager.default.createDirectory(
            at: url.deletingLastPathComponent(),
            withIntermediateDirectories: true,
            attributes: attributes
        )
        try Data(text.utf8).write(to: url, options: .atomic)
    }
}
