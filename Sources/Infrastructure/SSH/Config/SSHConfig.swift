// What the ssh configuration says about servers, read as OpenSSH reads it (ssh_config(5)).

/// A parsed configuration: the user's file and then that of the machine, or one file in place of both.
package struct SSHConfig: Sendable {
    /// One file with all that it includes.
    struct RootFile: Sendable {
        let statements: [SSHConfigStatement]
        /// Not the machine's.
        let isUsers: Bool
    }

    let sources: [RootFile]
    let surroundings: SSHConfigEnvironment
    /// The file that stands in place of the usual ones.
    let file: String?

    private static let machinesFile = "/etc/ssh/ssh_config"

    /// - Parameter file: read in place of the usual files, as with `ssh -F`; `none` for no file at all.
    /// - Throws: ``SSHConfigError`` for a line that `ssh` refuses, too.
    package init(file: String? = nil, _ surroundings: SSHConfigEnvironment) throws(SSHConfigError) {
        self.file = file
        self.surroundings = surroundings
        let files =
            file.map { $0.lowercased() == "none" ? [] : [$0] } ?? [
                "\(surroundings.home)/.ssh/config", Self.machinesFile,
            ]
        var sources: [RootFile] = []
        for path in files {
            let isUsers = path != Self.machinesFile
            var reader = SSHConfigReader(surroundings, isUsers: isUsers)
            let statements = try reader.read(path, isNamed: file != nil)
            sources.append(RootFile(statements: statements, isUsers: isUsers))
        }
        self.sources = sources
    }
}

/// A line that is wrong, or that cannot be followed for a server.
package struct SSHConfigError: Error, Hashable, Sendable, CustomStringConvertible {
    /// File and line, where it is about one.
    package let place: SSHConfigLocation?
    package let text: String

    package var description: String { place.map { "\($0): \(text)" } ?? text }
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
    case includeByName([String], SSHConfigReader.DeferredInclude)
}

/// An option with its values.
package struct SSHConfigSetting: Sendable {
    let keyword: String
    let values: [String]
    let place: SSHConfigLocation?

    init(_ option: SSHConfigOption, _ value: String) {
        self.init(keyword: option.rawValue, values: [value], place: nil)
    }

    init(keyword: String, values: [String], place: SSHConfigLocation?) {
        self.keyword = keyword
        self.values = values
        self.place = place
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
