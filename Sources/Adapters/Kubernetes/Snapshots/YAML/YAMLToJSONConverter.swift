import Support
import Yams

/// Converts Kubernetes objects from any YAML to JSON, so that one parser handles both formats.
///
/// It builds a tree of each document. ``BlockYAMLConverter`` writes the same JSON faster, but only for simple YAML.
struct YAMLToJSONConverter {
    private(set) var json = ConvertedJSON()

    /// Writes one JSON document for each YAML document that is not empty.
    init(_ text: String) throws(YAMLSyntaxError) {
        var reader = try YAMLReader(text)
        while let document = try reader.next() {
            write(document)
            json.append("\n")
        }
    }

    private mutating func write(_ node: Node) {
        switch node {
        case .scalar(let scalar): write(scalar.string, isPlain: scalar.style == .plain)
        case .sequence(let sequence): write(sequence, between: "[", "]") { $0.write($1) }
        case .mapping(let mapping):
            write(mapping, between: "{", "}") { objects, pair in
                objects.write(pair.key.scalar?.string ?? "", isPlain: false)
                objects.json.append(":")
                objects.write(pair.value)
            }
        // The parser has replaced each alias with its value.
        case .alias: json.append(word: "null")
        }
    }

    private mutating func write<Elements: Sequence>(
        _ elements: Elements,
        between opening: Unicode.Scalar,
        _ closing: Unicode.Scalar,
        _ write: (inout YAMLToJSONConverter, Elements.Element) -> Void
    ) {
        json.append(opening)
        var isFirst = true
        for element in elements {
            if !isFirst { json.append(",") }
            isFirst = false
            write(&self, element)
        }
        json.append(closing)
    }

    private mutating func write(_ scalar: String, isPlain: Bool) {
        var scalar = scalar
        scalar.withUTF8 { if isPlain { json.append(plain: $0) } else { json.append(string: $0) } }
    }
}
