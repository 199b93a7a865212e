import Yams

/// Converts Kubernetes objects from YAML to JSON, so that one parser handles both formats.
struct YAMLToJSONConverter {
    private(set) var json: [UInt8] = []
    /// The maximum size of the output. Repeated use of YAML anchors can expand a small file without limit.
    private let maxBytes: Int

    /// Writes one JSON document for each YAML document that is not empty.
    ///
    /// - Throws: `YAMLSyntaxError`.
    init(_ text: String) throws {
        maxBytes = 1 << 20 + 50 * text.utf8.count
        do {
            let parser = try Parser(yaml: text)
            while let document = try parser.nextRoot() {
                if document.scalar?.string.isEmpty == true { continue }
                try write(document)
                json.append(UInt8(ascii: "\n"))
            }
        } catch let error as YamlError {
            throw YAMLSyntaxError(error)
        }
    }

    private mutating func write(_ node: Node) throws {
        if json.count > maxBytes { throw YAMLSyntaxError(problem: "its anchors make it grow too large") }
        switch node {
        case .scalar(let scalar): write(scalar)
        case .sequence(let sequence): try write(sequence, between: "[", "]") { try $0.write($1) }
        case .mapping(let mapping):
            try write(mapping, between: "{", "}") { objects, pair in
                objects.quote(pair.key.scalar?.string ?? "")
                objects.json.append(UInt8(ascii: ":"))
                try objects.write(pair.value)
            }
        case .alias: throw YAMLSyntaxError(problem: "an alias without its anchor")
        }
    }

    private mutating func write<Elements: Sequence>(
        _ elements: Elements,
        between opening: Unicode.Scalar,
        _ closing: Unicode.Scalar,
        _ write: (inout YAMLToJSONConverter, Elements.Element) throws -> Void
    ) throws {
        json.append(UInt8(ascii: opening))
        var isFirst = true
        for element in elements {
            if !isFirst { json.append(UInt8(ascii: ",")) }
            isFirst = false
            try write(&self, element)
        }
        json.append(UInt8(ascii: closing))
    }

    private mutating func write(_ scalar: Node.Scalar) {
        guard scalar.style == .plain else { return quote(scalar.string) }
        switch scalar.string {
        case "", "~", "null", "Null", "NULL": json += Array("null".utf8)
        case "true", "True", "TRUE": json += Array("true".utf8)
        case "false", "False", "FALSE": json += Array("false".utf8)
        default: quote(scalar.string)
        }
    }

    /// Writes a JSON string. Numbers become strings too, because the parser reads all scalars as text.
    private mutating func quote(_ text: String) {
        json.append(UInt8(ascii: "\""))
        for byte in text.utf8 {
            switch byte {
            case UInt8(ascii: "\""), UInt8(ascii: "\\"): json += [UInt8(ascii: "\\"), byte]
            case ..<0x20: json += Array((byte < 0x10 ? "\\u000" : "\\u00").utf8) + Array(String(byte, radix: 16).utf8)
            default: json.append(byte)
            }
        }
        json.append(UInt8(ascii: "\""))
    }
}

/// A one-line description of invalid YAML.
struct YAMLSyntaxError: Error {
    var problem: String
    /// The line number, counted from 1. Nil if unknown.
    var line: Int?

    init(problem: String) { self.problem = problem }

    init(_ error: YamlError) {
        switch error {
        case .scanner(_, let problem, let mark, _), .parser(_, let problem, let mark, _),
            .composer(_, let problem, let mark, _):
            self.problem = problem
            line = mark.line
        case .duplicatedKeysInMapping(let keys, _): problem = "\(keys.joined(separator: ", ")) is there twice"
        default: problem = "it is not readable"
        }
    }
}
