import Foundation
import Support

/// A `memberOf` constraint in ECS's cluster query language, judged for one host.
///
/// Source: "Create expressions to define container instances" in the ECS developer guide.
struct PlacementExpression {
    private enum Token: Hashable {
        case word(String)
        case sign(String)
    }

    private let tokens: [Token]

    init(_ text: String) { tokens = Self.tokens(of: text) }

    /// Nil where it asks for what changes all the time, or for something that nobody here knows.
    func holds(for host: ContainerInstance) -> Bool? {
        var reading = Evaluator(tokens: tokens[...], host: host)
        let result = reading.either()
        return reading.tokens.isEmpty && !reading.isBroken ? result : nil
    }

    private static func tokens(of text: String) -> [Token] {
        var tokens: [Token] = []
        var rest = text[...]
        while let first = rest.first {
            if first.isWhitespace {
                rest = rest.dropFirst()
            } else if let sign = signs.first(where: rest.hasPrefix) {
                tokens.append(.sign(sign))
                rest = rest.dropFirst(sign.count)
            } else if first == "\"" || first == "'" {
                let word = rest.dropFirst().prefix { $0 != first }
                tokens.append(.word(String(word)))
                rest = rest[word.endIndex...].dropFirst()
            } else {
                let word = rest.prefix { !$0.isWhitespace && !"()[],=<>&|!".contains($0) }
                tokens.append(.word(String(word)))
                rest = rest[word.endIndex...]
                // A lone sign that means nothing must not hold the reading up.
                if word.isEmpty { rest = rest.dropFirst() }
            }
        }
        return tokens
    }

    private static let signs = ["==", "!=", ">=", "<=", "=~", "!~", "&&", "||", ">", "<", "!", "(", ")", "[", "]", ","]

    /// Reads from left to right; what cannot be judged is nil, and may be of no weight.
    private struct Evaluator {
        var tokens: ArraySlice<Token>
        let host: ContainerInstance
        var isBroken = false

        private mutating func take(_ options: Token...) -> Bool {
            guard let first = tokens.first, options.contains(first) else { return false }
            tokens = tokens.dropFirst()
            return true
        }

        private mutating func word() -> String {
            guard case .word(let word)? = tokens.first else {
                isBroken = true
                return ""
            }
            tokens = tokens.dropFirst()
            return word
        }

        mutating func either() -> Bool? {
            var result = both()
            while take(.sign("||"), .word("or")) {
                let next = both()
                result = result == true || next == true ? true : result == nil || next == nil ? nil : false
            }
            return result
        }

        private mutating func both() -> Bool? {
            var result = single()
            while take(.sign("&&"), .word("and")) {
                let next = single()
                result = result == false || next == false ? false : result == nil || next == nil ? nil : true
            }
            return result
        }

        private mutating func single() -> Bool? {
            if take(.sign("!"), .word("not")) { return single().map { !$0 } }
            guard take(.sign("(")) else { return comparison() }
            let inner = either()
            if !take(.sign(")")) { isBroken = true }
            return inner
        }

        private mutating func comparison() -> Bool? {
            let subject = word()
            let value = value(of: subject)
            let isDenied = take(.sign("!"))
            if take(.word("exists")) { return value.map { ($0 != nil) != isDenied } }
            if take(.word("not_exists")) { return value.map { $0 == nil } }
            if take(.word("in")) { return membership(value, isDenied: isDenied) }
            if take(.word("not_in")) { return membership(value, isDenied: true) }
            guard !isDenied, let sign = sign() else {
                isBroken = true
                return nil
            }
            let wanted = word()
            return value.flatMap { Self.compare($0, sign, wanted) }
        }

        private mutating func sign() -> String? {
            let words = [
                "equals": "==", "not_equals": "!=", "greater_than": ">", "greater_than_equal": ">=", "less_than": "<",
                "less_than_equal": "<=", "matches": "=~", "not_matches": "!~",
            ]
            defer { tokens = tokens.dropFirst() }
            return switch tokens.first {
            case .sign(let sign)? where words.values.contains(sign): sign
            case .word(let word)?: words[word]
            default: nil
            }
        }

        private mutating func membership(_ value: String??, isDenied: Bool) -> Bool? {
            if !take(.sign("[")) { isBroken = true }
            var members: [String] = []
            while !isBroken, !take(.sign("]")) {
                members.append(word())
                _ = take(.sign(","))
            }
            return value.map { value in (value.map(members.contains) ?? false) != isDenied }
        }

        /// The outer nil is for what cannot be judged, the inner one for an attribute that the host lacks.
        private func value(of subject: String) -> String?? {
            if subject.hasPrefix("attribute:") {
                let name = String(subject.dropFirst("attribute:".count))
                // An attribute without a value is there all the same.
                return .some(host.attributes?.first { $0.name == name }.map { $0.value ?? "" })
            }
            return switch subject {
            case "ec2InstanceId": .some(host.ec2InstanceId)
            case "agentVersion": .some(host.versionInfo?.agentVersion)
            default: nil
            }
        }

        private static func compare(_ value: String?, _ sign: String, _ wanted: String) -> Bool? {
            guard let value else { return sign.hasPrefix("!") }
            switch sign {
            case "==": return value == wanted
            case "!=": return value != wanted
            case "=~", "!~":
                guard let pattern = tryOrLog({ try Regex(wanted) }) else { return nil }
                return (value.wholeMatch(of: pattern) != nil) == (sign == "=~")
            default:
                let order = value.compare(wanted, options: .numeric)
                return switch sign {
                case ">": order == .orderedDescending
                case ">=": order != .orderedAscending
                case "<": order == .orderedAscending
                default: order != .orderedDescending
                }
            }
        }
    }
}
