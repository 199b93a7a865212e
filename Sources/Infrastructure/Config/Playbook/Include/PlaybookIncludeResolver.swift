import BuiltInPlaybooks

/// Loads the files that a playbook includes, and records their text.
final class PlaybookIncludeResolver {
    /// The content of an included file.
    enum IncludedLibraryOrPlaybook {
        /// The file, after those that it needs.
        case functions([PlaybookShellLibrary])
        case playbook(Playbook)
    }

    private(set) var resolved: PlaybookTextWithIncludes
    /// True for the text from a plan or an order, which must open even if a new playbook like it is refused.
    let isStored: Bool
    /// The playbook's folder as the user wrote it, with a trailing slash. Empty for the working folder.
    private let folder: String
    private let read: Playbook.ReadFile
    /// The chain of included files that are being read at the moment. Each file includes the next one.
    private var stack: [(path: String, isBuiltIn: Bool)] = []
    private var count = 0

    /// Limits the number of includes, so that files that include each other many times cannot exhaust the memory.
    private static let maxCount = 100

    init(file: String, text: String, read: @escaping Playbook.ReadFile) {
        let parts = PlaybookTextWithIncludes(text)
        (resolved, isStored) = (parts, !parts.included.isEmpty)
        folder = Self.folder(of: file)
        self.read = read
    }

    /// Loads the file that an `include` entry names: a playbook, or a file of shell functions.
    ///
    /// - Returns: nil if the file cannot be included. The problem is then reported.
    func content(_ node: YAMLValueWithLocation) -> IncludedLibraryOrPlaybook? {
        guard let name = node.singleLine("the file") else { return nil }
        count += 1
        guard count <= Self.maxCount else {
            return node.reportProblem("more than \(Self.maxCount) included files", fix: "merge some of them")
        }
        let relative = String(name.trimmingPrefix("./"))
        let path = name.hasPrefix("/") ? name : Self.folder(of: stack.last?.path ?? "") + relative
        guard !stack.contains(where: { $0.path == path }) else {
            return node.reportProblem("`\(name)` includes itself", fix: "remove this entry")
        }
        guard let (text, isBuiltIn) = find(path, builtIn: relative, node) else { return nil }
        if path.hasSuffix(".sh") {
            var seen: Set = [path]
            return libraries(text, at: path, node, &seen).map(IncludedLibraryOrPlaybook.functions)
        }
        stack.append((path, isBuiltIn))
        defer { stack.removeLast() }
        do {
            let file = isBuiltIn || path.hasPrefix("/") ? path : folder + path
            return .playbook(try PlaybookReader(file: file, includes: self, isIncluded: true).read(text))
        } catch {
            node.report.add(error.diagnostics)
            return nil
        }
    }

    /// Finds an included file, and returns its text. A local file has priority over a file that is built into Evenkeel.
    /// A built-in playbook can include only built-in files.
    private func find(_ path: String, builtIn name: String, _ node: YAMLValueWithLocation) -> (String, isBuiltIn: Bool)?
    {
        let builtIn = BuiltInPlaybooks.text(of: name)
        if let known = resolved.included.first(where: { $0.path == path }) {
            return (known.text, known.text == builtIn)
        }
        let localText: String?
        do { localText = stack.last?.isBuiltIn == true ? nil : try read(path) } catch {
            return node.reportProblem("\(error)")
        }
        guard let text = localText ?? builtIn else {
            let nearest = SpellingSuggestion.nearest(to: name, in: BuiltInPlaybooks.paths + BuiltInPlaybooks.names)
            return node.reportProblem(
                "`\(name)` was not found in the playbook's directory or among the built-in files",
                fix: nearest.map { "did you mean `\($0)`?" } ?? "`evenkeel playbook list` shows the built-in files"
            )
        }
        guard PlaybookTextWithIncludes(text).included.isEmpty else {
            return node.reportProblem(
                "`\(name)` cannot be included, because it is a plan's saved copy of a playbook",
                fix: "include the original file"
            )
        }
        resolved.included.append(.init(path: path, text: text))
        return (text, localText == nil)
    }

    /// Returns the files of functions that a file needs, followed by that file. Two files may need each other.
    private func libraries(
        _ text: String,
        at path: String,
        _ node: YAMLValueWithLocation,
        _ seen: inout Set<String>
    ) -> [PlaybookShellLibrary]? {
        guard let own = functions(text, path, node) else { return nil }
        var all: [PlaybookShellLibrary] = []
        for needed in own.neededFiles where seen.insert(Self.folder(of: path) + needed).inserted {
            let path = Self.folder(of: path) + needed
            guard let (text, _) = find(path, builtIn: "library/\(needed)", node),
                let files = libraries(text, at: path, node, &seen)
            else { return nil }
            all += files
        }
        return all + [own]
    }

    private func functions(_ text: String, _ path: String, _ node: YAMLValueWithLocation) -> PlaybookShellLibrary? {
        guard text.utf8.count <= RemoteScriptRenderer.maxTextBytes, !text.utf8.contains(0) else {
            return node.reportProblem(
                "`\(path)` is not a text file, or is larger than \(RemoteScriptRenderer.maxTextBytes) bytes",
                fix: "check the file, or split it"
            )
        }
        return PlaybookShellLibrary(file: path, text: text.replacing("\r\n", with: "\n"))
    }

    private static func folder(of path: String) -> String {
        path.lastIndex(of: "/").map { String(path[...$0]) } ?? ""
    }
}
