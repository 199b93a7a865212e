/// A piece of HTML. Interpolated strings are escaped, but interpolated `HTMLMarkup` is not.
package struct HTMLMarkup: ExpressibleByStringInterpolation, Sendable {
    package var text: String

    package init(raw text: String) { self.text = text }

    package init(stringLiteral text: String) { self.text = text }

    package init(stringInterpolation: StringInterpolation) { text = stringInterpolation.text }

    package struct StringInterpolation: StringInterpolationProtocol {
        fileprivate var text = ""

        package init(literalCapacity: Int, interpolationCount: Int) { text.reserveCapacity(literalCapacity * 2) }

        package mutating func appendLiteral(_ literal: String) { text += literal }

        package mutating func appendInterpolation(_ value: String) { text += HTMLMarkup.escaped(value) }

        package mutating func appendInterpolation(_ value: Int) { text += String(value) }

        package mutating func appendInterpolation(_ markup: HTMLMarkup) { text += markup.text }

        /// Appends an SVG coordinate, rounded to one decimal place.
        package mutating func appendInterpolation(_ value: Double) {
            let tenths = Int64((value * 10).rounded())
            text += tenths % 10 == 0 ? "\(tenths / 10)" : "\(Double(tenths) / 10)"
        }
    }

    package static func + (left: HTMLMarkup, right: HTMLMarkup) -> HTMLMarkup {
        HTMLMarkup(raw: left.text + right.text)
    }

    package static func escaped(_ text: String) -> String {
        var result = ""
        // The loop compares scalars, because a special character and a combining mark are one `Character`.
        for scalar in TerminalText.sanitized(text).unicodeScalars {
            switch scalar {
            case "&": result += "&amp;"
            case "<": result += "&lt;"
            case ">": result += "&gt;"
            case "\"": result += "&quot;"
            case "'": result += "&#39;"
            default: result.unicodeScalars.append(scalar)
            }
        }
        return result
    }
}

extension Sequence<HTMLMarkup> {
    package var joined: HTMLMarkup { HTMLMarkup(raw: map(\.text).joined()) }
}
