// What the ssh configuration says about servers, read as OpenSSH reads it (ssh_config(5)).

/// A parsed configuration: the user's file and then that of the machine, or one file in place of both.
package struct SSHConfig: Sendable {
    /// One file with all that it includes.
    struct RootFile: Sendable {
        let statements: [SSHConfigStatement]
        /// Not the machine's.
        let isUserConfig: Bool
    }

    let sources: [RootFile]
    let environment: SSHConfigEnvironment
    /// The file that stands in place of the usual ones.
    let file: String?

    private static let systemFile = "/etc/ssh/ssh_config"

    /// - Parameter file: read in place of the usual files, as with `ssh -F`; `none` for no file at all.
    /// - Throws: ``SSHConfigError`` for a line that `ssh` refuses, too.
    package init(file: String? = nil, _ environment: SSHConfigEnvironment) throws(SSHConfigError) {
        self.file = file
        self.environment = environment
        let files =
            file.map { $0.lowercased() == "none" ? [] : [$0] } ?? [
                "\(environment.home)/.ssh/config", Self.systemFile,
            ]
        var sources: [RootFile] = []
        for path in files {
            let isUsers = path != Self.systemFile
            var reader = SSHConfigReader(environment, isUserConfig: isUsers)
            let statements = try reader.read(path, isNamed: file != nil)
            sources.append(RootFile(statements: statements, isUserConfig: isUsers))
        }
        self.sources = sources
    }
}

/// A line that is wrong, or that cannot be followed for a server.
package struct SSHConfigError: Error, Hashable, Sendable, CustomStringConvertible {
    /// File and line, where it is about one.
    package let location: SSHConfigLocation?
    package let text: String

    package var description: String { location.map { "\($0): \(text)" } ?? text }
}

/// Where something stands.
package struct SSHConfigLocation: Hashable, Sendable, CustomStringConvertible {
    package let file: String
    package let line: Int

    package var description: String { "\(file):\(line)" }
}

/// A line of a configuration, ready to be followed for any server.
enum SSHConfigStatement: Sendable {
    case host(SSHConfigPatterns)
    case match([SSHMatchCriterion], SSHConfigLocation)
    case set(SSHConfigSetting)
    /// An option that nobody knows, which `IgnoreUnknown` may allow.
    case unknown(String, SSHConfigLocation)
    /// The statements of each file.
    case include([[SSHConfigStatement]])
    /// Files whose names depend on the server.
    case deferredInclude([String], SSHConfigReader.DeferredInclude)
}

/// An option with its values.
package struct SSHConfigSetting: Sendable {
    let keyword: String
    let values: [String]
    let location: SSHConfigLocation?

    init(_ option: SSHConfigOption, _ value: String) {
        self.init(keyword: option.rawValue, values: [value], location: nil)
    }

    init(keyword: String, values: [String], location: SSHConfigLocation?) {
        self.keyword = keyword
        self.values = values
        self.location = location
    }

    /// As `ssh -l`.
    package static func user(_ name: String) -> SSHConfigSetting { SSHConfigSetting(.user, name) }
    /// As `ssh -p`.
    package static func port(_ number: Int) -> SSHConfigSetting { SSHConfigSetting(.port, "\(number)") }
    /// As `ssh -J`, whose list may be empty here.
    package static func jumps(_ servers: [String]) -> SSHConfigSetting {
        SSHConfigSetting(.proxyJump, servers.isEmpty ? "none" : servers.joined(separator: ","))
    }
}
