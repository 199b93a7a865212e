import Foundation
import Support

/// A file with an order in it.
package struct AgentOrderFile {
    private let path: String
    /// What the file holds, with its signatures.
    package var text: SignedDocument

    /// Larger ones are no orders.
    static let maxBytes = 256 << 20

    /// - Throws: ``Ports/Objection`` where there is no such file, or something else in it.
    package init(_ path: String) throws {
        guard let data = FileManager.default.contents(atPath: path) else {
            throw UserError("\(path): there is no such order: write one with `evenkeel order make`")
        }
        self.path = path
        do { text = try SignedDocument(fileContents: data) } catch { throw UserError("\(path): \(error)") }
    }

    /// What was signed.
    package func order() throws -> Order {
        do { return try text.read(Order.self) } catch { throw UserError("\(path): \(error)") }
    }

    /// Writes the order back, with the signatures that it has by now.
    package func write() throws { try UserOutputFile(path).write(text.fileContents) }
}
