/// A jump host, as written in `ProxyJump`.
package struct SSHJumpHost: Sendable, Hashable {
    package let host: String
    package let port: Int?
    package let user: String?

    /// Parses `[USER@]HOST[:PORT]` or an `ssh://` URI. The host may be an address in brackets.
    package init?(_ text: some StringProtocol) {
        var rest = String(text)[...]
        if rest.hasPrefix("ssh://") {
            rest = rest.dropFirst(6)
            if rest.hasSuffix("/") { rest = rest.dropLast() }
        }
        user = rest.lastIndex(of: "@").map { String(rest[..<$0]) }
        if let at = rest.lastIndex(of: "@") { rest = rest[rest.index(after: at)...] }
        var number: Substring = ""
        if rest.hasPrefix("[") {
            guard let end = rest.firstIndex(of: "]") else { return nil }
            let after = rest[rest.index(after: end)...]
            guard after.isEmpty || after.hasPrefix(":") else { return nil }
            number = after.dropFirst()
            rest = rest[..<end].dropFirst()
        } else if let colon = rest.lastIndex(of: ":"), rest.firstIndex(of: ":") == colon {
            number = rest[rest.index(after: colon)...]
            rest = rest[..<colon]
        }
        port = Int(number)
        host = String(rest)
        let isPort = number.isEmpty || port.map { (1...65_535).contains($0) } == true
        guard isPort, !host.isEmpty, user?.isEmpty != true, !host.contains(where: \.isWhitespace) else { return nil }
    }

    /// Parses a comma-separated list. Empty for `none`, nil if an entry is invalid.
    package static func parseList(_ text: String) -> [SSHJumpHost]? {
        if text.lowercased() == "none" { return [] }
        let parts = text.split(separator: ",", omittingEmptySubsequences: false)
        let hosts = parts.compactMap { SSHJumpHost($0) }
        return hosts.count == parts.count ? hosts : nil
    }
}
