/// Escapes a name for use in a JSON Pointer (RFC 6901).
func jsonPointerEscaped(_ name: String) -> String { name.replacing("~", with: "~0").replacing("/", with: "~1") }

/// Encodes text as a JSON string, with quotation marks.
func quoted(_ text: String) -> String {
    var json = "\""
    for scalar in text.unicodeScalars {
        switch scalar {
        case "\"", "\\": json += "\\\(scalar)"
        case _ where scalar.value < 0x20:
            let digits = String(scalar.value, radix: 16)
            json += "\\u" + String(repeating: "0", count: 4 - digits.count) + digits
        default: json.unicodeScalars.append(scalar)
        }
    }
    return json + "\""
}
