import ClusterModel

/// A playbook in the form that is printed for the user, as text or as JSON.
package struct PlaybookSummary: Encodable, Sendable {
    struct Input: Encodable, Sendable {
        var name: String
        var description: String
        var `default`: String?
        var required: Bool
        var secret: Bool
    }

    struct Upload: Encodable, Equatable, Sendable {
        var file: String
        var to: String
        var sha256: String?
        var mode: String
        /// True if the upload copies a whole folder, so that its source (`file`) and destination (`to`) are folders.
        /// Otherwise nil.
        var isFolder: Bool?
    }

    struct Step: Encodable, Equatable, Sendable {
        var name: String
        var check: String?
        var upload: [Upload]
        var run: String?
        var reboot: Bool
        var verify: String?
        var undo: String?
        var timeout: String
        var retries: Int
        var become: Bool
        /// Nil for a step that runs on the node.
        var on: PlaybookStep.ExecutionHost?
    }

    struct ClusterLevelStep: Encodable, Sendable {
        var when: RolloutMilestone
        /// The step runs for these minor versions. `["each"]` means all of them.
        var minors: [String]?
        var step: Step
    }

    struct NodeRoleSteps: Encodable, Sendable {
        var role: String
        var preflight: [Step]
        /// Steps that run before any node is drained.
        var prepare: [Step]
        /// Steps that run while the node is out of service.
        var steps: [Step]
    }

    var name: String
    var description: String
    var requires: PlaybookRequirements
    /// The included shell functions.
    var functions: [PlaybookShellLibrary]
    var inputs: [Input]
    var nodes: [String]?
    /// The script that decides whether a node needs maintenance, or those of all parts of a joined playbook.
    var needed: String?
    var inPlace: String?
    var installAhead: String?
    var rebootTimeout: String
    var roles: [NodeRoleSteps]
    var once: [ClusterLevelStep]?

    /// Creates the printable summary of a playbook.
    ///
    /// - Parameter roles: the node roles, such as worker, whose steps the summary shows.
    package init(_ playbook: Playbook, roles wanted: [PlaybookNodeRole]) {
        name = playbook.name
        description = playbook.description
        requires = playbook.requires
        functions = playbook.functions
        nodes = playbook.nodes?.map(\.name)
        needed = playbook.needed.canSkipNodes ? playbook.needed.all.joined(separator: "\n# or\n") : nil
        (inPlace, installAhead) = (playbook.inPlace, playbook.installAhead)
        rebootTimeout = DurationSyntax.format(playbook.rebootTimeout)
        inputs = playbook.inputs.map {
            Input(
                name: $0.name,
                description: $0.description,
                default: $0.default,
                required: $0.required,
                secret: $0.secret
            )
        }
        once = playbook.onceSteps.isEmpty ? nil : playbook.onceSteps.map(ClusterLevelStep.init)
        roles = wanted.map { role in
            NodeRoleSteps(
                role: role.rawValue,
                preflight: playbook.preflight(for: role).map(Step.init),
                prepare: playbook.preparations(for: role).map(Step.init),
                steps: playbook.steps(for: role).map(Step.init)
            )
        }
    }
}

extension PlaybookSummary.Step {
    fileprivate init(_ step: PlaybookStep) {
        self.init(
            name: step.name,
            check: step.check,
            upload: step.uploads.map {
                PlaybookSummary.Upload(
                    file: $0.file.text,
                    to: $0.target.text,
                    sha256: $0.sha256,
                    mode: "0" + String($0.mode, radix: 8),
                    isFolder: $0.isFolder ? true : nil
                )
            },
            run: step.run,
            reboot: step.reboot,
            verify: step.verify,
            undo: step.undo,
            timeout: DurationSyntax.format(step.timeout),
            retries: step.retries,
            become: step.become,
            on: step.location == .node ? nil : step.location
        )
    }
}

extension PlaybookSummary.ClusterLevelStep {
    fileprivate init(_ once: ClusterLevelPlaybookStep) {
        let minors: [String]? =
            switch once.minors {
            case .each: ["each"]
            case .only(let minors): minors
            case nil: nil
            }
        self.init(when: once.point, minors: minors, step: PlaybookSummary.Step(once.step))
    }

    fileprivate var title: String {
        let point =
            switch when {
            case .beforeFirstNode: "before the first node"
            case .afterControlPlane: "after the control plane"
            case .afterLastNode: "after the last node"
            }
        let minors = minors.map { $0 == ["each"] ? " of each minor version" : " of \($0.joined(separator: ", "))" }
        return "once, \(point)\(minors ?? "")"
    }
}

// MARK: Text

extension PlaybookSummary {
    /// The playbook as text for the terminal.
    package func text(withScripts: Bool) -> String {
        var lines = ["\(name)\(description.isEmpty ? "" : ": \(description)")"]
        if let nodes { lines.append("only on \(nodes.joined(separator: ", "))") }
        if !requires.lines.isEmpty { lines += ["", "requires"] + requires.lines.map { "  \($0)" } }
        if !inputs.isEmpty {
            lines += ["", "inputs"] + inputs.map { "  \($0.text)" }
        }
        if let needed {
            lines += ["", "skips nodes that need no changes"]
            if withScripts { lines += needed.split(separator: "\n").map { "  \($0)" } }
        }
        if let inPlace {
            lines += ["", "updates a node without draining it if none of its pods depends on a changed file"]
            if withScripts { lines += inPlace.split(separator: "\n").map { "  \($0)" } }
        }
        if let installAhead {
            lines += ["", "installs a new kernel before the node is drained"]
            if withScripts { lines += installAhead.split(separator: "\n").map { "  \($0)" } }
        }
        lines += formatSection("read-only checks", \.preflight, withScripts)
        lines += formatSection("before any node is taken out of service", \.prepare, withScripts)
        let isPrepared = roles.contains { !$0.prepare.isEmpty || !$0.preflight.isEmpty }
        lines += formatSection(isPrepared ? "while the node is out of service" : nil, \.steps, withScripts)
        for (index, entry) in (once ?? []).enumerated() {
            lines += ["", entry.title] + entry.step.lines(number: index + 1, withScripts: withScripts)
        }
        for file in functions where withScripts {
            lines += ["", "functions from \(file.file):"] + file.text.split(separator: "\n").map { "  \($0)" }
        }
        return lines.joined(separator: "\n")
    }

    /// Formats one section of the playbook, such as its preparation steps. Node roles with the same steps are listed
    /// together.
    private func formatSection(
        _ title: String?,
        _ steps: KeyPath<NodeRoleSteps, [Step]>,
        _ withScripts: Bool
    ) -> [String] {
        if title != nil, roles.allSatisfy({ $0[keyPath: steps].isEmpty }) { return [] }
        var lines = title.map { ["", "\($0):"] } ?? []
        for group in groups(by: steps) {
            lines += ["", group.names.joined(separator: ", ")]
            if group.steps.isEmpty { lines.append("  nothing to do") }
            for (index, step) in group.steps.enumerated() {
                lines += step.lines(number: index + 1, withScripts: withScripts)
            }
        }
        return lines
    }

    private func groups(by steps: KeyPath<NodeRoleSteps, [Step]>) -> [(names: [String], steps: [Step])] {
        roles.reduce(into: []) { groups, role in
            if let index = groups.firstIndex(where: { $0.steps == role[keyPath: steps] }) {
                groups[index].names.append(role.role)
            } else {
                groups.append(([role.role], role[keyPath: steps]))
            }
        }
    }
}

extension PlaybookSummary.Input {
    fileprivate var text: String {
        let kind = [required ? "required" : nil, secret ? "secret" : nil].compactMap(\.self).joined(separator: ", ")
        let start = `default`.map { " = \($0)" } ?? ""
        return name + start + (kind.isEmpty ? "" : " (\(kind))") + (description.isEmpty ? "" : ": \(description)")
    }
}

extension PlaybookSummary.Step {
    fileprivate func lines(number: Int, withScripts: Bool) -> [String] {
        var lines = ["  \(number). \(name)  [\(traits.joined(separator: ", "))]"]
        func add(_ kind: String, _ script: String?) {
            guard withScripts, let script else { return }
            lines.append("       \(kind):")
            lines += script.split(separator: "\n").map { "         \($0)" }
        }
        add("check", check)
        lines += upload.map {
            "       upload \($0.isFolder == nil ? "" : "directory ")\($0.file) to \($0.to), mode \($0.mode)"
        }
        add("run", run)
        add("verify", verify)
        add("undo", undo)
        return lines
    }

    /// Short labels for the step: its parts (such as check, upload, reboot), then its timeout, retries and use of root.
    private var traits: [String] {
        let parts: [(String, Bool)] = [
            ("check", check != nil), ("upload", !upload.isEmpty), ("run", run != nil), ("reboot", reboot),
            ("verify", verify != nil), ("undo", undo != nil),
        ]
        let account = on == .operator ? "on the operator's host" : become ? nil : "not as root"
        let limits = ["timeout \(timeout)", retries > 0 ? "retries \(retries)" : nil, account]
        return [parts.filter(\.1).map(\.0).joined(separator: " \u{2192} ")] + limits.compactMap(\.self)
    }
}
