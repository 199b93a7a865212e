import ClusterModel

#if canImport(FoundationEssentials)
import FoundationEssentials
#else
import Foundation
#endif

/// The installed `ssh` program. It is the fallback for algorithms, keys and questions that libssh2 cannot handle.
package struct OpenSSHProgram: Sendable, Hashable {
    /// The path of the executable.
    package let path: String

    package init(path: String) { self.path = path }

    /// The first `ssh` program in `PATH`. Nil if `ssh` is not installed.
    package static var installed: OpenSSHProgram? { foundAtFirstUse ?? searchPath() }

    /// Saves each connection the search. A missing program is searched again, because it might be installed later.
    private static let foundAtFirstUse = searchPath()

    private static func searchPath() -> OpenSSHProgram? {
        let folders = POSIXCalls.environmentVariable("PATH") ?? "/usr/local/bin:/usr/bin:/bin"
        return folders.split(separator: ":").lazy.map { "\($0)/ssh" }.first(where: POSIXCalls.isExecutable)
            .map(OpenSSHProgram.init)
    }

    /// The version of the installed `ssh` program. Nil if `ssh` is not installed.
    static let installedVersion: String? = installed.flatMap { program in
        let version = LocalShellCommand.standardError(of: "\(program.quotedPath) -V").prefix {
            $0 != "," && !$0.isNewline
        }
        return version.isEmpty ? nil : String(version)
    }

    private var quotedPath: String { ShellQuoting.singleQuoted(path) }

    /// The shell command that starts `ssh` as a ControlMaster. Its standard input and output must be connected to the
    /// server.
    ///
    /// `ssh` reads the user's own configuration, so algorithms, Kerberos and smart cards work as they do there. The
    /// options below override it where Evenkeel's settings decide, or where it would start something else.
    ///
    /// - Parameter identities: the private key files that ``EmbeddedSSHAgent`` cannot sign with.
    func command(
        _ endpoint: SSHEndpoint,
        _ files: OpenSSHTempFiles,
        identities: [String],
        keepalive: Duration,
        asks: Bool
    ) -> String {
        let options = [
            // `ProxyCommand -` makes `ssh` use its standard input and output.
            "ProxyCommand=-", "ProxyUseFdpass=no",
            // With this option, `ssh` also applies the `Host` blocks that match the address, as Evenkeel does.
            "CanonicalizeHostname=yes", "HostName=\(Self.value(endpoint.host.replacing("%", with: "%%")))",
            "HostKeyAlias=\(Self.value(endpoint.listedHost))", "UserKnownHostsFile=\(files.knownHosts)",
            "GlobalKnownHostsFile=/dev/null", "StrictHostKeyChecking=yes", "UpdateHostKeys=no", "CheckHostIP=no",
            "BatchMode=\(asks ? "no" : "yes")", "IdentityAgent=\(files.agentSocket)", "IdentitiesOnly=no",
            "AddKeysToAgent=no", "ControlMaster=yes", "ControlPath=\(files.controlSocket)", "ControlPersist=no",
            "ClearAllForwardings=yes", "PermitLocalCommand=no", "Tunnel=no", "LogLevel=INFO",
            "ServerAliveInterval=\(max(keepalive.components.seconds, 1))",
        ]
        // Without any `IdentityFile`, `ssh` would also try its default keys.
        let keys = (identities.isEmpty ? ["none"] : identities).map { "IdentityFile=\(Self.value($0))" }
        var words =
            [path] + (endpoint.configuration.file.map { ["-F", $0.lowercased() == "none" ? "/dev/null" : $0] } ?? [])
        words += (options + keys).flatMap { ["-o", $0] }
        words += ["-l", endpoint.user, "-p", "\(endpoint.port)", "-N", "-T", "--"]
        words.append(endpoint.configuration.name ?? endpoint.host)
        let start = asks ? "env \(SSHAskpass.variables(socket: files.agentSocket)) " : ""
        return start + words.map(ShellQuoting.singleQuoted).joined(separator: " ")
    }

    private static func value(_ text: String) -> String { "\"\(text.replacing("\"", with: "\\\""))\"" }
}

/// The temporary files and sockets of one connection through the `ssh` program.
struct OpenSSHTempFiles: Sendable {
    let folder: PrivateTempFolder

    var knownHosts: String { folder.path("known_hosts") }
    /// The socket on which ``EmbeddedSSHAgent`` listens.
    var agentSocket: String { folder.path("agent") }
    /// The socket on which `ssh` listens once it is logged in.
    var controlSocket: String { folder.path("master") }

    /// Writes a `known_hosts` file with the trusted keys of this server.
    func write(_ known: KnownHosts, about endpoint: SSHEndpoint) throws {
        let lines = known.lines(host: endpoint.listedHost, port: endpoint.listedPort)
        try Data(lines.map { $0 + "\n" }.joined().utf8).write(to: URL(filePath: knownHosts))
    }
}
