import Foundation

/// A folder on the computer that runs Evenkeel. A playbook sends the folder's files to the nodes.
package enum UploadDirectoryScanner {
    /// The maximum number of entries in the folder. If a folder has more, the user has probably named the wrong folder.
    /// The limit also stops symbolic link loops.
    private static let maxEntries = 10_000

    package static func exists(at path: String) -> Bool {
        var isFolder: ObjCBool = false
        return FileManager.default.fileExists(atPath: path, isDirectory: &isFolder) && isFolder.boolValue
    }

    /// Returns the sorted relative paths of all files below the folder, and follows symbolic links. Names that begin
    /// with a dot are skipped, because file managers leave such files on USB drives.
    ///
    /// - Throws: ``UserError`` for a folder that is missing, unreadable, empty or too large.
    package static func files(in folder: String) throws(UserError) -> [String] {
        guard exists(at: folder) else { throw UserError("\(folder) is no folder on this machine: check the path") }
        var (files, waiting, count) = ([String](), [""], 0)
        while let prefix = waiting.popLast() {
            let names: [String]
            do { names = try FileManager.default.contentsOfDirectory(atPath: "\(folder)/\(prefix)") } catch {
                DebugLog.dropped(error)
                throw UserError("\(folder)/\(prefix) cannot be read: check its permissions")
            }
            count += names.count
            guard count <= maxEntries else {
                throw UserError("\(folder) has more than \(maxEntries) files: is it the right folder?")
            }
            for path in names.filter({ !$0.hasPrefix(".") }).map({ prefix + $0 }) {
                if exists(at: "\(folder)/\(path)") { waiting.append("\(path)/") } else { files.append(path) }
            }
        }
        guard !files.isEmpty else { throw UserError("\(folder) has no files: is it the right folder?") }
        return files.sorted()
    }
}
