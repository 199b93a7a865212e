/// A condition of a `Match` line.
struct SSHMatchCriterion: Sendable {
    enum Kind: Sendable {
        case all
        /// `Match final`: makes `ssh` read the configuration files a second time, and matches only in that second pass.
        case final
        /// `Match canonical`: matches only when the configuration files are read a second time. Unlike `Match final`,
        /// this condition does not request that second pass.
        case canonical
        case host(SSHConfigPatternList)
        case originalHost(SSHConfigPatternList)
        case user(SSHConfigPatternList)
        case localUser(SSHConfigPatternList)
        /// Matches if the command exits with 0.
        case exec(String)
        /// Matches if the computer that runs Evenkeel has an address in one of the networks.
        case localNetwork([String])
        /// Matches the value of `Tag`. An empty pattern matches if no tag is set.
        case tagged(SSHConfigPatternList, isEmpty: Bool)
        /// Matches the version of the installed `ssh`.
        case version(SSHConfigPatternList)
        case sessionType(SSHConfigPatternList)
        /// Matches the remote command. An empty pattern matches if there is no command.
        case command(SSHConfigPatternList, isEmpty: Bool)
        /// A `Match` condition that Evenkeel does not know: either one from a later OpenSSH version, or a typing error.
        case unknown(String)
    }

    let kind: Kind
    let isNegated: Bool

    /// Parses all criteria of a `Match` line.
    static func parseAll(_ line: SSHConfigLineScanner) throws(ParseError) -> [SSHMatchCriterion] {
        var line = line
        var criteria: [SSHMatchCriterion] = []
        while let word = line.nextWord(), !word.isEmpty, !word.hasPrefix("#") {
            let name = (word.hasPrefix("!") ? String(word.dropFirst()) : word).lowercased()
            let kind = try kind(name, &line, after: criteria.count)
            criteria.append(SSHMatchCriterion(kind: kind, isNegated: word.hasPrefix("!")))
            if name == "all" { break }
        }
        if criteria.isEmpty { throw ParseError(text: "Match has no criteria") }
        return criteria
    }

    struct ParseError: Error {
        let text: String
    }

    private static func kind(
        _ name: String,
        _ line: inout SSHConfigLineScanner,
        after count: Int
    ) throws(ParseError) -> Kind {
        switch name {
        case "all":
            let next = line.nextWord() ?? ""
            if count <= 1, next.isEmpty || next.hasPrefix("#") { return .all }
            throw ParseError(text: "`Match all` must appear alone, or after `final` or `canonical`")
        case "final": return .final
        case "canonical": return .canonical
        default: break
        }
        let value = line.nextWord()
        guard let value, !value.isEmpty || mayBeEmpty.contains(name), !value.hasPrefix("#") else {
            if !namesWithValue.contains(name) { return .unknown(name) }
            throw ParseError(text: "`Match \(name)` has no value")
        }
        switch name {
        case "host": return .host(SSHConfigPatternList(list: value, ignoresCase: true))
        case "originalhost": return .originalHost(SSHConfigPatternList(list: value, ignoresCase: true))
        case "user": return .user(SSHConfigPatternList(list: value))
        case "localuser": return .localUser(SSHConfigPatternList(list: value))
        case "exec": return .exec(value)
        case "localnetwork": return .localNetwork(value.split(separator: ",").map(String.init))
        case "tagged": return .tagged(SSHConfigPatternList(list: value), isEmpty: value.isEmpty)
        case "version": return .version(SSHConfigPatternList(list: value))
        case "sessiontype": return .sessionType(SSHConfigPatternList(list: value))
        case "command": return .command(SSHConfigPatternList(list: value), isEmpty: value.isEmpty)
        default: return .unknown(name)
        }
    }

    private static let mayBeEmpty = ["tagged", "command"]

    /// The criteria of OpenSSH 10 that take a value.
    static let namesWithValue = [
        "host", "originalhost", "user", "localuser", "exec", "localnetwork", "tagged", "version", "sessiontype",
        "command",
    ]
}

extension SSHMatchCriterion.Kind {
    /// The error message for a criterion that cannot be evaluated.
    var undecidableReason: String {
        switch self {
        case .unknown(let name):
            "unknown Match criterion `\(name)`: use \(SSHMatchCriterion.namesWithValue.joined(separator: ", ")), "
                + "final or all"
        case .version: "`Match version` requires ssh, which is not installed: install ssh, or remove the line"
        default: "`Match localnetwork` has an invalid value: use a network such as 10.0.0.0/8"
        }
    }
}
