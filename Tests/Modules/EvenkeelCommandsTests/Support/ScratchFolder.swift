import Foundation
import Testing

/// A temporary folder for one test. The folder is removed afterwards.
struct ScratchFolder: CommandWorkspace {
    let folder: String

    var scratch: ScratchFolder { self }

    @discardableResult
    static func with<Value>(_ body: (ScratchFolder) async throws -> Value) async throws -> Value {
        let folder = NSTemporaryDirectory() + "evenkeel-\(UUID().uuidString.prefix(8).lowercased())"
        try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
        defer { try? FileManager.default.removeItem(atPath: folder) }
        return try await body(ScratchFolder(folder: folder))
    }

    func path(_ name: String) -> String { folder + "/" + name }
    func has(_ name: String) -> Bool { FileManager.default.fileExists(atPath: path(name)) }
    func names(in name: String) throws -> [String] { try FileManager.default.contentsOfDirectory(atPath: path(name)) }
    func data(_ name: String) throws -> Data { try Data(contentsOf: URL(filePath: path(name))) }
    func text(_ name: String) throws -> String { try String(contentsOfFile: path(name), encoding: .utf8) }
    func remove(_ names: String...) throws {
        for name in names { try FileManager.default.removeItem(atPath: path(name)) }
    }
    func move(_ name: String, to new: String) throws {
        try FileManager.default.moveItem(atPath: path(name), toPath: path(new))
    }
    func copy(_ name: String, to new: String) throws {
        try FileManager.default.copyItem(atPath: path(name), toPath: path(new))
    }

    /// Returns the lines of a file, or no lines if the file does not exist.
    func lines(_ name: String) -> [String] { ((try? text(name)) ?? "").split(separator: "\n").map(String.init) }

    @discardableResult func makeFolder(_ name: String) throws -> ScratchFolder {
        try FileManager.default.createDirectory(atPath: path(name), withIntermediateDirectories: true)
        return ScratchFolder(folder: path(name))
    }

    /// Writes a file, creates its folder if needed, and returns its path.
    @discardableResult func write(_ text: String, to name: String, mode: Int? = nil) throws -> String {
        let file = URL(filePath: path(name))
        try FileManager.default.createDirectory(at: file.deletingLastPathComponent(), withIntermediateDirectories: true)
        try Data(text.utf8).write(to: file)
        if let mode { try FileManager.default.setAttributes([.posixPermissions: mode], ofItemAtPath: path(name)) }
        return path(name)
    }

    /// Replaces text in a file. The test fails if the file does not change.
    func replace(_ old: String, with new: String, in name: String) throws {
        try replace(Regex<Substring>(verbatim: old), with: new, in: name)
    }

    func replace(_ old: Regex<Substring>, with new: String, in name: String) throws {
        let (before, after) = (try text(name), try text(name).replacing(old, with: new))
        try #require(after != before, "\(name) stays as it is")
        try write(after, to: name)
    }

    /// Returns the bytes of all files, indexed by path. Tests use this to show that nothing changed.
    func contents() throws -> [String: Data] {
        let names = try FileManager.default.subpathsOfDirectory(atPath: folder)
        return names.reduce(into: [:]) { $0[$1] = FileManager.default.contents(atPath: path($1)) ?? Data() }
    }

    /// Returns the files in the folder and its subfolders that contain this text.
    func files(holding text: String) throws -> [String] {
        try contents().filter { $0.value.range(of: Data(text.utf8)) != nil }.keys.sorted()
    }
}
