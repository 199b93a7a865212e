import Foundation

/// Resolves a context to its cluster and user, and reads the files that they refer to.
struct KubeconfigResolver {
    let files: [(path: String, file: KubeconfigFile)]
    /// True if the kubeconfig was read from another machine, such as a node. The files and programs that it names are
    /// then not available on the local computer.
    var isRemote = false

    private var allPaths: String { files.map(\.path).joined(separator: ", ") }

    func resolve(context wanted: String?) throws(KubeconfigError) -> Kubeconfig {
        let current = files.lazy.compactMap(\.file.currentContext).first { !$0.isEmpty }
        guard let name = wanted ?? current else {
            let known = files.flatMap { $0.file.contexts ?? [] }.compactMap(\.name)
            throw KubeconfigError.noCurrentContext(allPaths, known: known)
        }
        let found = try find(name, "context", \.contexts, \.name)
        let context = try read(found.entry.context, of: found.path) ?? KubeconfigFile.ContextEntry()
        guard let clusterName = context.cluster else {
            throw KubeconfigError.invalid(found.path, why: "context \u{201C}\(name)\u{201D} has no cluster")
        }
        let (named, configPath) = try find(clusterName, "cluster", \.clusters, \.name)
        guard let cluster = try read(named.cluster, of: configPath) else {
            throw KubeconfigError.invalid(configPath, why: "cluster \u{201C}\(clusterName)\u{201D} is empty")
        }
        try check(cluster, configPath)
        var config = Kubeconfig(
            context: name,
            server: cluster.server,
            certificateAuthority: try pemData(
                cluster.authorityData,
                cluster.authorityFile,
                "certificate-authority",
                configPath
            ),
            skipsVerification: cluster.skipsVerification ?? false,
            serverName: cluster.serverName,
            proxy: cluster.proxy
        )
        config.pluginConfig = files.first { $0.path == configPath }?.file.pluginConfigs[clusterName]
        if let user = context.user, !user.isEmpty { try addUser(user, to: &config) }
        config.withholdCredentialsWithoutTLS()
        return config
    }

    private func addUser(_ name: String, to config: inout Kubeconfig) throws(KubeconfigError) {
        let (named, configPath) = try find(name, "user", \.users, \.name)
        // A `users` entry of the kubeconfig may have only a name. Such a user has no credentials.
        let user = try read(named.user, of: configPath) ?? KubeconfigFile.UserEntry()
        if let unsupported = user.unsupportedAuthMethod {
            throw KubeconfigError.unsupported(configPath, what: unsupported)
        }
        if isRemote, user.exec != nil || user.provider != nil {
            throw KubeconfigError.notSelfContained(configPath, what: "a credential plugin")
        }
        config.certificate = try pemData(user.certificateData, user.certificateFile, "client-certificate", configPath)
        config.key = try pemData(user.keyData, user.keyFile, "client-key", configPath)
        if (config.certificate == nil) != (config.key == nil) {
            let missing = config.key == nil ? "client-key" : "client-certificate"
            throw KubeconfigError.invalid(configPath, why: "user \u{201C}\(name)\u{201D} has no \(missing)")
        }
        if let file = user.tokenFile, !file.isEmpty {
            // Read the token file once, so that an unreadable file is reported early. A token file takes precedence
            // over a fixed token, because the token in the file might be rotated.
            _ = try text(file, configPath)
            config.tokenFile = absolute(file, configPath)
        } else if let token = user.token, !token.isEmpty {
            config.token = token
        }
        let hasCredentials = config.token != nil || config.tokenFile != nil || config.certificate != nil
        if let exec = user.exec, !hasCredentials {
            var plugin = plugin(exec, configPath)
            if exec.provideClusterInfo == true { plugin.clusterInfo = config.clusterInfo }
            config.plugin = plugin
        }
        if let provider = user.provider, config.token == nil, config.tokenFile == nil {
            config.plugin = .oidc(token: provider.config?["id-token"], context: config.context, in: files.map(\.path))
        }
        if let name = user.username, !name.isEmpty {
            config.basicAuthorization = "Basic " + Data("\(name):\(user.password ?? "")".utf8).base64EncodedString()
        }
        config.impersonationHeaders = user.impersonationHeaders
    }

    private func plugin(_ exec: KubeconfigFile.ExecConfig, _ configPath: String) -> CredentialPlugin {
        // A command without a slash is searched in `PATH` later. Any other command is a file path.
        let command = exec.command.contains("/") ? absolute(exec.command, configPath) : exec.command
        return CredentialPlugin(
            command: command,
            arguments: exec.args ?? [],
            environment: Dictionary((exec.env ?? []).map { ($0.name, $0.value) }, uniquingKeysWith: { $1 }),
            apiVersion: exec.apiVersion,
            installHint: exec.installHint,
            kubeconfigPath: configPath
        )
    }

    /// Returns the value of a kubeconfig entry, such as a cluster or a user. Nil for an entry without a value. Throws
    /// if the entry is invalid.
    private func read<Value>(
        _ entry: KubeconfigFile.LazilyValidatedEntry<Value>?,
        of configPath: String
    ) throws(KubeconfigError) -> Value? {
        do { return try entry?.value } catch {
            throw KubeconfigError.invalid(configPath, why: KubeconfigError.summary(of: error))
        }
    }

    private func check(_ cluster: KubeconfigFile.ClusterEntry, _ configPath: String) throws(KubeconfigError) {
        if isRemote, cluster.proxy != nil { throw KubeconfigError.notSelfContained(configPath, what: "a proxy") }
        if let proxy = cluster.proxy { try check(proxy: proxy, configPath) }
        let url = URL(string: cluster.server)
        guard let scheme = url?.scheme, ["http", "https"].contains(scheme), url?.host() != nil else {
            throw KubeconfigError.invalid(
                configPath,
                why: "server \u{201C}\(Kubeconfig.redacted(cluster.server))\u{201D} is not an http or https URL"
            )
        }
    }

    /// Validates a proxy URL. Error messages do not quote it, because it might contain a password.
    private func check(proxy text: String, _ configPath: String) throws(KubeconfigError) {
        let url = URL(string: text)
        guard let scheme = url?.scheme, ["http", "socks5", "socks5h"].contains(scheme), url?.host() != nil else {
            let kind = url?.scheme.map { " with \($0)" } ?? ""
            throw KubeconfigError.unsupported(
                configPath,
                what: "a proxy-url\(kind)",
                instead: "a URL that begins with http:// or socks5://"
            )
        }
        if scheme != "http", url?.user() != nil {
            throw KubeconfigError.unsupported(
                configPath,
                what: "SOCKS5 proxy authentication",
                instead: "a proxy without authentication, or an http:// proxy"
            )
        }
    }

    private func find<Entry>(
        _ name: String,
        _ kind: String,
        _ entries: KeyPath<KubeconfigFile, [Entry]?>,
        _ key: KeyPath<Entry, String?>
    ) throws(KubeconfigError) -> (entry: Entry, path: String) {
        var known: [String] = []
        for (path, file) in files {
            for entry in file[keyPath: entries] ?? [] {
                if entry[keyPath: key] == name { return (entry, path) }
                if let other = entry[keyPath: key] { known.append(other) }
            }
        }
        throw KubeconfigError.unknown(allPaths, kind: kind, name: name, known: known)
    }

    /// Reads PEM data from the kubeconfig itself, or from a file that it names.
    private func pemData(
        _ data: String?,
        _ file: String?,
        _ key: String,
        _ configPath: String
    ) throws(KubeconfigError) -> Kubeconfig.PEMData? {
        if let data, !data.isEmpty {
            guard let decoded = Data(base64Encoded: data, options: .ignoreUnknownCharacters) else {
                throw KubeconfigError.invalid(configPath, why: "\(key)-data is not valid base64")
            }
            return Kubeconfig.PEMData(
                pem: String(decoding: decoded, as: UTF8.self),
                source: "\(configPath) (\(key)-data)"
            )
        }
        guard let file, !file.isEmpty else { return nil }
        return Kubeconfig.PEMData(pem: try text(file, configPath), source: absolute(file, configPath))
    }

    private func text(_ file: String, _ configPath: String) throws(KubeconfigError) -> String {
        if isRemote { throw KubeconfigError.notSelfContained(configPath, what: "the file \(file)") }
        let path = absolute(file, configPath)
        guard let data = FileManager.default.contents(atPath: path) else {
            throw KubeconfigError.unreadable(configPath, file: path)
        }
        return String(decoding: data, as: UTF8.self)
    }

    /// Resolves a file path relative to the kubeconfig that names it.
    private func absolute(_ file: String, _ configPath: String) -> String {
        URL(fileURLWithPath: file, relativeTo: URL(fileURLWithPath: configPath).deletingLastPathComponent()).path
    }
}
