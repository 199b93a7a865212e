// Reads the SSH configuration in the same way as OpenSSH (ssh_config(5)).

/// A parsed SSH configuration. It normally consists of the user's file, followed by the system file. A file that is
/// named explicitly replaces both.
package struct SSHConfig: Sendable {
    /// A top-level configuration file with all files that it includes.
    struct TopLevelConfigFile: Sendable {
        let statements: [SSHConfigStatement]
        /// False for the system file, `/etc/ssh/ssh_config`.
        let isUserConfig: Bool
    }

    let sources: [TopLevelConfigFile]
    let environment: SSHConfigLocalEnvironment
    /// The file that is read instead of the default files. Nil if the default files are read.
    let file: String?

    private static let systemFile = "/etc/ssh/ssh_config"

    /// Reads and parses the SSH configuration files.
    ///
    /// - Parameter file: a file to read instead of the default files, as with `ssh -F`. `none` reads no file.
    /// - Throws: ``SSHConfigError`` for a line that `ssh` would also reject.
    package init(file: String? = nil, _ environment: SSHConfigLocalEnvironment) throws(SSHConfigError) {
        self.file = file
        self.environment = environment
        let files =
            file.map { $0.lowercased() == "none" ? [] : [$0] } ?? [
                "\(environment.home)/.ssh/config", Self.systemFile,
            ]
        var sources: [TopLevelConfigFile] = []
        for path in files {
            let isUsers = path != Self.systemFile
            var reader = SSHConfigReader(environment, isUserConfig: isUsers)
            let statements = try reader.read(path, isNamed: file != nil)
            sources.append(TopLevelConfigFile(statements: statements, isUserConfig: isUsers))
        }
        self.sources = sources
    }
}

/// A line of the SSH configuration is invalid, or cannot be applied to a server.
package struct SSHConfigError: Error, Hashable, Sendable, CustomStringConvertible {
    /// The file and line of the error. Nil if the error is not about one line.
    package let location: SSHConfigLocation?
    package let text: String

    package var description: String { location.map { "\($0): \(text)" } ?? text }
}

/// A file and a line number in the SSH configuration.
package struct SSHConfigLocation: Hashable, Sendable, CustomStringConvertible {
    package let file: String
    package let line: Int

    package var description: String { "\(file):\(line)" }
}

/// A parsed line of the SSH configuration, not yet applied to a server.
enum SSHConfigStatement: Sendable {
    case host(SSHConfigPatternList)
    case match([SSHMatchCriterion], SSHConfigLocation)
    case set(SSHConfigSetting)
    /// An unknown option. It is an error unless `IgnoreUnknown` lists it.
    case unknown(String, SSHConfigLocation)
    /// An `Include` line, with the parsed statements of each file that it includes.
    case include([[SSHConfigStatement]])
    /// An `Include` line whose file names contain tokens such as `%h`, or variables. The files are read later, when the
    /// server to connect to is known.
    case deferredInclude([String], SSHConfigReader.DeferredInclude)
}

/// An option with its values.
package struct SSHConfigSetting: Sendable {
    let keyword: String
    let values: [String]
    let location: SSHConfigLocation?

    init(_ option: SSHConfigKeyword, _ value: String) {
        self.init(keyword: option.rawValue, values: [value], location: nil)
    }

    init(keyword: String, values: [String], location: SSHConfigLocation?) {
        self.keyword = keyword
        self.values = values
        self.location = location
    }

    /// The same as `ssh -l`.
    package static func user(_ name: String) -> SSHConfigSetting { SSHConfigSetting(.user, name) }
    /// The same as `ssh -p`.
    package static func port(_ number: Int) -> SSHConfigSetting { SSHConfigSetting(.port, "\(number)") }
    /// The same as `ssh -J`. An empty list means no jump host.
    package static func jumps(_ servers: [String]) -> SSHConfigSetting {
        SSHConfigSetting(.proxyJump, servers.isEmpty ? "none" : servers.joined(separator: ","))
    }
}
