import Foundation
import Support

/// The program that an order has put in place of the installed one. The installed file is never touched: it starts the new
/// one, and takes over again where that is gone, or where a person has installed another release since.
package struct SelfUpdate: Sendable {
    /// Which program is in use.
    private struct SelectedExecutable: Codable {
        var sha256: String
        /// The release that was installed then.
        var installed: String
    }

    private let folder: String
    /// The installed release.
    private let installedVersion: String
    /// The digest of the program that is at work; nil for the installed one.
    private let runningDigest: String?

    private static let (ownName, installedName) = ("EVENKEEL_RENEWED", "EVENKEEL_INSTALLED")

    /// - Parameters:
    ///   - folder: for programs that came with orders.
    ///   - release: of this program.
    package init(in folder: String, release: String) {
        self.folder = folder
        let variables = ProcessInfo.processInfo.environment
        runningDigest = variables[Self.ownName]
        installedVersion = variables[Self.installedName] ?? release
    }

    private var selectionFile: String { "\(folder)/current.json" }
    func executablePath(of digest: String) -> String { "\(folder)/\(digest)" }

    private var selection: SelectedExecutable? {
        FileManager.default.contents(atPath: selectionFile).flatMap { data in
            tryOrLog { try JSONDecoder().decode(SelectedExecutable.self, from: data) }
        }
    }

    /// The digest of the program that starts from now on; nil for the installed one.
    var selectedDigest: String? { selection.flatMap { $0.installed == installedVersion ? $0.sha256 : nil } }

    /// From now on this program starts, even after a power failure amid this very step.
    func select(_ digest: String) throws {
        try AtomicFile.write(
            try JSONEncoder().encode(SelectedExecutable(sha256: digest, installed: installedVersion)),
            to: selectionFile
        )
        // The one that is at work now is still needed until it ends.
        let kept = [digest, runningDigest, URL(fileURLWithPath: selectionFile).lastPathComponent]
        for name in try FileManager.default.contentsOfDirectory(atPath: folder) where !kept.contains(name) {
            tryOrLog { try FileManager.default.removeItem(atPath: "\(folder)/\(name)") }
        }
    }

    /// Goes on as the program that is to be in use. Returns where that is this one already, or where it cannot be started.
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
}
