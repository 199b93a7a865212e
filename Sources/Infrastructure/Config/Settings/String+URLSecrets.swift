extension String {
    /// The URL in a form that is safe to print and store: without credentials, and without query values that might be
    /// secrets. A text that is not a URL is unchanged.
    package var urlWithoutSecrets: String {
        guard let scheme = firstRange(of: "://") else { return self }
        let rest = self[scheme.upperBound...]
        let end = rest.firstIndex { "/?#".contains($0) } ?? rest.endIndex
        let host = rest[..<end].split(separator: "@", omittingEmptySubsequences: false).last ?? ""
        let path = rest[end...].prefix { !"?#".contains($0) }
        let query = rest[end...].dropFirst(path.count).dropFirst().prefix { $0 != "#" }
        let shown = query.split(separator: "&").map(Self.withoutSecret).joined(separator: "&")
        return self[..<scheme.upperBound] + host + path + (shown.isEmpty ? "" : "?\(shown)")
    }

    /// Only the scheme, host and port of a URL, because the path of a webhook is often a secret.
    package var urlWithoutPath: String {
        let shown = urlWithoutSecrets
        guard let scheme = shown.firstRange(of: "://") else { return shown }
        let end = shown[scheme.upperBound...].firstIndex { "/?".contains($0) }
        return String(shown[..<(end ?? shown.endIndex)])
    }

    private static let secretNames = [
        "token", "key", "secret", "sig", "pass", "auth", "cred", "jwt", "session", "code",
    ]
    /// Any value in a URL's query with at least this many characters counts as a secret.
    private static let minSecretLength = 16

    private static func withoutSecret(_ parameter: Substring) -> String {
        let name = parameter.prefix { $0 != "=" }
        let value = parameter.dropFirst(name.count).dropFirst()
        if value.isEmpty { return name.count < minSecretLength ? String(parameter) : "…" }
        let isSecret = value.count >= minSecretLength || secretNames.contains { name.lowercased().contains($0) }
        return isSecret ? "\(name)=…" : String(parameter)
    }
}
