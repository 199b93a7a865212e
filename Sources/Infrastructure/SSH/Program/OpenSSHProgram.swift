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

    private var quotedPath: String { LocalShellCommand.quoted(path) }

    /// The shell command that connects its standard streams to a server behind a ControlMaster. If that master is gone,
    /// the `ProxyCommand` keeps `ssh` from connecting by itself.
    func command(forwardingTo endpoint: SSHEndpoint, through master: String) -> String {
        let socket = LocalShellCommand.quoted(master.replacing("%", with: "%%"))
        let address = LocalShellCommand.quoted("[\(endpoint.host)]:\(endpoint.port)")
        return "\(quotedPath) -F /dev/null -o ProxyCommand=false -S \(socket) -W \(address) master"
    }

    /// The shell command that starts `ssh` as a ControlMaster. Its standard input and output must be connected to the
    /// server.
    func command(_ files: OpenSSHTempFiles, asks: Bool) -> String {
        let start = asks ? "env \(SSHAskpass.variables(socket: files.agentSocket)) " : ""
        return "\(start)\(quotedPath) -F \(files.configuration) -N -T server"
    }
}

/// The temporary files and sockets of one connection through the `ssh` program.
struct OpenSSHTempFiles: Sendable {
    let folder: PrivateTempFolder

    var configuration: String { folder.path("config") }
    var knownHosts: String { folder.path("known_hosts") }
    /// The socket on which ``EmbeddedSSHAgent`` listens.
    var agentSocket: String { folder.path("agent") }
    /// The socket on which `ssh` listens once it is logged in.
    var controlSocket: String { folder.path("master") }

    /// Writes the configuration of one connection. With `-F`, `ssh` reads neither the user's nor the system
    /// configuration.
    ///
    /// - Parameter identities: the private key files that ``EmbeddedSSHAgent`` cannot sign with.
    /// - Throws: ``SSHError/localSetupFailed(_:reason:)`` if a user or host name could inject configuration.
    func write(_ endpoint: SSHEndpoint, identities: [String], keepalive: Duration, asks: Bool = false) throws {
        for name in [endpoint.user, endpoint.listedHost] where name.contains(where: Self.endsQuotedValue) {
            throw SSHError.localSetupFailed(
                endpoint,
                reason: "the program ssh does not take the name \(name.debugDescription)"
            )
        }
        let options = [
            // `ProxyCommand -` makes `ssh` use its standard input and output, which are already connected to the
            // server.
            "ProxyCommand -",
            "User \(Self.quoted(endpoint.user))",
            "HostKeyAlias \(Self.quoted(endpoint.listedHost))",
            "UserKnownHostsFile \(knownHosts)",
            "GlobalKnownHostsFile /dev/null",
            "StrictHostKeyChecking yes",
            "UpdateHostKeys no",
            "BatchMode \(asks ? "no" : "yes")",
            "PreferredAuthentications publickey\(asks ? ",keyboard-interactive,password" : "")",
            "IdentityAgent \(agentSocket)",
            "ControlMaster yes",
            "ControlPath \(controlSocket)",
            "ServerAliveInterval \(max(keepalive.components.seconds, 1))",
            "LogLevel INFO",
        ]
        let keys =
            identities.isEmpty
            ? ["none"] : identities.filter { !$0.contains(where: Self.endsQuotedValue) }.map(Self.quoted)
        let lines = options + keys.map { "IdentityFile \($0)" }
        try Data((lines.joined(separator: "\n") + "\n").utf8).write(to: URL(filePath: configuration))
    }

    /// Writes a `known_hosts` file with the trusted keys of this server.
    func write(_ known: KnownHosts, about endpoint: SSHEndpoint) throws {
        let lines = known.lines(host: endpoint.listedHost, port: endpoint.listedPort)
        try Data(lines.map { $0 + "\n" }.joined().utf8).write(to: URL(filePath: knownHosts))
    }

    /// True for a character that would end a quoted value in the configuration.
    private static func endsQuotedValue(_ character: Character) -> Bool { character == "\"" || character.isNewline }

    private static func quoted(_ text: String) -> String { "\"\(text)\"" }
}
