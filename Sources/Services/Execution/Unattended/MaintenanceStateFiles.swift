package import ClusterModel
import Foundation
import Support

/// The files that unattended maintenance keeps in the state folder. The commands `maintain`, `pause` and `status` and
/// the run's process communicate through these files.
package struct MaintenanceStateFiles: Sendable {
    private let state: String

    /// Locates the files in the state folder.
    ///
    /// - Parameter state: the folder in which runs are recorded.
    package init(in state: String) { self.state = state }

    package var folder: String { "\(state)/maintenance" }
    package var record: String { "\(folder)/record.json" }
    private var lastCheckFile: String { "\(folder)/last-look" }
    private var pauseFile: String { "\(state)/pause-request" }

    /// Reads the saved state of unattended maintenance.
    ///
    /// - Returns: nil if unattended maintenance has never used this state folder.
    /// - Throws: if the file is damaged.
    package func readRecord() throws -> UnattendedMaintenanceState? {
        try FileManager.default.contents(atPath: record).map(UnattendedMaintenanceState.init(stored:))
    }

    /// The time when `evenkeel maintain` or `evenkeel agent` last checked whether maintenance is due.
    package var lastCheck: Instant? { text(of: lastCheckFile).flatMap { Instant(text: $0) } }

    package func recordCheck(at now: Instant) throws { try write("\(now)", to: lastCheckFile) }

    /// The user who has asked to pause the maintenance. Nil if there is no such request, or if an Evenkeel process has
    /// already handled the request.
    package var pauseRequest: String? { text(of: pauseFile) }

    package func requestPause(by who: String) throws { try write(who, to: pauseFile) }

    package func clearPauseRequest() throws {
        if pauseRequest != nil { try FileManager.default.removeItem(atPath: pauseFile) }
    }

    private func text(of file: String) -> String? {
        FileManager.default.contents(atPath: file).map { String(decoding: $0, as: UTF8.self) }
    }

    /// Writes a file atomically. A missing folder is created with access for its owner only.
    package func write(_ text: String, to file: String) throws {
        let url = URL(fileURLWithPath: file)
        let attributes: [FileAttributeKey: Any] = [.posixPermissions: 0o700]
        do {
            try FileManager.default.createDirectory(
                at: url.deletingLastPathComponent(),
                withIntermediateDirectories: true,
                attributes: attributes
            )
            try Data(text.utf8).write(to: url, options: .atomic)
        } catch { throw UserError(writing: file, error) }
    }
}
