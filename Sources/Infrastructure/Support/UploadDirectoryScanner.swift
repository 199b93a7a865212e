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
    /// - Parameter warn: called for a link that leaves the folder, and for a pipe, socket or device, which is left out.
    /// - Throws: ``UserError`` for a folder that is missing, unreadable, empty or too large.
    package static func files(in folder: String, warn: (String) -> Void = { _ in }) throws(UserError) -> [String] {
        guard exists(at: folder) else { throw UserError("\(folder) is not a local directory: check the path") }
        var (files, waiting, count) = ([String](), [""], 0)
        while let prefix = waiting.popLast() {
            let names: [String]
            do { names = try FileManager.default.contentsOfDirectory(atPath: "\(folder)/\(prefix)") } catch {
                DebugLog.dropped(error)
                throw UserError("\(folder)/\(prefix) cannot be read: check its permissions")
            }
            count += names.count
            guard count <= maxEntries else {
                throw UserError("\(folder) has more than \(maxEntries) files: is this the right directory?")
            }
            for path in names.filter({ !$0.hasPrefix(".") }).map({ prefix + $0 }) {
                let whole = "\(folder)/\(path)"
                var (own, target) = (stat(), stat())
                // A link without a target stays in the list, so that its upload fails with its name.
                let kind = stat(whole, &target) == 0 ? target.st_mode & S_IFMT : S_IFREG
                guard kind == S_IFREG || kind == S_IFDIR else {
                    warn("\(whole) is a pipe, socket or device: skipping it")
                    continue
                }
                if lstat(whole, &own) == 0, own.st_mode & S_IFMT == S_IFLNK, !isInside(whole, folder) {
                    warn(
                        "\(whole) is a symlink to a path outside the directory being uploaded; uploading its target, \(realPath(of: whole))"
                    )
                }
                if kind == S_IFDIR { waiting.append("\(path)/") } else { files.append(path) }
            }
        }
        guard !files.isEmpty else { throw UserError("\(folder) has no files: is this the right directory?") }
        return files.sorted()
    }

    /// True if the path is the folder or lies below it, after links are followed.
    package static func isInside(_ path: String, _ folder: String) -> Bool {
        realPath(of: path).split(separator: "/").starts(with: realPath(of: folder).split(separator: "/"))
    }

    package static func realPath(of path: String) -> String {
        guard let real = realpath(path, nil) else { return URL(fileURLWithPath: path).standardized.path }
        defer { free(real) }
        return String(cString: real)
    }
}
