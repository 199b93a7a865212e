import Foundation
import Support

/// Reads a file with secrets, and rejects it if other users can access it.
package enum OwnerOnlyFileReader {
    /// Returns the content of a file with secrets. Throws if other users can access the file.
    ///
    /// - Parameter what: a description of the content, for error messages.
    package static func text(of file: String, what: String) throws -> String {
        // `stat` follows symbolic links. So the shell's `<(command)` passes the check: it links to a pipe that only
        // this user can access.
        var status = stat()
        guard stat(file, &status) == 0 else {
            throw UserError("\(file) does not exist: write the \(what) to that file, then run `chmod 600 \(file)`")
        }
        if status.st_mode & 0o077 != 0 {
            let shown = String(status.st_mode & 0o777, radix: 8)
            throw UserError(
                "\(file) contains the \(what), but other users can access it (mode \(shown)): run `chmod 600 \(file)`"
            )
        }
        guard let data = try UserSpecifiedFileReader.contents(of: file) else {
            throw UserError("cannot read \(file): check that it is a file and that you own it")
        }
        return try TextFileDecoder.decode(data, of: file)
    }
}
