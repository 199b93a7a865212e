import Foundation

/// Describes an error for the debug log by its type, enum case, numbers and file name.
///
/// Other text is left out, because it can quote a URL, a response body or a script's output.
enum RedactedErrorFormatter {
    static func text(of error: any Error) -> String {
        if let error = error as? CocoaError {
            let cause = (error.underlying as? POSIXError).map { String(cString: strerror($0.code.rawValue)) }
            let details = ["code: \(error.code.rawValue)", error.filePath.map { "file: \($0)" }, cause]
            return "CocoaError(\(details.compactMap(\.self).joined(separator: ", ")))"
        }
        let mirror = Mirror(reflecting: error)
        let name = "\(type(of: error))"
        return mirror.displayStyle == .enum ? "\(name).\(enumCase(of: error))" : name + details(mirror.children)
    }

    private static func enumCase(of value: Any) -> String {
        // An enum case without associated values contains no secret, so it is safe to log.
        guard let (name, payload) = Mirror(reflecting: value).children.first else { return "\(value)" }
        let mirror = Mirror(reflecting: payload)
        return (name ?? "") + (mirror.displayStyle == .tuple ? details(mirror.children) : details([(nil, payload)]))
    }

    private static func details(_ children: some Sequence<Mirror.Child>) -> String {
        let parts = children.compactMap { label, value -> String? in
            guard let text = label == "file" ? value as? String : safeText(of: value) else { return nil }
            // Mirror labels the unnamed elements of a tuple ".0", ".1" and so on.
            guard let label, !label.hasPrefix(".") else { return text }
            return "\(label): \(text)"
        }
        return parts.isEmpty ? "" : "(\(parts.joined(separator: ", ")))"
    }

    /// Returns the value as text for the debug log. Nil if the value could contain a secret. Any string could contain
    /// one.
    private static func safeText(of value: Any) -> String? {
        let mirror = Mirror(reflecting: value)
        if mirror.displayStyle == .optional { return mirror.children.first.flatMap { safeText(of: $0.value) } }
        if mirror.displayStyle == .enum { return enumCase(of: value) }
        switch value {
        case let number as any BinaryInteger: return "\(number)"
        case let duration as Duration: return LogLine.text(of: duration)
        case let error as any Error: return text(of: error)
        case let code as any RawRepresentable: return safeText(of: code.rawValue)
        default: return nil
        }
    }
}
