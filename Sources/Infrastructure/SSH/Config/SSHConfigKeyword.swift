/// The options of ssh_config(5) that Evenkeel applies.
enum SSHConfigKeyword: String, Sendable {
    case hostName = "hostname"
    case user
    case port
    case identityFile = "identityfile"
    case certificateFile = "certificatefile"
    case identityAgent = "identityagent"
    case identitiesOnly = "identitiesonly"
    case proxyJump = "proxyjump"
    case proxyCommand = "proxycommand"
    case userKnownHostsFile = "userknownhostsfile"
    case globalKnownHostsFile = "globalknownhostsfile"
    case strictHostKeyChecking = "stricthostkeychecking"
    case hostKeyAlias = "hostkeyalias"
    case connectTimeout = "connecttimeout"
    case bindAddress = "bindaddress"
    case ignoreUnknown = "ignoreunknown"
    case sessionType = "sessiontype"
    case tag
    case controlPath = "controlpath"
    case batchMode = "batchmode"
    case canonicalizeHostname = "canonicalizehostname"
    case canonicalDomains = "canonicaldomains"
    case canonicalizeMaxDots = "canonicalizemaxdots"
    case canonicalizeFallbackLocal = "canonicalizefallbacklocal"
    case canonicalizePermittedCNAMEs = "canonicalizepermittedcnames"
}

/// The type of value that an SSH option takes. Unused options are validated too, because OpenSSH rejects a whole file
/// for one invalid value.
enum SSHConfigValueType: Sendable {
    case word
    case words
    /// A list of names, or the single word `none`.
    case names
    case choice([String])
    case number
    case port
    /// A duration such as `1h30m`, or `none`.
    case time
    /// The rest of the line, unchanged.
    case line
    case servers
    /// The value is not validated.
    case anything

    /// Looks up the value type of an SSH option. Nil for an option that OpenSSH does not know.
    init?(of keyword: String) {
        guard let value = Self.table[keyword] else { return nil }
        self = value
    }

    /// Describes why the values are invalid. Nil if they are valid.
    func validationError(about words: [String]) -> String? {
        switch self {
        case .anything, .line, .servers: return nil
        case .words, .names:
            if words.contains("") { return "has an empty value" }
            if case .names = self, words.count > 1, words.contains(where: { $0.lowercased() == "none" }) {
                return "cannot combine `none` with other values"
            }
            return nil
        case .word, .choice, .number, .port, .time:
            guard let word = words.first, !word.isEmpty else { return "has no value" }
            return words.count == 1
                ? validationError(about: word) : "takes a single value (quote it if it contains spaces)"
        }
    }

    private func validationError(about word: String) -> String? {
        switch self {
        case .choice(let choices):
            choices.contains(word.lowercased())
                ? nil : "must be one of \(choices.joined(separator: ", ")), not `\(word)`"
        case .number: Int32(word).map { $0 >= 0 } == true ? nil : "takes a number, not `\(word)`"
        case .port: Int(word).map { (1...65_535).contains($0) } == true ? nil : "takes a port from 1 to 65535"
        case .time: word == "none" || Self.seconds(word) != nil ? nil : "takes a duration such as 10s, not `\(word)`"
        default: nil
        }
    }

    /// Parses a number of seconds, or a duration such as `1h30m` (sshd_config(5), TIME FORMATS).
    static func seconds(_ text: String) -> Int? {
        let units: [Character: Int] = ["s": 1, "m": 60, "h": 3_600, "d": 86_400, "w": 604_800]
        var (total, digits) = (0, "")
        for character in text.lowercased() + (text.last?.isNumber == true ? "s" : "") {
            if character.isASCII, character.isNumber {
                digits.append(character)
                continue
            }
            guard let unit = units[character], let count = Int32(digits) else { return nil }
            total += Int(count) * unit
            digits = ""
        }
        return text.isEmpty ? nil : total
    }
}
