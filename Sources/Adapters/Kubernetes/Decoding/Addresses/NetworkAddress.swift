/// The host and the port of an address such as `10.0.0.7:5000`, `https://[fd00::7]:6443/path` or `//files/share`.
struct NetworkAddress: Hashable, Sendable {
    let host: String
    let port: Int?

    /// Nil if the text has no host. A user name and a password are dropped.
    init?(_ text: some StringProtocol) {
        var rest = Substring(text)
        if let slash = rest.firstIndex(of: "/"), rest[slash...].hasPrefix("//") { rest = rest[slash...].dropFirst(2) }
        rest = rest.prefix { $0 != "/" }
        if let at = rest.lastIndex(of: "@") { rest = rest[at...].dropFirst() }
        if rest.hasPrefix("[") {
            host = String(rest.dropFirst().prefix { $0 != "]" })
            port = Int(rest.drop { $0 != "]" }.dropFirst(2))
        } else {
            let parts = rest.split(separator: ":", omittingEmptySubsequences: false)
            // Several colons without brackets are an IPv6 address without a port.
            host = String(parts.count == 2 ? parts[0] : rest)
            port = parts.count == 2 ? Int(parts[1]) : nil
        }
        if host.isEmpty { return nil }
    }

    var isLoopback: Bool { host == "localhost" || host == "::1" || host.hasPrefix("127.") }
}
