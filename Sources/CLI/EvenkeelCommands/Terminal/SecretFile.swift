import Foundation
import Support

/// A file that nobody else may read.
enum SecretFile {
    /// - Parameter what: what it holds, for messages; never the content.
    static func text(of file: String, what: String) throws -> String {
        // Of what the path leads to: a pipe that a shell has made belongs to its user alone.
        var status = stat()
        guard stat(file, &status) == 0 else {
            throw UserError("\(file): there is no such file: write the \(what) there, and chmod 600 \(file)")
        }
        if status.st_mode & 0o077 != 0 {
            let shown = String(status.st_mode & 0o777, radix: 8)
            throw UserError("\(file): other users can read the \(what) (mode \(shown)): run chmod 600 \(file)")
        }
        guard let data = try UserInputFile.contents(of: file) else {
            throw UserError("\(file): cannot be read: is it a file, and is it yours?")
        }
        return try TextFileDecoder.decode(data, of: file)
    }
}
