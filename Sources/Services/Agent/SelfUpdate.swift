import Foundation
import Orders
import Support

/// Updates the agent to a newer Evenkeel executable from a signed instruction.
///
/// The installed executable stays unchanged, and launches the newer one at each startup. It stops doing so if the newer
/// file is missing, or the user installs another version.
package struct SelfUpdate: Sendable {
    /// Records which executable the agent should use. The agent might have received several Evenkeel executables
    /// through self-updates.
    private struct ExecutableToLaunch: Codable {
        var sha256: String
        /// The version of the user-installed Evenkeel executable at the time of the self-update.
        var installed: String
    }

    private let folder: String
    private let installedVersion: String
    /// The digest of this process's executable, if that executable came from a self-update. Nil if the process runs the
    /// executable that the user installed.
    private let runningDigest: String?

    private static let (ownName, installedName) = ("EVENKEEL_RENEWED", "EVENKEEL_INSTALLED")

    /// - Parameters:
    ///   - folder: where the received executables are stored.
    ///   - release: the Evenkeel version of this process.
    package init(in folder: String, release: String) {
        self.folder = folder
        let variables = ProcessInfo.processInfo.environment
        runningDigest = variables[Self.ownName]
        installedVersion = variables[Self.installedName] ?? release
    }

    private var selectionFile: String { "\(folder)/current.json" }
    func executablePath(of digest: String) -> String { "\(folder)/\(digest)" }

    private var selection: ExecutableToLaunch? {
        FileManager.default.contents(atPath: selectionFile).flatMap { data in
            tryOrLog { try JSONDecoder().decode(ExecutableToLaunch.self, from: data) }
        }
    }

    /// The digest of the executable that a self-update has selected for the agent's next start. Nil if the agent should
    /// start the user-installed executable.
    var selectedDigest: String? { selection.flatMap { $0.installed == installedVersion ? $0.sha256 : nil } }

    /// Selects the Evenkeel executable with this digest for all future starts of the agent. The change is atomic, even
    /// if the power fails.
    func select(_ digest: String) throws {
        try AtomicFile.write(
            try JSONEncoder().encode(ExecutableToLaunch(sha256: digest, installed: installedVersion)),
            to: selectionFile
        )
        // Delete the executables of earlier self-updates. Keep the running one, because this process needs its file
        // until it exits.
        let kept = [digest, runningDigest, URL(fileURLWithPath: selectionFile).lastPathComponent]
        for name in try FileManager.default.contentsOfDirectory(atPath: folder) where !kept.contains(name) {
            tryOrLog { try FileManager.default.removeItem(atPath: "\(folder)/\(name)") }
        }
    }

    /// Replaces this process with the executable that a self-update has selected. Returns only if that is unnecessary
    /// or fails.
    package func execSelected(_ arguments: [String]) {
        guard let selectedDigest, selectedDigest != runningDigest else { return }
        setenv(Self.ownName, selectedDigest, 1)
        setenv(Self.installedName, installedVersion, 1)
        let argv = [executablePath(of: selectedDigest)] + arguments
        var pointers = argv.map { strdup($0) } + [nil]
        execv(executablePath(of: selectedDigest), &pointers)
        pointers.forEach { free($0) }
        if let runningDigest { setenv(Self.ownName, runningDigest, 1) } else { unsetenv(Self.ownName) }
    }

    /// True if this file is the agent's current Evenkeel executable, or the executable for the agent's next start.
    func isInUse(_ file: WorkOrderAttachment) -> Bool {
        selectedDigest == file.sha256 || file.matchesFile(at: RunningProgram.path)
    }
}
