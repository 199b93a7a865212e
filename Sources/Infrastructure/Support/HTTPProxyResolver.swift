package import Foundation

/// Finds the HTTP proxy for a URL from environment variables.
package enum HTTPProxyResolver {
    /// Returns the URL of the proxy for `url`, by the rules of kubectl: `HTTPS_PROXY` or `HTTP_PROXY`, unless
    /// `NO_PROXY` matches the server. Local addresses never use a proxy.
    package static func proxyURL(for url: URL, in environment: [String: String]) -> String? {
        let isPlain = url.scheme == "http"
        guard let host = url.host()?.trimmingCharacters(in: brackets).lowercased(),
            let proxy = value(isPlain ? "HTTP_PROXY" : "HTTPS_PROXY", environment)
        else { return nil }
        let port = url.port ?? (isPlain ? 80 : 443)
        let list = (value("NO_PROXY", environment) ?? "").lowercased().split(separator: ",")
        let isExempt = isLocal(host) || list.contains { matches(host, port, $0.trimmingCharacters(in: .whitespaces)) }
        return isExempt ? nil : proxy
    }

    private static let brackets = CharacterSet(charactersIn: "[]")

    private static func value(_ name: String, _ environment: [String: String]) -> String? {
        let value = environment[name] ?? environment[name.lowercased()]
        return value?.isEmpty == false ? value : nil
    }

    /// True for `localhost`, loopback addresses and link-local addresses.
    private static func isLocal(_ host: String) -> Bool {
        host == "localhost"
            || ["127.0.0.0/8", "::1", "169.254.0.0/16"].contains { IPAddressRange($0)?.contains(host) == true }
    }

    /// True if an entry of `NO_PROXY` matches the server, by the rules of Go (golang.org/x/net, package httpproxy).
    ///
    /// An entry is `*`, a network, an address, or a domain. `example.com` matches this domain and its subdomains.
    /// `.example.com` and `*.example.com` match only the subdomains. A port may follow an address or a domain.
    private static func matches(_ host: String, _ port: Int, _ entry: String) -> Bool {
        if entry == "*" { return true }
        if let range = IPAddressRange(entry) { return range.contains(host) }
        let colon = entry.lastIndex(of: ":") ?? entry.endIndex
        if colon < entry.endIndex, Int(entry[colon...].dropFirst()) != port { return false }
        let name = entry[..<colon].trimmingCharacters(in: brackets)
        if let address = IPAddressRange(name) { return address.contains(host) }
        let domain = name.hasPrefix("*.") ? String(name.dropFirst()) : name
        guard !domain.isEmpty, IPAddressRange(host) == nil else { return false }
        return host == domain || host.hasSuffix(domain.hasPrefix(".") ? domain : ".\(domain)")
    }
}
