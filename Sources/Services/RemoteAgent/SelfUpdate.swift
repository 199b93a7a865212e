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
    private let installed: String
    /// The digest of the program that is at work; nil for the installed one.
    private let own: String?

    private static let (ownName, installedName) = ("EVENKEEL_RENEWED", "EVENKEEL_INSTALLED")

    /// - Parameters:
    ///   - folder: for programs that came with orders.
    ///   - release: of this program.
    package init(in folder: String, release: String) {
        self.folder = folder
        let variables = ProcessInfo.processInfo.environment
        own = variables[Self.ownName]
        installed = variables[Self.installedName] ?? release
    }

    private var markFile: String { "\(folder)/current.json" }
    func place(of digest: String) -> String { "\(folder)/\(digest)" }

    private var mark: SelectedExecutable? {
        FileManager.default.contents(atPath: markFile).flatMap { data in
            tryOrLog { try JSONDecoder().decode(SelectedExecutable.self, from: data) }
        }
    }

    /// The digest of the program that starts from now on; nil for the installed one.
    var current: String? { mark.flatMap { $0.installed == installed ? $0.sha256 : nil } }

    /// From now on this program starts, even after a power failure amid this very step.
    func use(_ digest: String) throws {
        try AtomicFile.write(
            try JSONEncoder().encode(SelectedExecutable(sha256: digest, installed: installed)),
            to: markFile
        )
        // The one that is at work now is still needed until it ends.
        let kept = [digest, own, URL(fileURLWithPath: markFile).lastPathComponent]
        for name in try FileManager.default.contentsOfDirectory(atPath: folder) where !kept.contains(name) {
            tryOrLog { try FileManager.default.removeItem(atPath: "\(folder)/\(name)") }
        }
    }

    /// Goes on as the program that is to be in use. Returns where that is this one already, or where it cannot be started.
    package func start(_ arguments: [String]) {
        guard let current, current != own else { return }
        setenv(Self.ownName, current, 1)
        setenv(Self.installedName, installed, 1)
        let words = [place(of: current)] + arguments
        var pointers = words.map { strdup($0) } + [nil]
        execv(place(of: current), &pointers)
        pointers.forEach { free($0) }
        if let own { setenv(Self.ownName, own, 1) } else { unsetenv(Self.ownName) }
    }
}
