/// A manifest or a configuration file, or a part of one. Empty values count as absent, because kubeadm omits them.
enum SettingsDocument: Hashable, Sendable {
    case absent
    case string(String)
    /// A number or a Boolean, as JSON writes it.
    case literal(String)
    case array([SettingsDocument])
    case object([String: SettingsDocument])

    subscript(key: String) -> SettingsDocument { members[key] ?? .absent }

    var members: [String: SettingsDocument] { if case .object(let members) = self { members } else { [:] } }
    var elements: [SettingsDocument] { if case .array(let elements) = self { elements } else { [] } }
    /// A string without its quotes, and any other value as JSON.
    var text: String { if case .string(let text) = self { text } else { json } }

    /// The JSON is one line with sorted keys, so that a user can paste it into a YAML file.
    var json: String {
        switch self {
        case .absent: return ""
        case .literal(let text): return text
        case .string(let text):
            let escapes: [Unicode.Scalar: String] = [
                "\\": #"\\"#, "\"": #"\""#, "\n": #"\n"#, "\r": #"\r"#, "\t": #"\t"#,
            ]
            return "\"\(text.unicodeScalars.map { escapes[$0] ?? String($0) }.joined())\""
        case .array(let elements): return "[\(elements.map(\.json).joined(separator: ", "))]"
        case .object(let members):
            let pairs = members.keys.sorted().map { "\(Self.string($0).json): \(self[$0].json)" }
            return "{\(pairs.joined(separator: ", "))}"
        }
    }
}

extension SettingsDocument: Decodable {
    init(from decoder: any Decoder) throws {
        let (container, path) = (try decoder.singleValueContainer(), decoder.codingPath.map(\.stringValue))
        if let text = try? container.decode(String.self) {
            let isLabel = path.contains("labels") || path.contains("nodeSelector")
            self = text == "0s" || text.isEmpty && !isLabel ? .absent : .string(text)
        } else if let members = try? container.decode([String: Self].self).filter({ $0.value != .absent }) {
            self = members.isEmpty ? .absent : .object(members)
        } else if let elements = try? container.decode([Self].self).filter({ $0 != .absent }) {
            self = elements.isEmpty ? .absent : .array(elements)
        } else if let flag = try? container.decode(Bool.self) {
            self = !flag && path.last == "readOnly" ? .absent : .literal("\(flag)")
        } else if let number = try? container.decode(Int64.self) {
            self = .literal("\(number)")
        } else {
            self = container.decodeNil() ? .absent : .literal("\(try container.decode(Double.self))")
        }
    }
}
