extension Playbook {
    /// Returns the text of a file, by its path relative to the playbook's folder. Nil if the file does not exist.
    package typealias ReadFile = (_ path: String) throws -> String?

    /// Parses a playbook, and reports all its problems at once.
    ///
    /// - Parameters:
    ///   - file: The file name for error messages.
    ///   - text: The playbook, or a ``PlaybookTextWithIncludes``.
    package static func load(file: String, text: String) throws(YAMLValidationError) -> Playbook {
        try resolve(file: file, text: text) { _ in nil }.playbook
    }

    /// Reads a playbook with the files that it includes.
    package static func resolve(
        file: String,
        text: String,
        read: @escaping ReadFile
    ) throws(YAMLValidationError) -> (playbook: Playbook, text: PlaybookTextWithIncludes) {
        let includes = PlaybookIncludeResolver(file: file, text: text, read: read)
        let playbook = try PlaybookReader(file: file, includes: includes, isIncluded: false).read(
            includes.resolved.mainText
        )
        return (playbook, includes.resolved)
    }
}

/// Parses the YAML document of a playbook.
struct PlaybookReader {
    let file: String
    let includes: PlaybookIncludeResolver
    /// True for an included file, which needs no `name`.
    let isIncluded: Bool

    /// The steps for a set of node roles, with each step's YAML position for error messages.
    private typealias LocatedStepsForRoles = (stage: RoleSpecificPlaybookSteps, places: [YAMLValueWithLocation])

    func read(_ text: String) throws(YAMLValidationError) -> Playbook {
        let report = YAMLDiagnosticCollector(file: file, emptyValue: .refused)
        let root = YAMLValueWithLocation.root(of: text, schema: .playbook, report: report)
        if root == nil, report.isEmpty {
            report.add("the playbook is empty", fix: "add at least `name` and `steps`", line: 1, column: 1)
        }
        return try report.finish(root.flatMap(playbook))
    }

    private func playbook(_ root: YAMLValueWithLocation) -> Playbook? {
        guard let document = root.fields() else { return nil }
        let name = isIncluded ? "included" : document.required("name").flatMap(Self.identifier)
        var playbook = Playbook(name: name ?? "", stages: [], file: file)
        var stages: [LocatedStepsForRoles] = []
        var needsSteps = true
        let ownInputs = document["inputs"].flatMap(Self.inputs) ?? []
        for node in document["include"]?.oneOrMore ?? [] {
            switch includes.content(node) {
            case .functions(let functions): playbook.add(functions: functions)
            case .playbook(let other):
                for key in playbook.conflicts(with: other, ownInputs: ownInputs.map(\.name)) where !includes.isStored {
                    node.reportProblem(
                        "this file sets `\(key)` differently from an earlier included file",
                        fix: "make the values match, or plan the playbooks separately"
                    )
                }
                playbook.include(other)
                stages += other.stages.map { ($0, ($0.prepare + $0.steps).map { _ in node }) }
                needsSteps = false
            case nil: needsSteps = false
            }
        }
        Self.readSettings(document, into: &playbook)
        playbook.add(inputs: ownInputs)
        if playbook.nodes?.isEmpty == true, !includes.isStored {
            document["include"]?.reportProblem(
                "the `nodes` lists of the combined playbooks have no node in common",
                fix: "change or remove one of the lists"
            )
        }
        let reader = PlaybookStepReader(inputs: playbook.inputs, includes: includes)
        let ownNeeded = document["needed"].flatMap(reader.script)
        playbook.onceSteps += document["once"].flatMap { reader.onceSteps($0, after: playbook.onceSteps) } ?? []
        guard let ownStages = Self.stages(document, reader, needsSteps: needsSteps), name != nil else { return nil }
        for other in reader.includedPlaybooks {
            playbook.add(functions: other.functions)
            playbook.add(inputs: other.inputs.filter { input in !playbook.inputs.contains { $0.name == input.name } })
        }
        Self.reportRepeatedNames(stages + ownStages)
        let extendsIncludedSteps = !playbook.rolesWithSteps.isEmpty && ownStages.contains { !$0.stage.steps.isEmpty }
        let isJoined = playbook.needed.isJoined || extendsIncludedSteps
        if let ownNeeded { playbook.needed = NeededScripts(ownNeeded) }
        playbook.needed.isJoined = isJoined
        // An included file knows only what its own steps replace.
        playbook.inPlace = document["inPlace"].flatMap(reader.script) ?? (extendsIncludedSteps ? nil : playbook.inPlace)
        playbook.installAhead =
            document["installAhead"].flatMap(reader.script) ?? (extendsIncludedSteps ? nil : playbook.installAhead)
        playbook.stages += ownStages.map(\.stage)
        return playbook
    }

    /// Reads the playbook's top-level settings. A key that the playbook sets overrides the value from an included
    /// playbook, except for `nodes`.
    private static func readSettings(_ document: YAMLMapping, into playbook: inout Playbook) {
        playbook.rebootTimeout = document["rebootTimeout"]?.duration() ?? playbook.rebootTimeout
        playbook.description = document["description"]?.text() ?? playbook.description
        if let names = document["nodes"].flatMap(nodeNames) { playbook.nodeLists.append(names) }
        playbook.needsPatch = document["needsPatch"]?.boolean() ?? playbook.needsPatch
        if let node = document["requires"] { playbook.requires.read(node) }
    }

    /// Reads a name that is safe to use in file names, the journal and tables.
    private static func identifier(_ node: YAMLValueWithLocation) -> String? {
        guard let name = node.singleLine("the name") else { return nil }
        let isPlain = name.unicodeScalars.allSatisfy {
            $0.isASCII && ($0.properties.isAlphabetic || $0.isDigitOrNamePunctuation)
        }
        guard isPlain, name.first != "-", name.first != "." else {
            return node.reportProblem("`\(name)` is not a valid name", fix: "use letters, digits, `-`, `_` and `.`")
        }
        return name
    }

    private static func nodeNames(_ node: YAMLValueWithLocation) -> [NodeNameMentionedInPlaybook]? {
        guard let items = node.items(of: "node names") else { return nil }
        guard !items.isEmpty else {
            return node.reportProblem("the list of nodes is empty", fix: "remove the key to allow all nodes")
        }
        var names: [NodeNameMentionedInPlaybook] = []
        for item in items {
            guard let name = item.singleLine("the node name") else { continue }
            if names.contains(where: { $0.name == name }) { item.reportProblem("node `\(name)` is listed twice") }
            names.append(NodeNameMentionedInPlaybook(name: name, line: item.line, column: item.column))
        }
        return names
    }

    private static func stages(
        _ document: YAMLMapping,
        _ reader: PlaybookStepReader,
        needsSteps: Bool
    ) -> [LocatedStepsForRoles]? {
        var stages: [LocatedStepsForRoles] = []
        switch (document.has("stages"), document.has("steps")) {
        case (true, true):
            document.node.reportProblem("`stages` and `steps` cannot both be set", fix: "move the steps into a stage")
            return nil
        case (false, false):
            guard needsSteps else { break }
            document.node.reportProblem("`steps` is missing", fix: "add `steps`, or `stages` for per-role steps")
            return nil
        case (true, false):
            guard let items = document["stages"]?.items(of: "stages") else { return nil }
            if items.isEmpty { document["stages"]?.reportProblem("the list of stages is empty") }
            stages = items.compactMap { stage($0, reader) }
        case (false, true):
            guard let steps = document["steps"].flatMap(reader.steps) else { return nil }
            stages = [(RoleSpecificPlaybookSteps(steps: steps.map(\.step)), steps.map(\.name))]
        }
        let everyRole = Set(PlaybookNodeRole.allCases)
        if let prepare = document["prepare"].flatMap(reader.preparations) {
            stages.insert(
                (RoleSpecificPlaybookSteps(roles: everyRole, prepare: prepare.map(\.step)), prepare.map(\.name)),
                at: 0
            )
        }
        if let preflight = document["preflight"].flatMap(reader.preflight) {
            stages.insert((RoleSpecificPlaybookSteps(roles: everyRole, preflight: preflight), []), at: 0)
        }
        return stages
    }

    private static func stage(_ node: YAMLValueWithLocation, _ reader: PlaybookStepReader) -> LocatedStepsForRoles? {
        guard let stage = node.fields() else { return nil }
        let roles = stage.required("roles").flatMap(roles)
        let preflight = stage["preflight"].flatMap(reader.preflight) ?? []
        let prepare = stage["prepare"].flatMap(reader.preparations) ?? []
        // The key `steps` is optional if `preflight` or `prepare` is present.
        let steps =
            stage.has("prepare") || stage.has("preflight")
            ? stage["steps"].map(reader.steps) ?? [] : stage.required("steps").flatMap(reader.steps)
        guard let roles, let steps else { return nil }
        return (
            RoleSpecificPlaybookSteps(
                roles: roles,
                preflight: preflight,
                prepare: prepare.map(\.step),
                steps: steps.map(\.step)
            ),
            (prepare + steps).map(\.name)
        )
    }

    private static func roles(_ node: YAMLValueWithLocation) -> Set<PlaybookNodeRole>? {
        guard let items = node.items(of: "roles") else { return nil }
        if items.isEmpty { node.reportProblem("the list of roles is empty") }
        var roles: Set<PlaybookNodeRole> = []
        for item in items {
            guard let role = item.choice(PlaybookNodeRole.self) else { continue }
            if !roles.insert(role).inserted { item.reportProblem("role \(role.rawValue) is listed twice") }
        }
        return roles
    }

    /// Reports steps that have the same name. Names must be unique, because the journal and Evenkeel's output identify
    /// a node's steps by name.
    private static func reportRepeatedNames(_ stages: [LocatedStepsForRoles]) {
        var seen: [PlaybookNodeRole: Set<String>] = [:]
        for (stage, nodes) in stages {
            let roles = stage.roles.sorted { $0.rawValue < $1.rawValue }
            for (step, node) in zip(stage.prepare + stage.steps, nodes) {
                let repeated = roles.filter {
                    !seen[$0, default: []].insert(step.name).inserted
                }
                guard let role = repeated.first else { continue }
                node.reportProblem(
                    "a step for \(role.rawValue) nodes is already named `\(step.name)`",
                    fix: "rename one of the two steps"
                )
            }
        }
    }

    private static func inputs(_ node: YAMLValueWithLocation) -> [PlaybookInput]? {
        guard let declared = node.mapping(of: "input names as keys") else { return nil }
        return declared.entries.compactMap { entry in
            let name = entry.name
            guard ScriptEnvironmentVariables.isIdentifier(name) else {
                let fix = "use letters, digits and `_`, with no leading digit"
                return entry.key.reportProblem("`\(name)` is not a valid environment variable name", fix: fix)
            }
            guard !ScriptEnvironmentVariables.names.contains(name) else {
                return entry.key.reportProblem("`\(name)` is reserved by Evenkeel", fix: "choose another name")
            }
            guard !ScriptEnvironmentVariables.isReserved(name) else {
                return entry.key.reportProblem("`\(name)` is reserved by the shell", fix: "choose another name")
            }
            return entry.value.isNull ? PlaybookInput(name: name) : input(name, entry.value)
        }
    }

    private static func input(_ name: String, _ node: YAMLValueWithLocation) -> PlaybookInput? {
        guard let keys = node.fields() else { return nil }
        let input = PlaybookInput(
            name: name,
            description: keys["description"]?.singleLine("the description") ?? "",
            default: keys["default"]?.text(),
            required: keys["required"]?.boolean() ?? false,
            secret: keys["secret"]?.boolean() ?? false
        )
        if input.required, keys.has("default") {
            keys["default"]?.reportProblem(
                "a required input cannot have a default",
                fix: "remove `required` or `default`"
            )
        }
        if input.secret, keys.has("default") {
            keys["default"]?.reportProblem("a secret must not be stored in this file", fix: "remove `default`")
        }
        return input
    }
}

extension Unicode.Scalar {
    fileprivate var isDigitOrNamePunctuation: Bool { ("0"..."9").contains(self) || "-_.".unicodeScalars.contains(self) }
}
