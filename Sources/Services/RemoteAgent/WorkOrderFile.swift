import Foundation
import Operations
import Support

/// A file that contains an order: a signed instruction for `evenkeel agent`.
package struct WorkOrderFile {
    private let path: String
    /// The file's content, with its signatures.
    package var text: SignedDocument

    /// The maximum size of an order file. Larger files are ignored.
    static let maxBytes = 256 << 20

    /// Reads an order (a signed instruction for the agent) from a file.
    ///
    /// - Throws: `UserError` if the file does not exist or is not an order.
    package init(_ path: String) throws {
        guard let data = try UserSpecifiedFileReader.contents(of: path, limit: Self.maxBytes) else {
            throw UserError("\(path): there is no such order: write one with `evenkeel order make`")
        }
        self.path = path
        do { text = try SignedDocument(fileContents: data) } catch { throw UserError("\(path): \(error)") }
    }

    /// Decodes the signed order.
    package func order() throws -> WorkOrder {
        do { return try text.read(WorkOrder.self) } catch { throw UserError("\(path): \(error)") }
    }

    package func requireSignature() throws {
        guard text.signatures.isEmpty else { return }
        throw CommandError(
            "\(path): is not signed: run `evenkeel order sign \(ShellCommandFormatter.quoted(path)) --key KEY` first"
        )
    }

    /// Writes the order back to its file, with its current signatures.
    package func write() throws { try UserSpecifiedOutputFile(path).write(text.fileContents) }
}
