import Foundation
import Support

/// Evaluates a `memberOf` constraint in the ECS cluster query language for one host.
///
/// Source: "Create expressions to define container instances" in the ECS developer guide.
struct PlacementExpression {
    private enum Token: Hashable {
        case word(String)
        case symbol(String)
    }

    private let tokens: [Token]

    init(_ text: String) { tokens = Self.tokens(of: text) }

    /// Whether the host matches the expression. Nil if the expression is invalid, or depends on an unknown or
    /// constantly changing value.
    func matches(for host: ContainerInstance) -> Bool? {
        var evaluator = Evaluator(tokens: tokens[...], host: host)
        let result = evaluator.parseOr()
        return evaluator.tokens.isEmpty && !evaluator.isInvalid ? result : nil
    }

    private static func tokens(of text: String) -> [Token] {
        var tokens: [Token] = []
        var rest = text[...]
        while let first = rest.first {
            if first.isWhitespace {
                rest = rest.dropFirst()
            } else if let sign = symbols.first(where: rest.hasPrefix) {
                tokens.append(.symbol(sign))
                rest = rest.dropFirst(sign.count)
            } else if first == "\"" || first == "'" {
                let word = rest.dropFirst().prefix { $0 != first }
                tokens.append(.word(String(word)))
                rest = rest[word.endIndex...].dropFirst()
            } else {
                let word = rest.prefix { !$0.isWhitespace && !"()[],=<>&|!".contains($0) }
                tokens.append(.word(String(word)))
                rest = rest[word.endIndex...]
                // Skip a stray symbol, so that the loop always advances.
                if word.isEmpty { rest = rest.dropFirst() }
            }
        }
        return tokens
    }

    private static let symbols = [
        "==", "!=", ">=", "<=", "=~", "!~", "&&", "||", ">", "<", "!", "(", ")", "[", "]", ",",
    ]

    /// A recursive descent parser that evaluates an expression to true, false or nil (unknown). An unknown part does
    /// not always make the whole result unknown: `true or unknown` is true.
    private struct Evaluator {
        var tokens: ArraySlice<Token>
        let host: ContainerInstance
        var isInvalid = false

        private mutating func take(_ options: Token...) -> Bool {
            guard let first = tokens.first, options.contains(first) else { return false }
            tokens = tokens.dropFirst()
            return true
        }

        private mutating func word() -> String {
            guard case .word(let word)? = tokens.first else {
                isInvalid = true
                return ""
            }
            tokens = tokens.dropFirst()
            return word
        }

        mutating func parseOr() -> Bool? {
            var result = parseAnd()
            while take(.symbol("||"), .word("or")) {
                let next = parseAnd()
                result = result == true || next == true ? true : result == nil || next == nil ? nil : false
            }
            return result
        }

        private mutating func parseAnd() -> Bool? {
            var result = parseUnary()
            while take(.symbol("&&"), .word("and")) {
                let next = parseUnary()
                result = result == false || next == false ? false : result == nil || next == nil ? nil : true
            }
            return result
        }

        private mutating func parseUnary() -> Bool? {
            if take(.symbol("!"), .word("not")) { return parseUnary().map { !$0 } }
            guard take(.symbol("(")) else { return comparison() }
            let inner = parseOr()
            if !take(.symbol(")")) { isInvalid = true }
            return inner
        }

        private mutating func comparison() -> Bool? {
            let subject = word()
            let value = value(of: subject)
            let isNegated = take(.symbol("!"))
            if take(.word("exists")) { return value.map { ($0 != nil) != isNegated } }
            if take(.word("not_exists")) { return value.map { $0 == nil } }
            if take(.word("in")) { return membership(value, isNegated: isNegated) }
            if take(.word("not_in")) { return membership(value, isNegated: true) }
            guard !isNegated, let sign = parseOperator() else {
                isInvalid = true
                return nil
            }
            let wanted = word()
            return value.flatMap { Self.compare($0, sign, wanted) }
        }

        private mutating func parseOperator() -> String? {
            let operatorSymbols = [
                "equals": "==", "not_equals": "!=", "greater_than": ">", "greater_than_equal": ">=", "less_than": "<",
                "less_than_equal": "<=", "matches": "=~", "not_matches": "!~",
            ]
            defer { tokens = tokens.dropFirst() }
            return switch tokens.first {
            case .symbol(let sign)? where operatorSymbols.values.contains(sign): sign
            case .word(let word)?: operatorSymbols[word]
            default: nil
            }
        }

        private mutating func membership(_ value: String??, isNegated: Bool) -> Bool? {
            if !take(.symbol("[")) { isInvalid = true }
            var members: [String] = []
            while !isInvalid, !take(.symbol("]")) {
                members.append(word())
                _ = take(.symbol(","))
            }
            return value.map { value in (value.map(members.contains) ?? false) != isNegated }
        }

        /// Returns the host's value for the left side of a comparison. Nil if `subject` is unsupported, and
        /// `.some(nil)` if the host lacks the attribute.
        private func value(of subject: String) -> String?? {
            if subject.hasPrefix("attribute:") {
                let name = String(subject.dropFirst("attribute:".count))
                // If the host has the attribute but without a value, return an empty string, so that the attribute
                // still counts as existing.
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
