import Foundation

/// Finds the files of a snapshot in folders and archives, such as support bundles.
enum SnapshotFiles {
    private static let extensions = [".json", ".yaml", ".yml"].flatMap { [$0, $0 + ".gz"] }

    /// Lists the snapshot files at `path`. A folder is searched recursively for files that might contain Kubernetes
    /// objects.
    static func files(at path: String) throws(SnapshotError) -> [String] {
        if path == "-" { return [path] }
        var isFolder: ObjCBool = false
        guard FileManager.default.fileExists(atPath: path, isDirectory: &isFolder) else {
            throw SnapshotError.missing(file: path)
        }
        guard isFolder.boolValue else { return [path] }
        let names: [String]
        do {
            names = try FileManager.default.subpathsOfDirectory(atPath: path)
        } catch {
            throw SnapshotError.unreadable(file: path, why: error.localizedDescription)
        }
        let folder = path.hasSuffix("/") ? path : path + "/"
        let files = names.filter(mayHoldObjects).sorted().map { folder + $0 }
        if files.isEmpty { throw SnapshotError.emptyFolder(path) }
        return files
    }

    /// True for JSON and YAML files, also compressed. Hidden files belong to other programs, and are skipped.
    static func mayHoldObjects(_ name: String) -> Bool {
        let parts = name.split(separator: "/").drop { $0 == "." }
        return !parts.contains { $0.hasPrefix(".") } && extensions.contains(where: name.lowercased().hasSuffix)
    }
}
