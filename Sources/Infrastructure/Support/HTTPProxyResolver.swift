package import Foundation

/// A proxy that leads out of a closed network.
package enum HTTPProxyResolver {
    /// The URL of the proxy that leads to another URL, by the rules of kubectl: the environment's `HTTPS_PROXY` or
    /// `HTTP_PROXY`, unless `NO_PROXY` names the server. This machine is always reached straight.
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

    /// Whether only this machine, or its own network, can reach the host.
    private static func isLocal(_ host: String) -> Bool {
        host == "localhost"
            || ["127.0.0.0/8", "::1", "169.254.0.0/16"].contains { IPAddressRange($0)?.contains(host) == true }
    }

    /// Whether an entry of `NO_PROXY` names the server, as Go's programs read it (golang.org/x/net, package httpproxy): `*`, a
    /// network, an address, or a domain as `example.com`, `.example.com` or `*.example.com`. The last two leave out the
    /// domain itself. A port may stand behind an address or a domain.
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
