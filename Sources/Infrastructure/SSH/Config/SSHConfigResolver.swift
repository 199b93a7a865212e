// One server's way through the configuration.

/// Goes through the files and keeps the first value of each option whose conditions hold; of key files all.
struct SSHConfigResolver {
    /// A file named in a configuration. The same name in the user's and in the machine's counts as two.
    struct ReferencedFile: Hashable {
        let path: String
        let isUsers: Bool
    }

    let surroundings: SSHConfigEnvironment
    /// As the user named the server.
    let original: String
    /// What `Host` is compared with: the name asked for, and in a second pass the one that it led to.
    var name: String
    /// The server's address where nothing may change it any more.
    var settled: String?
    var isFinalPass = false
    private(set) var wantsFinalPass = false
    private(set) var values: [SSHConfigOption: [String]] = [:]
    private(set) var identityFiles: [ReferencedFile] = []
    private(set) var certificateFiles: [ReferencedFile] = []
    private var command: String?
    private var jumps: String?
    private(set) var unsupported: [SSHConfigSetting] = []
    /// The user's name was given, and does not come from a file.
    private let hasUser: Bool

    /// Whether the lines of a block count.
    private enum BlockState {
        case off
        case on
        /// Nobody can tell. The error is for a line that would change something.
        case inDoubt(SSHConfigError)

        var isOff: Bool { if case .off = self { true } else { false } }
    }

    /// - Parameter settings: what comes before all files.
    init(_ name: String, _ settings: [SSHConfigSetting], _ surroundings: SSHConfigEnvironment) {
        original = name
        self.name = name
        self.surroundings = surroundings
        hasUser = settings.contains { $0.keyword == SSHConfigOption.user.rawValue }
        for setting in settings { take(setting, isUsers: true) }
    }

    mutating func read(_ sources: [SSHConfig.RootFile]) throws(SSHConfigError) {
        for source in sources {
            var activity = BlockState.on
            try follow(source.statements, &activity, within: .on, isUsers: source.isUsers)
        }
    }

    /// - Parameter outer: whether the place counts where the file is included.
    private mutating func follow(
        _ statements: [SSHConfigStatement],
        _ activity: inout BlockState,
        within outer: BlockState,
        isUsers: Bool
    ) throws(SSHConfigError) {
        for statement in statements {
            switch statement {
            case .host(let patterns): activity = patterns.hold(for: name) ? outer : .off
            case .match(let criteria, let place): activity = try judge(criteria, place, within: outer)
            case .set(let setting):
                if case .inDoubt(let error) = activity, decides(setting) { throw error }
                if !activity.isOff { take(setting, isUsers: isUsers) }
            case .unknown(let keyword, let place): try allow(keyword, place)
            case .include(let files):
                for file in files {
                    var inner = activity
                    try follow(file, &inner, within: activity, isUsers: isUsers)
                }
            case .includeByName(let patterns, let reader):
                let tokens = try tokens()
                // `ssh` passes over a name that has no meaning.
                let paths = patterns.compactMap { pattern in
                    tryOrLog { try tokens.replace(in: pattern, variable: surroundings.variable) }
                }
                for file in try reader.files(matching: paths) {
                    var inner = activity
                    try follow(file, &inner, within: activity, isUsers: isUsers)
                }
            }
        }
    }

    private func allow(_ keyword: String, _ place: SSHConfigLocation) throws(SSHConfigError) {
        let ignored = first(.ignoreUnknown).map { SSHConfigPatterns(list: $0, ignoresCase: true) }
        if ignored?.hold(for: keyword) == true { return }
        let fix = "correct it, or name it in an IgnoreUnknown line above"
        throw SSHConfigError(place: place, text: "`\(keyword)` is no option of ssh, which refuses this file: \(fix)")
    }

    mutating func take(_ setting: SSHConfigSetting, isUsers: Bool) {
        let keyword = setting.keyword == "identityfile2" ? "identityfile" : setting.keyword
        guard let option = SSHConfigOption(rawValue: keyword) else {
            if isUsers, SSHConfigValueType.withoutEffect.contains(setting.keyword) { unsupported.append(setting) }
            return
        }
        let value = setting.values.first ?? ""
        switch option {
        case .identityFile: Self.add(ReferencedFile(path: value, isUsers: isUsers), to: &identityFiles)
        case .certificateFile: Self.add(ReferencedFile(path: value, isUsers: isUsers), to: &certificateFiles)
        case .proxyCommand: command = command ?? value
        case .proxyJump:
            guard command == nil, jumps == nil else { return }
            jumps = value
            // Only a jump host rules a later command out; `none` does not.
            if value.lowercased() != "none" { command = "none" }
        default: if values[option] == nil, !setting.values.isEmpty { values[option] = setting.values }
        }
    }

    private static func add(_ file: ReferencedFile, to files: inout [ReferencedFile]) {
        if !files.contains(file) { files.append(file) }
    }

    // MARK: Match

    private mutating func judge(
        _ criteria: [SSHMatchCriterion],
        _ place: SSHConfigLocation,
        within outer: BlockState
    ) throws(SSHConfigError) -> BlockState {
        var activity = outer
        for criterion in criteria {
            if case .final = criterion.kind, !isFinalPass { wantsFinalPass = true }
            // A command is run only where it decides.
            guard !activity.isOff else { continue }
            if let holds = try isTrue(criterion.kind) {
                if holds == criterion.isNegated { activity = .off }
            } else {
                activity = .inDoubt(SSHConfigError(place: place, text: criterion.kind.doubt))
            }
        }
        return activity
    }

    /// Whether an option would change how the server is reached.
    private func decides(_ setting: SSHConfigSetting) -> Bool {
        switch SSHConfigOption(rawValue: setting.keyword == "identityfile2" ? "identityfile" : setting.keyword) {
        case nil: false
        case .identityFile, .certificateFile: true
        case .proxyCommand: command == nil
        case .proxyJump: command == nil && jumps == nil
        case .some(let option): values[option] == nil
        }
    }

    /// - Returns: nil where nobody can tell.
    private func isTrue(_ kind: SSHMatchCriterion.Kind) throws(SSHConfigError) -> Bool? {
        switch kind {
        case .all: true
        case .final, .canonical: isFinalPass
        case .host(let patterns): patterns.hold(for: try host().lowercased())
        case .originalHost(let patterns): patterns.hold(for: original.lowercased())
        case .user(let patterns): patterns.hold(for: user)
        case .localUser(let patterns): patterns.hold(for: surroundings.localUser)
        case .exec(let command): surroundings.succeeds(try tokens().replace(in: command))
        case .localNetwork(let networks): isLocal(networks)
        case .tagged(let patterns, let isEmpty): Self.matches(first(.tag) ?? "", patterns, isEmpty: isEmpty)
        case .version(let patterns): surroundings.version().map(patterns.hold)
        case .sessionType(let patterns): patterns.hold(for: sessionType)
        case .command(let patterns, let isEmpty): Self.matches(Self.usualCommand, patterns, isEmpty: isEmpty)
        case .unknown: nil
        }
    }

    private func isLocal(_ networks: [String]) -> Bool? {
        let answers: [Bool?] = networks.map { surroundings.isInNetwork($0) }
        return answers.contains(nil) ? nil : answers.contains(true)
    }

    /// A value that is not there matches an empty pattern, and no other.
    private static func matches(_ value: String, _ patterns: SSHConfigPatterns, isEmpty: Bool) -> Bool {
        value.isEmpty ? isEmpty : patterns.hold(for: value)
    }

    /// What runs the scripts of steps.
    private static let usualCommand = "sh -s"

    /// As `ssh` calls a session with a command, unless the files ask for another.
    private var sessionType: String {
        let asked = first(.sessionType)?.lowercased() ?? "default"
        return asked == "default" ? "exec" : asked
    }

    /// What tokens stand for while the files are read.
    private func tokens() throws(SSHConfigError) -> SSHConfigTokens {
        let host = try host()
        return tokens(host: host, keyAlias: first(.hostKeyAlias) ?? host)
    }

    // MARK: What is known so far

    func first(_ option: SSHConfigOption) -> String? { values[option]?.first }
    func isOn(_ option: SSHConfigOption) -> Bool? {
        first(option).map { ["yes", "true"].contains($0.lowercased()) }
    }
    var user: String { first(.user) ?? surroundings.localUser }
    /// The user's name with its tokens replaced. A name that was given has none.
    func finalUser(host: String, keyAlias: String) throws(SSHConfigError) -> String {
        guard !hasUser, let user = first(.user) else { return self.user }
        return try tokens(host: host, keyAlias: keyAlias).replace(in: user, .user, variable: surroundings.variable)
    }
    var port: Int { first(.port).flatMap { Int($0) } ?? 22 }

    /// The server's address as far as the files have been read.
    func host() throws(SSHConfigError) -> String {
        if let settled { return settled }
        guard let text = first(.hostName) else { return name }
        return try SSHConfigTokens.replace(in: text) { $0 == "h" ? name : nil }
    }

    var proxy: ResolvedSSHHost.Proxy {
        if let jumps, jumps.lowercased() != "none" { return .jumps(jumps) }
        return command.flatMap { $0.lowercased() == "none" ? nil : .command($0) } ?? .straight
    }

    /// Nothing between here and the server was ever spoken of.
    var isDirect: Bool { jumps == nil && proxy == .straight }

    func tokens(host: String, keyAlias: String, user: String? = nil) -> SSHConfigTokens {
        SSHConfigTokens(
            original: original,
            host: host,
            port: port,
            user: user ?? self.user,
            keyAlias: keyAlias,
            localUser: surroundings.localUser,
            userID: surroundings.userID,
            home: surroundings.home,
            machine: surroundings.machine,
            jump: proxy.lastJump,
            hashesJump: !proxy.lastJump.isEmpty && surroundings.hashesJump
        )
    }
}
