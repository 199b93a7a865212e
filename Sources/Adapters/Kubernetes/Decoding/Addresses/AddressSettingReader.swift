import ClusterModel

/// Finds the hosts that the settings of one object name. It keeps nothing else of a value, which might be a secret.
struct AddressSettingReader {
    private var hostsByKey: [String: Set<String>] = [:]

    /// A value without a scheme or a port is a host only under a key with one of these endings.
    private static let hostKeyEndings = ["host", "hosts", "server", "servers", "endpoint", "endpoints", "addr"]
    /// A node that has joined does not need these any more.
    private static let joinKeys: Set<String> = ["controlPlaneEndpoint"]
    /// etcd reads this only at the first start of a member.
    private static let unusedKeys: Set<String> = ["--initial-cluster", "ETCD_INITIAL_CLUSTER"]

    mutating func read(commandLine: [String]) {
        var flag = "args"
        for word in commandLine {
            guard word.hasPrefix("-") else {
                read(word[...], of: flag)
                flag = "args"
                continue
            }
            flag = String(word.prefix { $0.isLetter || $0.isNumber || "-_.".contains($0) })
            read(word.dropFirst(flag.count + 1), of: flag)
        }
    }

    /// Reads a file with lines such as `key: value` or `key=value`. Other lines belong to `name`.
    mutating func read(file: String, named name: String) {
        for line in file.split(separator: "\n") {
            let text = line.drop { $0 == " " || $0 == "\t" || $0 == "-" }
            if text.hasPrefix("#") { continue }
            let key = text.prefix { $0.isLetter || $0 == "_" || $0 == "-" }
            let rest = text.dropFirst(key.count)
            let hasKey = !key.isEmpty && [": ", "=", " ="].contains(where: rest.hasPrefix)
            read(hasKey ? rest.dropFirst() : text, of: hasKey ? String(key) : name)
        }
    }

    mutating func read(_ value: Substring, of key: String) {
        if value.isEmpty || Self.unusedKeys.contains(key) { return }
        let isHostKey = Self.hostKeyEndings.contains(where: key.lowercased().hasSuffix)
        guard isHostKey || value.utf8.contains(UInt8(ascii: ":")) else { return }
        for word in value.split(whereSeparator: { " \t\n,;=\"'".contains($0) }) {
            let afterScheme = word.firstRange(of: "://").map { word[$0.upperBound...] }
            let authority = (afterScheme ?? word).prefix { $0 != "/" }.split(separator: "@").last ?? ""
            let isIPv6 = authority.hasPrefix("[")
            let host = isIPv6 ? authority.dropFirst().prefix { $0 != "]" } : authority.prefix { $0 != ":" }
            let hasPort = Int(authority.dropFirst(host.count + (isIPv6 ? 3 : 1))) != nil
            guard !host.isEmpty, host != "localhost", host != "127.0.0.1" else { continue }
            if isHostKey || hasPort || afterScheme != nil { hostsByKey[key, default: []].insert(String(host)) }
        }
    }

    func settings(of object: @autoclosure () -> String, areForJoining: Bool = false) -> [AddressSetting] {
        hostsByKey.flatMap { key, hosts in
            let isAlwaysNeeded = hosts.count == 1 && !areForJoining && !Self.joinKeys.contains(key)
            return hosts.map { AddressSetting(host: $0, name: "\(object()) (\(key))", isAlwaysNeeded: isAlwaysNeeded) }
        }
    }
}
