import Support
import Yams

extension Playbook {
    /// Where a playbook's text says this, for complaints that only come up once it has been read.
    ///
    /// - Parameter key: what stands before the value, as `run`.
    package static func location(of value: String, under key: String, in text: String) -> (line: Int, column: Int)? {
        guard let root = tryOrLog({ try Yams.compose(yaml: ResolvedPlaybookText(text).mainText) }) else { return nil }
        return location(of: value, under: key, in: root)
    }

    private static func location(of value: String, under key: String, in node: Yams.Node) -> (line: Int, column: Int)? {
        if let items = node.sequence { return items.lazy.compactMap { location(of: value, under: key, in: $0) }.first }
        for (name, content) in node.mapping ?? [:] {
            if name.string == key, content.string == value, let mark = content.mark { return (mark.line, mark.column) }
            if let found = location(of: value, under: key, in: content) { return found }
        }
        return nil
    }
}
