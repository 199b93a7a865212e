import Yams

/// Turns Kubernetes objects from YAML into JSON, so that one reader serves both.
struct YAMLToJSONConverter {
    private(set) var json: [UInt8] = []
    /// An anchor that is used again and again can make a small file grow without end.
    private let maxBytes: Int

    /// A document of JSON for each that is not empty.
    ///
    /// - Throws: `YAMLFault`.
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

    /// Numbers too: they are read as text all the same.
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

/// Why a text is no sound YAML, in one line.
struct YAMLSyntaxError: Error {
    var problem: String
    /// From 1; nil where it has none.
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
