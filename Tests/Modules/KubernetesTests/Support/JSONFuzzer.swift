import TestSupport

/// Generates and corrupts JSON. The same seed gives the same output.
struct JSONFuzzer {
    private var random: SplitMix

    init(seed: UInt64) { random = SplitMix(seed: seed) }

    private mutating func below(_ bound: Int) -> Int { Int.random(in: 0..<max(1, bound), using: &random) }

    private static let tokens: [String] = [
        "null", "true", "[]", "{}", "\"\"", "-1", "1e999", "99999999999999999999", "0.5", "\"100E\"", "\"-1Gi\"", "[[",
        "}", "]", "{", "\"", ",", ":", "\\", "\\u", "\"\\ud800\"", "\"Pod\"", "\"List\"", "\"items\":", "\"name\":",
        "\u{FEFF}",
    ]

    /// Applies one to four mutations: changes a byte, removes or copies a range, truncates the end, or inserts a token.
    mutating func damaged(_ bytes: [UInt8]) -> [UInt8] {
        var bytes = bytes
        for _ in 0...below(4) where !bytes.isEmpty {
            let offset = below(bytes.count)
            let range = offset..<min(bytes.count, offset + 1 + below(40))
            switch below(7) {
            case 0: bytes[offset] ^= 1 << UInt8(below(8))
            case 1: bytes[offset] = UInt8(truncatingIfNeeded: random.next())
            case 2: bytes.removeSubrange(range)
            case 3: bytes.insert(contentsOf: Array(bytes[range]), at: below(bytes.count))
            case 4: bytes.removeSubrange(offset...)
            case 5: replaceValue(&bytes, near: offset)
            default: bytes.insert(contentsOf: Array(Self.tokens[below(Self.tokens.count)].utf8), at: offset)
            }
        }
        return bytes
    }

    /// Replaces a value with a token. The value is the text between a colon and the next comma or brace.
    private mutating func replaceValue(_ bytes: inout [UInt8], near offset: Int) {
        guard let colon = bytes[offset...].firstIndex(of: UInt8(ascii: ":")) else { return }
        let end = bytes[(colon + 1)...].firstIndex { $0 == UInt8(ascii: ",") || $0 == UInt8(ascii: "}") } ?? bytes.count
        bytes.replaceSubrange(colon + 1..<end, with: Array(Self.tokens[below(Self.tokens.count)].utf8))
    }

    /// Writes a random JSON value that uses the field names that the reader knows.
    mutating func write(into bytes: inout [UInt8], depth: Int) {
        switch below(depth > 5 ? 4 : 7) {
        case 0: bytes += Array("\(Int64(truncatingIfNeeded: random.next()))".utf8)
        case 1: bytes += Array("null".utf8)
        case 2: bytes += text()
        case 3: bytes += Array(Self.tokens[below(10)].utf8)
        case 4:
            bytes.append(UInt8(ascii: "["))
            for index in 0..<below(4) {
                if index > 0 { bytes.append(UInt8(ascii: ",")) }
                write(into: &bytes, depth: depth + 1)
            }
            bytes.append(UInt8(ascii: "]"))
        default:
            bytes.append(UInt8(ascii: "{"))
            for index in 0..<below(5) {
                if index > 0 { bytes.append(UInt8(ascii: ",")) }
                bytes += Array("\"\(Self.names[below(Self.names.count)])\":".utf8)
                write(into: &bytes, depth: depth + 1)
            }
            bytes.append(UInt8(ascii: "}"))
        }
    }

    private static let names = [
        "kind", "apiVersion", "metadata", "name", "namespace", "labels", "items", "spec", "status", "containers",
        "resources", "requests", "limits", "cpu", "memory", "nodeName", "affinity", "volumes", "conditions", "replicas",
        "ownerReferences", "annotations", "tolerations", "topologySpreadConstraints", "ports", "hostPort", "selector",
    ]

    /// Returns a quoted string with all kinds of escapes, some of them invalid.
    mutating func text() -> [UInt8] {
        let parts = [
            "a", "bc", " ", "\u{e9}", "\u{1F600}", "\\n", "\\\"", "\\\\", "\\/", "\\u00e9", "\\ud83d\\ude00", "\\u0041",
            "0123456789abcdef", "/", "{", "]", "\\b", "\\uD83D", "\\x", "\\u12", "\t",
        ]
        var bytes: [UInt8] = [UInt8(ascii: "\"")]
        for _ in 0..<below(9) { bytes += Array(parts[below(below(6) == 0 ? parts.count : parts.count - 4)].utf8) }
        return bytes + [UInt8(ascii: "\"")]
    }
}
