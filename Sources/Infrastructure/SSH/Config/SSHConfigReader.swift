// Turns the lines of configuration files into statements.

struct SSHConfigReader {
    private let surroundings: SSHConfigEnvironment
    private let isUsers: Bool
    private var included = 0

    /// As deep as OpenSSH goes.
    private static let deepest = 16
    /// Files that include each other many times over would never end otherwise.
    private static let mostFiles = 4_096

    init(_ surroundings: SSHConfigEnvironment, isUsers: Bool) {
        self.surroundings = surroundings
        self.isUsers = isUsers
    }

    /// The statements of a file; none where it is not there.
    ///
    /// - Parameter isNamed: the user asked for this very file, and answers for it.
    mutating func read(_ path: String, isNamed: Bool, depth: Int = 0) throws(SSHConfigError) -> [SSHConfigStatement] {
        guard let text = surroundings.contents(path) else { return [] }
        if !isNamed, isUsers || depth > 0, !surroundings.isGuarded(path) {
            let fix = "chown and chmod it so that nobody but you and root can write to it"
            throw SSHConfigError(place: nil, text: "\(path): others may write to it, so `ssh` refuses it: \(fix)")
        }
        var statements: [SSHConfigStatement] = []
        let lines = text.utf8.split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false)
        for (offset, line) in lines.enumerated() {
            let place = SSHConfigLocation(file: path, line: offset + 1)
            if let statement = try statement(SSHConfigLineScanner(line), place, depth) { statements.append(statement) }
        }
        return statements
    }

    /// - Returns: nil for a line that says nothing.
    private mutating func statement(
        _ line: SSHConfigLineScanner,
        _ place: SSHConfigLocation,
        _ depth: Int
    ) throws(SSHConfigError) -> SSHConfigStatement? {
        var line = line
        var first = line.word()
        if first == "" { first = line.word() }
        guard let first, !first.isEmpty, !first.hasPrefix("#") else { return nil }
        if line.isEmpty { throw SSHConfigError(place: place, text: "\(first) has no value") }
        guard let words = line.words() else {
            throw SSHConfigError(place: place, text: "a quotation has no end: add the mark, or write \\\" for one")
        }
        switch first.lowercased() {
        case "host":
            if words.contains("") { throw SSHConfigError(place: place, text: "Host has an empty pattern") }
            return .host(SSHConfigPatterns(words))
        case "match":
            do { return .match(try SSHMatchCriterion.list(line), place) } catch {
                throw SSHConfigError(place: place, text: error.text)
            }
        case "include":
            // Since OpenSSH 9.9, a name may depend on the server.
            guard words.contains(where: { $0.contains("%") || $0.contains("${") }) else {
                return .include(try include(words, place, depth))
            }
            return .includeByName(words, DeferredInclude(reader: self, place: place, depth: depth))
        case let keyword: return try Self.setting(keyword, words, line.text, place)
        }
    }

    /// An option as `ssh -o` takes it; nil for what is none.
    static func setting(_ text: String) -> SSHConfigSetting? {
        var line = SSHConfigLineScanner(text.utf8)
        guard let keyword = line.word()?.lowercased(), !line.isEmpty, let words = line.words() else { return nil }
        let place = SSHConfigLocation(file: "-o", line: 1)
        guard case .set(let setting) = tryOrLog({ try setting(keyword, words, line.text, place) }) else { return nil }
        return setting
    }

    private static func setting(
        _ keyword: String,
        _ words: [String],
        _ text: String,
        _ place: SSHConfigLocation
    ) throws(SSHConfigError) -> SSHConfigStatement {
        guard let value = SSHConfigValueType(of: keyword) else { return .unknown(keyword, place) }
        if let complaint = value.complaint(about: words) {
            throw SSHConfigError(place: place, text: "\(keyword) \(complaint)")
        }
        switch value {
        case .line: return .set(SSHConfigSetting(keyword: keyword, values: [text], place: place))
        case .servers:
            let list = text.split(separator: "#", omittingEmptySubsequences: false)[0].trimmed
            // `ssh` takes a blank for a part of the name, and refuses only what it has to follow.
            guard SSHJumpHost.list(list.filter { !$0.isWhitespace }) != nil else {
                throw SSHConfigError(place: place, text: "proxyjump takes [USER@]HOST[:PORT],…, not `\(list)`")
            }
            return .set(SSHConfigSetting(keyword: keyword, values: [list], place: place))
        default: return .set(SSHConfigSetting(keyword: keyword, values: words, place: place))
        }
    }

    // MARK: Include

    /// Reads files once their names are known.
    struct DeferredInclude: Sendable {
        fileprivate let reader: SSHConfigReader
        fileprivate let place: SSHConfigLocation
        fileprivate let depth: Int

        func files(matching patterns: [String]) throws(SSHConfigError) -> [[SSHConfigStatement]] {
            var reader = reader
            return try reader.include(patterns, place, depth)
        }
    }

    private mutating func include(
        _ patterns: [String],
        _ place: SSHConfigLocation,
        _ depth: Int
    ) throws(SSHConfigError) -> [[SSHConfigStatement]] {
        guard depth < Self.deepest else {
            throw SSHConfigError(place: place, text: "Include goes deeper than \(Self.deepest) files: is it a circle?")
        }
        var files: [[SSHConfigStatement]] = []
        for pattern in patterns {
            for file in surroundings.matches(anchored(pattern)) {
                included += 1
                guard included <= Self.mostFiles else {
                    throw SSHConfigError(place: place, text: "more than \(Self.mostFiles) files are included")
                }
                files.append(try read(file, isNamed: false, depth: depth + 1))
            }
        }
        return files
    }

    /// A relative path is one beside the main file.
    private func anchored(_ path: String) -> String {
        if path.hasPrefix("/") { return path }
        if path.hasPrefix("~") { return surroundings.absolute(path) }
        return (isUsers ? "\(surroundings.home)/.ssh/" : "/etc/ssh/") + path
    }
}

extension Substring {
    fileprivate var trimmed: String {
        let start = drop { $0.isWhitespace }
        return String(start.reversed().drop { $0.isWhitespace }.reversed())
    }
}
