// Expands short host names to full names (ssh_config(5), CanonicalizeHostname).

extension SSHConfigResolver {
    var canonicalizes: Bool { !["no", "false"].contains(first(.canonicalizeHostname)?.lowercased() ?? "no") }

    /// Returns the canonical name or address that OpenSSH would connect to for `host`.
    func canonicalHost(_ host: String) throws(SSHConfigError) -> String {
        if let address = environment.normalizedAddress(host) {
            return address.lowercased() == host.lowercased() ? host : address
        }
        let isLikeAddress = host.contains { $0 == "%" || $0 == ":" } || host.allSatisfy { $0.isNumber || $0 == "." }
        if isLikeAddress { return host }
        let host = host.lowercased()
        // If the server is behind a proxy, the proxy resolves the host name. So the name stays unchanged, unless
        // `CanonicalizeHostname` is `always`.
        guard canonicalizes, isDirect || first(.canonicalizeHostname)?.lowercased() == "always" else { return host }
        if host.hasSuffix(".") {
            if let cname = environment.canonicalName(host) { return followingCNAME(String(host.dropLast()), cname) }
        } else {
            let maxDots = first(.canonicalizeMaxDots).flatMap { Int($0) } ?? 1
            guard host.count(where: { $0 == "." }) <= maxDots else { return followingCNAME(host) }
            for domain in values[.canonicalDomains] ?? [] where domain.lowercased() != "none" {
                let full = "\(host).\(domain.lowercased())"
                if let cname = environment.canonicalName(full + ".") { return followingCNAME(full, cname) }
            }
        }
        if isOn(.canonicalizeFallbackLocal) == false {
            let fix = "fix CanonicalDomains, or enable CanonicalizeFallbackLocal"
            throw SSHConfigError(
                location: nil,
                text: "cannot resolve \(host) in any of the ssh config's canonical domains: \(fix)"
            )
        }
        return followingCNAME(host)
    }

    private func followingCNAME(_ host: String) -> String {
        values[.canonicalizePermittedCNAMEs] == nil ? host : followingCNAME(host, environment.canonicalName(host) ?? "")
    }

    /// Returns `cname` if the SSH configuration allows replacing `host` with its DNS CNAME. Otherwise returns `host`.
    private func followingCNAME(_ host: String, _ cname: String) -> String {
        let isPermitted = (values[.canonicalizePermittedCNAMEs] ?? []).contains { rule in
            if rule == "*" { return true }
            let parts = rule.split(separator: ":", maxSplits: 1).map {
                SSHConfigPatternList(list: String($0), ignoresCase: true)
            }
            return parts.count == 2 && parts[0].matches(host) && parts[1].matches(cname)
        }
        return isPermitted && !cname.isEmpty ? cname : host
    }
}
