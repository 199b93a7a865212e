/// Parses the `upload` key of a step.
struct PlaybookUploadSectionParser {
    /// The names of the variables that the path of an upload may contain as `${NAME}`.
    let variables: [String]

    /// Parses one upload, or a list of uploads.
    func uploads(_ node: YAMLValueWithLocation) -> [PlaybookUpload]? {
        guard node.isList else { return upload(node).map { [$0] } }
        guard let items = node.items(of: "uploads") else { return nil }
        guard !items.isEmpty else { return node.reportProblem("the list of uploads is empty", fix: "remove `upload`") }
        return items.compactMap(upload)
    }

    private func upload(_ node: YAMLValueWithLocation) -> PlaybookUpload? {
        guard let keys = node.fields() else { return nil }
        let isFolder = keys.has("folder")
        for key in ["file", "sha256"] where isFolder {
            keys[key]?.reportProblem("`\(key)` cannot be combined with `folder`", fix: "remove one of them")
        }
        let file = keys.required(isFolder ? "folder" : "file").flatMap { path($0, "the file path") }
        let target = keys.required("to").flatMap { absolutePath($0, isFolder: isFolder) }
        var upload = PlaybookUpload(
            file: file ?? "",
            target: target ?? "",
            sha256: keys["sha256"].flatMap(digest),
            mode: keys["mode"].flatMap(mode) ?? PlaybookUpload.defaultMode
        )
        upload.isFolder = isFolder
        return file == nil || target == nil ? nil : upload
    }

    private func path(_ node: YAMLValueWithLocation, _ what: String) -> PlaybookPathTemplate? {
        guard let line = node.singleLine(what) else { return nil }
        let text = PlaybookPathTemplate(line)
        guard let names = text.variableNames else {
            return node.reportProblem(
                "`${` is not followed by a valid variable name and a closing brace",
                fix: "use `${NAME}`"
            )
        }
        for name in names where !variables.contains(name) {
            let nearest = SpellingSuggestion.nearest(to: name, in: variables).map { "did you mean `${\($0)}`?" }
            node.reportProblem("unknown variable `\(name)`", fix: nearest ?? "declare it under `inputs`")
        }
        return text
    }

    private func absolutePath(_ node: YAMLValueWithLocation, isFolder: Bool) -> PlaybookPathTemplate? {
        guard let text = path(node, "the path on the node") else { return nil }
        guard text.text.hasPrefix("/") || text.text.hasPrefix("${") else {
            return node.reportProblem("`\(text.text)` is not an absolute path", fix: "start it with `/`")
        }
        guard isFolder || !text.text.hasSuffix("/") else {
            return node.reportProblem(
                "`\(text.text)` names a directory, not a file",
                fix: "add the file name to the path"
            )
        }
        return text
    }

    private func digest(_ node: YAMLValueWithLocation) -> String? {
        guard let line = node.singleLine("the digest") else { return nil }
        guard line.utf8.count == 64, line.allSatisfy(\.isHexDigit) else {
            return node.reportProblem(
                "`\(line)` is not a SHA-256 digest",
                fix: "use 64 hex digits, as printed by sha256sum"
            )
        }
        return line.lowercased()
    }

    /// Parses an octal file mode, as chmod(1) accepts it.
    private func mode(_ node: YAMLValueWithLocation) -> UInt32? {
        guard let written = node.scalarText, (3...4).contains(written.utf8.count), let mode = UInt32(written, radix: 8)
        else {
            return node.reportProblem(
                "expected a file mode, found \(node.valueDescription)",
                fix: "use a mode such as `0644` or `755`"
            )
        }
        return mode
    }
}
