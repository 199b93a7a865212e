/// Resolves the SSH options for one server. The first value of each option wins, except that all key and certificate
/// files are collected.
struct SSHConfigResolver {
    /// A key or certificate file from the SSH configuration. The user's configuration and the system's can list the
    /// same path. That gives two separate entries.
    struct ReferencedFile: Hashable {
        let path: String
        let isUserConfig: Bool
    }

    let environment: SSHConfigLocalEnvironment
    /// The server's name as the user wrote it.
    let originalName: String
    /// The name to compare with `Host` patterns. The first pass uses the name as the user wrote it. A second pass uses
    /// the resolved host name.
    var name: String
    /// The server's final address, which `HostName` cannot change. Nil until it is known.
    var fixedHost: String?
    var isFinalPass = false
    private(set) var wantsFinalPass = false
    private(set) var values: [SSHConfigKeyword: [String]] = [:]
    private(set) var identityFiles: [ReferencedFile] = []
    private(set) var certificateFiles: [ReferencedFile] = []
    private var command: String?
    private var jumps: String?
    private(set) var unsupported: [SSHConfigSetting] = []
    /// True if the caller set the user name, so it does not come from a file.
    private let hasExplicitUser: Bool

    /// Whether the lines of a `Host` or `Match` block apply.
    private enum HostBlockMatchResult {
        case off
        case on
        /// Evenkeel cannot evaluate the condition of this `Match` block. The error is thrown only if the block would
        /// change a setting.
        case undecidable(SSHConfigError)

        var isOff: Bool { if case .off = self { true } else { false } }
    }

    /// Creates a resolver for the server `name`.
    ///
    /// - Parameter settings: options that override all configuration files, like the command line of `ssh`.
    init(_ name: String, _ settings: [SSHConfigSetting], _ environment: SSHConfigLocalEnvironment) {
        originalName = name
        self.name = name
        self.environment = environment
        hasExplicitUser = settings.contains { $0.keyword == SSHConfigKeyword.user.rawValue }
        for setting in settings { apply(setting, isUserConfig: true) }
    }

    mutating func read(_ sources: [SSHConfig.TopLevelConfigFile]) throws(SSHConfigError) {
        for source in sources {
            var state = HostBlockMatchResult.on
            try applyStatements(source.statements, &state, within: .on, isUserConfig: source.isUserConfig)
        }
    }

    /// Applies the statements of a configuration file to the server's options.
    ///
    /// - Parameter outer: for an included file, whether the `Host` or `Match` block around the `Include`
    ///   line applies.
    private mutating func applyStatements(
        _ statements: [SSHConfigStatement],
        _ state: inout HostBlockMatchResult,
        within outer: HostBlockMatchResult,
        isUserConfig: Bool
    ) throws(SSHConfigError) {
        for statement in statements {
            switch statement {
            case .host(let patterns): state = patterns.matches(name) ? outer : .off
            case .match(let criteria, let location): state = try evaluateMatch(criteria, location, within: outer)
            case .set(let setting):
                if case .undecidable(let error) = state, wouldTakeEffect(setting) { throw error }
                if !state.isOff { apply(setting, isUserConfig: isUserConfig) }
            case .unknown(let keyword, let location): try checkIgnored(keyword, location)
            case .include(let files):
                for file in files {
                    var inner = state
                    try applyStatements(file, &inner, within: state, isUserConfig: isUserConfig)
                }
            case .deferredInclude(let patterns, let reader):
                let tokens = try tokens()
                // Like `ssh`, skip a file name whose tokens cannot be expanded.
                let paths = patterns.compactMap { pattern in
                    tryOrLog { try tokens.expand(in: pattern, variable: environment.variable) }
                }
                for file in try reader.files(matching: paths) {
                    var inner = state
                    try applyStatements(file, &inner, within: state, isUserConfig: isUserConfig)
                }
            }
        }
    }

    private func checkIgnored(_ keyword: String, _ location: SSHConfigLocation) throws(SSHConfigError) {
        let ignored = first(.ignoreUnknown).map { SSHConfigPatternList(list: $0, ignoresCase: true) }
        if ignored?.matches(keyword) == true { return }
        let fix = "correct the option, or list it in an earlier IgnoreUnknown line"
        throw SSHConfigError(
            location: location,
            text: "`ssh` rejects this file because of the unknown option `\(keyword)`: \(fix)"
        )
    }

    mutating func apply(_ setting: SSHConfigSetting, isUserConfig: Bool) {
        let keyword = setting.keyword == "identityfile2" ? "identityfile" : setting.keyword
        guard let option = SSHConfigKeyword(rawValue: keyword) else {
            if isUserConfig, SSHConfigValueType.unsupportedKeywords.contains(setting.keyword) {
                unsupported.append(setting)
            }
            return
        }
        let value = setting.values.first ?? ""
        switch option {
        case .identityFile: Self.add(ReferencedFile(path: value, isUserConfig: isUserConfig), to: &identityFiles)
        case .certificateFile: Self.add(ReferencedFile(path: value, isUserConfig: isUserConfig), to: &certificateFiles)
        case .proxyCommand: command = command ?? value
        case .proxyJump:
            guard command == nil, jumps == nil else { return }
            jumps = value
            // As in OpenSSH, a `ProxyJump` line makes later `ProxyCommand` lines have no effect. The exception is
            // `ProxyJump none`.
            if value.lowercased() != "none" { command = "none" }
        default: if values[option] == nil, !setting.values.isEmpty { values[option] = setting.values }
        }
    }

    private static func add(_ file: ReferencedFile, to files: inout [ReferencedFile]) {
        if !files.contains(file) { files.append(file) }
    }

    // MARK: Match

    private mutating func evaluateMatch(
        _ criteria: [SSHMatchCriterion],
        _ location: SSHConfigLocation,
        within outer: HostBlockMatchResult
    ) throws(SSHConfigError) -> HostBlockMatchResult {
        var state = outer
        for criterion in criteria {
            if case .final = criterion.kind, !isFinalPass { wantsFinalPass = true }
            // One condition of the `Match` line is already false, so skip the remaining conditions. Then `Match exec`
            // runs no needless command.
            guard !state.isOff else { continue }
            if let holds = try evaluate(criterion.kind) {
                if holds == criterion.isNegated { state = .off }
            } else {
                state = .undecidable(SSHConfigError(location: location, text: criterion.kind.undecidableReason))
            }
        }
        return state
    }

    /// True if this line would change the server's options: Evenkeel uses the option, and no earlier line overrides
    /// this one.
    private func wouldTakeEffect(_ setting: SSHConfigSetting) -> Bool {
        switch SSHConfigKeyword(rawValue: setting.keyword == "identityfile2" ? "identityfile" : setting.keyword) {
        case nil: false
        case .identityFile, .certificateFile: true
        case .proxyCommand: command == nil
        case .proxyJump: command == nil && jumps == nil
        case .some(let option): values[option] == nil
        }
    }

    /// Returns whether one condition of a `Match` line is true for the server. Nil if Evenkeel cannot
    /// evaluate the condition.
    private func evaluate(_ kind: SSHMatchCriterion.Kind) throws(SSHConfigError) -> Bool? {
        switch kind {
        case .all: true
        case .final, .canonical: isFinalPass
        case .host(let patterns): patterns.matches(try host().lowercased())
        case .originalHost(let patterns): patterns.matches(originalName.lowercased())
        case .user(let patterns): patterns.matches(user)
        case .localUser(let patterns): patterns.matches(environment.localUser)
        case .exec(let command): environment.commandSucceeds(try tokens().expand(in: command))
        case .localNetwork(let networks): isLocal(networks)
        case .tagged(let patterns, let isEmpty): Self.matches(first(.tag) ?? "", patterns, isPatternEmpty: isEmpty)
        case .version(let patterns): environment.sshVersion().map(patterns.matches)
        case .sessionType(let patterns): patterns.matches(sessionType)
        case .command(let patterns, let isEmpty): Self.matches(Self.stepCommand, patterns, isPatternEmpty: isEmpty)
        case .unknown: nil
        }
    }

    private func isLocal(_ networks: [String]) -> Bool? {
        let answers: [Bool?] = networks.map { environment.isInNetwork($0) }
        return answers.contains(nil) ? nil : answers.contains(true)
    }

    /// True if `value` matches the patterns. An empty value matches only an empty pattern.
    private static func matches(_ value: String, _ patterns: SSHConfigPatternList, isPatternEmpty: Bool) -> Bool {
        value.isEmpty ? isPatternEmpty : patterns.matches(value)
    }

    /// The remote command with which Evenkeel runs playbook scripts. `Match command` lines are compared with this text.
    private static let stepCommand = "sh -s"

    /// The value that `Match sessiontype` lines are compared with. The default is `exec`, as for `ssh` with a remote
    /// command.
    private var sessionType: String {
        let configured = first(.sessionType)?.lowercased() ?? "default"
        return configured == "default" ? "exec" : configured
    }

    /// Returns the values of tokens such as `%h`, based on the configuration lines that were applied so far.
    private func tokens() throws(SSHConfigError) -> SSHConfigPercentTokens {
        let host = try host()
        return tokens(host: host, keyAlias: first(.hostKeyAlias) ?? host)
    }

    // MARK: Values that are resolved so far

    func first(_ option: SSHConfigKeyword) -> String? { values[option]?.first }
    func isOn(_ option: SSHConfigKeyword) -> Bool? {
        first(option).map { ["yes", "true"].contains($0.lowercased()) }
    }
    var user: String { first(.user) ?? environment.localUser }
    /// Returns the remote user name, with tokens such as `%h` expanded. Tokens are expanded only if the name comes from
    /// a configuration file.
    func finalUser(host: String, keyAlias: String) throws(SSHConfigError) -> String {
        guard !hasExplicitUser, let user = first(.user) else { return self.user }
        return try tokens(host: host, keyAlias: keyAlias).expand(in: user, .user, variable: environment.variable)
    }
    var port: Int { first(.port).flatMap { Int($0) } ?? 22 }

    /// Returns the server's address, based on the configuration lines that were applied so far.
    func host() throws(SSHConfigError) -> String {
        if let fixedHost { return fixedHost }
        guard let text = first(.hostName) else { return name }
        return try SSHConfigPercentTokens.expand(in: text) { $0 == "h" ? name : nil }
    }

    var proxy: ResolvedSSHHost.Proxy {
        if let jumps, jumps.lowercased() != "none" { return .jumps(jumps) }
        return command.flatMap { $0.lowercased() == "none" ? nil : .command($0) } ?? .direct
    }

    /// True if there is no `ProxyCommand` and no `ProxyJump`, not even `ProxyJump none`.
    var isDirect: Bool { jumps == nil && proxy == .direct }

    func tokens(host: String, keyAlias: String, user: String? = nil) -> SSHConfigPercentTokens {
        SSHConfigPercentTokens(
            originalName: originalName,
            host: host,
            port: port,
            user: user ?? self.user,
            keyAlias: keyAlias,
            localUser: environment.localUser,
            userID: environment.userID,
            home: environment.home,
            localHostName: environment.localHostName,
            lastJumpHost: proxy.lastJumpHost,
            includesJumpHostInHash: !proxy.lastJumpHost.isEmpty && environment.includesJumpHostInHash
        )
    }
}
