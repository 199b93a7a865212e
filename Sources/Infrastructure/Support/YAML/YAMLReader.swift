package import Yams

/// Reads the YAML of snapshots, playbooks, settings and kubeconfigs. Applies merge keys (`<<`), and skips empty
/// documents.
package struct YAMLReader {
    package static let limit = InputSizeLimit.largeFile(memoryFactor: 20)

    private let parser: Parser
    private var aliases: YAMLAliasResolver

    package init(_ text: String) throws(YAMLSyntaxError) {
        let size = text.utf8.count
        do { try Self.limit.check(size) } catch { throw YAMLSyntaxError("it \(error)", at: nil) }
        try YAMLAliasInKey.refuse(in: text)
        do { parser = try Parser(yaml: text) } catch { throw YAMLSyntaxError(error) }
        aliases = YAMLAliasResolver(textBytes: size)
    }

    /// Reads a text that may have only one document. Nil if it has none.
    package static func document(in text: String) throws(YAMLSyntaxError) -> Node? {
        var reader = try YAMLReader(text)
        let document = try reader.next()
        if let second = try reader.next() {
            throw YAMLSyntaxError("found a second YAML document, but only one is allowed", at: second.mark)
        }
        return document
    }

    /// Reads the next document. Nil at the end of the text.
    package mutating func next() throws(YAMLSyntaxError) -> Node? {
        while true {
            let root: Node?
            do { root = try parser.nextRoot() } catch { throw YAMLSyntaxError(error) }
            guard let root else { return nil }
            if root.scalar?.string.isEmpty != true { return try aliases.resolved(root) }
        }
    }
}
