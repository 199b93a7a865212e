// Turns the lines of configuration files into statements.

struct SSHConfigReader {
    private let environment: SSHConfigLocalEnvironment
    private let isUserConfig: Bool
    private var includedFileCount = 0

    /// The maximum nesting depth of `Include` lines. OpenSSH has the same limit.
    private static let maxIncludeDepth = 16
    /// The maximum number of included files. Without this limit, files that include each other many times would be read
    /// almost forever.
    private static let maxIncludedFiles = 4_096

    init(_ environment: SSHConfigLocalEnvironment, isUserConfig: Bool) {
        self.environment = environment
        self.isUserConfig = isUserConfig
    }

    /// Parses an SSH configuration file into statements. Empty if the file does not exist.
    ///
    /// - Parameter isNamed: true if the user named this file explicitly, as with `ssh -F`. The permissions of such a
    ///   file are not checked.
    mutating func read(_ path: String, isNamed: Bool, depth: Int = 0) throws(SSHConfigError) -> [SSHConfigStatement] {
        guard let text = environment.contents(path) else { return [] }
        if !isNamed, isUserConfig || depth > 0, !environment.hasSafePermissions(path) {
            let fix = "use chown and chmod to make it writable only by you and root"
            throw SSHConfigError(
                location: nil,
                text: "`ssh` rejects \(path) because other users can write to it: \(fix)"
            )
        }
        var statements: [SSHConfigStatement] = []
        let lines = text.utf8.split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false)
        for (offset, line) in lines.enumerated() {
            let location = SSHConfigLocation(file: path, line: offset + 1)
            if let statement = try statement(SSHConfigLineScanner(line), location, depth) {
                statements.append(statement)
            }
        }
        return statements
    }

    /// Parses one line of an SSH configuration file. Nil for an empty line or a comment.
    private mutating func statement(
        _ line: SSHConfigLineScanner,
        _ location: SSHConfigLocation,
        _ depth: Int
    ) throws(SSHConfigError) -> SSHConfigStatement? {
        var line = line
        var first = line.nextWord()
        if first == "" { first = line.nextWord() }
        guard let first, !first.isEmpty, !first.hasPrefix("#") else { return nil }
        if line.isEmpty { throw SSHConfigError(location: location, text: "\(first) has no value") }
        guard let words = line.remainingWords() else {
            throw SSHConfigError(
                location: location,
                text: "unterminated quote: close it, or use \\\" for a literal quote"
            )
        }
        switch first.lowercased() {
        case "host":
            if words.contains("") { throw SSHConfigError(location: location, text: "Host has an empty pattern") }
            return .host(SSHConfigPatternList(words))
        case "match":
            do { return .match(try SSHMatchCriterion.parseAll(line), location) } catch {
                throw SSHConfigError(location: location, text: error.text)
            }
        case "include":
            // Since OpenSSH 9.9, an included file's name can contain variables or tokens such as `%h`. Read such a file
            // later, when the server is known.
            guard words.contains(where: { $0.contains("%") || $0.contains("${") }) else {
                return .include(try include(words, location, depth))
            }
            return .deferredInclude(words, DeferredInclude(reader: self, location: location, depth: depth))
        case let keyword: return try Self.setting(keyword, words, line.text, location)
        }
    }

    /// Parses an option in the form of `ssh -o`. Nil if the text is not a valid option.
    static func setting(_ text: String) -> SSHConfigSetting? {
        var line = SSHConfigLineScanner(text.utf8)
        guard let keyword = line.nextWord()?.lowercased(), !line.isEmpty, let words = line.remainingWords() else {
            return nil
        }
        let location = SSHConfigLocation(file: "-o", line: 1)
        guard case .set(let setting) = tryOrLog({ try setting(keyword, words, line.text, location) }) else {
            return nil
        }
        return setting
    }

    private static func setting(
        _ keyword: String,
        _ words: [String],
        _ text: String,
        _ location: SSHConfigLocation
    ) throws(SSHConfigError) -> SSHConfigStatement {
        guard let value = SSHConfigValueType(of: keyword) else { return .unknown(keyword, location) }
        if let problem = value.validationError(about: words) {
            throw SSHConfigError(location: location, text: "\(keyword) \(problem)")
        }
        switch value {
        case .line: return .set(SSHConfigSetting(keyword: keyword, values: [text], location: location))
        case .servers:
            let list = text.split(separator: "#", omittingEmptySubsequences: false)[0].trimmed
            // Ignore spaces in the list of jump hosts. `ssh` accepts them in its configuration too, and fails only when
            // it connects.
            guard SSHJumpHost.parseList(list.filter { !$0.isWhitespace }) != nil else {
                throw SSHConfigError(location: location, text: "ProxyJump takes [USER@]HOST[:PORT],…, not `\(list)`")
            }
            return .set(SSHConfigSetting(keyword: keyword, values: [list], location: location))
        default: return .set(SSHConfigSetting(keyword: keyword, values: words, location: location))
        }
    }

    // MARK: Include

    /// An `Include` line whose file names contain tokens such as `%h`, or variables. The files are read later, when the
    /// server to connect to is known.
    struct DeferredInclude: Sendable {
        fileprivate let reader: SSHConfigReader
        fileprivate let location: SSHConfigLocation
        fileprivate let depth: Int

        func files(matching patterns: [String]) throws(SSHConfigError) -> [[SSHConfigStatement]] {
            var reader = reader
            return try reader.include(patterns, location, depth)
        }
    }

    private mutating func include(
        _ patterns: [String],
        _ location: SSHConfigLocation,
        _ depth: Int
    ) throws(SSHConfigError) -> [[SSHConfigStatement]] {
        guard depth < Self.maxIncludeDepth else {
            throw SSHConfigError(
                location: location,
                text: "Include directives are nested more than \(Self.maxIncludeDepth) levels deep: check for a loop"
            )
        }
        var files: [[SSHConfigStatement]] = []
        for pattern in patterns {
            for file in environment.glob(absolutePath(pattern)) {
                includedFileCount += 1
                guard includedFileCount <= Self.maxIncludedFiles else {
                    throw SSHConfigError(
                        location: location,
                        text: "more than \(Self.maxIncludedFiles) included files"
                    )
                }
                files.append(try read(file, isNamed: false, depth: depth + 1))
            }
        }
        return files
    }

    /// Resolves a relative path against `~/.ssh`, or against `/etc/ssh` for the system configuration.
    private func absolutePath(_ path: String) -> String {
        if path.hasPrefix("/") { return path }
        if path.hasPrefix("~") { return environment.expandingTilde(path) }
        return (isUserConfig ? "\(environment.home)/.ssh/" : "/etc/ssh/") + path
    }
}

extension Substring {
    fileprivate var trimmed: String {
        let start = drop { $0.isWhitespace }
        return String(start.reversed().drop { $0.isWhitespace }.reversed())
    }
}
