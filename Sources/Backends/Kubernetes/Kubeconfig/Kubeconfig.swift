import Foundation
import Support
import Yams

/// Where a cluster's API is and how to prove who asks, from a kubeconfig.
package struct Kubeconfig: Sendable, Hashable {
    package var context: String
    /// An http or https URL.
    package var server: String
    package var certificateAuthority: PEMData?
    package var skipsVerification: Bool
    /// The name that the server's certificate is made out to, where it is not the URL's.
    package var serverName: String?
    package var certificate: PEMData?
    package var key: PEMData?
    package var token: String?
    /// A file whose token is read anew for each request: whoever writes it may replace it.
    package var tokenFile: String?
    /// A program that gives tokens or client certificates.
    package var plugin: CredentialPlugin?
    /// It has credentials that are not sent, because the server is not reached by TLS.
    private(set) var withholdsCredentials = false
    /// What the cluster's entry says to credential plugins, as JSON.
    var pluginConfig: String?
    /// The URL of an http or SOCKS5 proxy, through which the server is reached.
    package var proxy: String?

    /// PEM, and where it came from.
    package struct PEMData: Sendable, Hashable {
        package var pem: String
        package var source: String
    }

    /// Reads a kubeconfig.
    ///
    /// - Parameters:
    ///   - path: a file, or several with colons between them as `$KUBECONFIG` may have; the first to name something
    ///     wins, and files that do not exist are passed over as long as one does.
    ///   - context: nil for the current-context.
    package static func load(path: String, context: String? = nil) throws(KubeconfigError) -> Kubeconfig {
        let paths = path.split(separator: ":").map(String.init)
        var files: [(path: String, file: KubeconfigFile)] = []
        for path in paths {
            guard FileManager.default.fileExists(atPath: path) else { continue }
            files.append((path, try read(path)))
        }
        if files.isEmpty { throw KubeconfigError.missing(path) }
        return try KubeconfigResolver(files: files).resolve(context: context)
    }

    /// Reads a kubeconfig that lies on another machine: nothing that it names besides its own text is followed.
    ///
    /// - Parameters:
    ///   - place: where it lies, for messages.
    ///   - context: nil for the current-context.
    package static func read(
        text: String,
        from location: String,
        context: String? = nil
    ) throws(KubeconfigError) -> Kubeconfig {
        let file = try parse(text, location)
        return try KubeconfigResolver(files: [(location, file)], isRemote: true).resolve(context: context)
    }

    /// The service account of the pod that this program runs in; nil outside of a cluster.
    ///
    /// - Parameter folder: where the kubelet puts the account's token and the cluster's authority.
    package static func inCluster(
        environment: [String: String],
        folder: String = "/var/run/secrets/kubernetes.io/serviceaccount"
    ) throws(KubeconfigError) -> Kubeconfig? {
        guard let host = environment["KUBERNETES_SERVICE_HOST"], !host.isEmpty,
            let port = environment["KUBERNETES_SERVICE_PORT"], !port.isEmpty
        else { return nil }
        let authority = "\(folder)/ca.crt"
        guard let data = FileManager.default.contents(atPath: authority) else {
            throw KubeconfigError.unreadable("the pod's service account", file: authority)
        }
        return Kubeconfig(
            context: "in-cluster",
            server: "https://\(host.contains(":") ? "[\(host)]" : host):\(port)",
            certificateAuthority: PEMData(pem: String(decoding: data, as: UTF8.self), source: authority),
            skipsVerification: false,
            tokenFile: "\(folder)/token"
        )
    }

    private static func read(_ path: String) throws(KubeconfigError) -> KubeconfigFile {
        guard let data = tryOrLog({ try UserInputFile.contents(of: path) }) else {
            throw KubeconfigError.invalid(path, why: "it cannot be read")
        }
        guard let text = TextFileDecoder.decode(data) else {
            throw KubeconfigError.invalid(path, why: "it is not UTF-8 text")
        }
        return try parse(text, path)
    }

    private static func parse(_ text: String, _ location: String) throws(KubeconfigError) -> KubeconfigFile {
        do {
            var file = try YAMLDecoder().decode(KubeconfigFile.self, from: text)
            if let root = try Yams.compose(yaml: text) { file.pluginConfigs = ExecPluginConfigs.read(root) }
            return file
        } catch {
            throw KubeconfigError.invalid(location, why: KubeconfigError.summary(of: error))
        }
    }
}

extension Kubeconfig {
    /// As kubectl does: over plain HTTP everybody on the way could read what proves who asks.
    mutating func withholdCredentialsWithoutTLS() {
        guard !server.lowercased().hasPrefix("https:") else { return }
        withholdsCredentials = token != nil || tokenFile != nil || plugin != nil || certificate != nil
        (token, tokenFile, plugin, certificate, key) = (nil, nil, nil, nil, nil)
    }

    /// A URL as people may see it: a login that stands in it is left out.
    static func redacted(_ url: String) -> String {
        guard let slashes = url.range(of: "://") else { return url }
        let rest = url[slashes.upperBound...]
        let host = rest.prefix { !"/?#".contains($0) }
        guard let at = host.lastIndex(of: "@") else { return url }
        return String(url[..<slashes.upperBound] + rest[rest.index(after: at)...])
    }

    /// What a credential plugin is told of the cluster (`spec.cluster` of an ExecCredential), as JSON.
    var clusterInfo: String {
        var fields = ["\"server\":\(quoted(server))", "\"insecure-skip-tls-verify\":\(skipsVerification)"]
        if let serverName { fields.append("\"tls-server-name\":\(quoted(serverName))") }
        if let proxy { fields.append("\"proxy-url\":\(quoted(proxy))") }
        if let pluginConfig { fields.append("\"config\":\(pluginConfig)") }
        if let certificateAuthority {
            let data = Data(certificateAuthority.pem.utf8).base64EncodedString()
            fields.append("\"certificate-authority-data\":\(quoted(data))")
        }
        return "{\(fields.joined(separator: ","))}"
    }
}
