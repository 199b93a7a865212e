import ClusterModel

/// Parses the steps of a playbook.
final class PlaybookStepReader {
    private let uploads: PlaybookUploadSectionParser
    private let includes: PlaybookIncludeResolver
    /// The playbooks from which steps were included. The included steps need the inputs and shell functions of those
    /// playbooks.
    private(set) var includedPlaybooks: [Playbook] = []

    /// Creates a parser for the steps of one playbook.
    ///
    /// - Parameter inputs: the parameters that the playbook declares. The paths of uploads may use them as variables.
    init(inputs: [PlaybookInput], includes: PlaybookIncludeResolver) {
        self.includes = includes
        uploads = PlaybookUploadSectionParser(variables: ScriptEnvironmentVariables.names + inputs.map(\.name))
    }

    /// Parses a list of steps. Returns each with the YAML position of its name.
    func steps(_ node: YAMLValueWithLocation) -> [(step: PlaybookStep, name: YAMLValueWithLocation)]? {
        guard let items = node.items(of: "steps") else { return nil }
        guard !items.isEmpty else { return node.reportProblem("the list of steps is empty") }
        return items.flatMap { item -> [(step: PlaybookStep, name: YAMLValueWithLocation)] in
            guard let keys = item.fields() else { return [] }
            if keys.has("include") { return includedSteps(keys) ?? [] }
            return step(keys).map { [$0] } ?? []
        }
    }

    /// Parses the read-only preflight checks.
    func preflight(_ node: YAMLValueWithLocation) -> [PlaybookStep]? {
        guard let items = node.items(of: "checks") else { return nil }
        guard !items.isEmpty else { return node.reportProblem("the list of checks is empty") }
        return items.compactMap { item in
            guard let keys = item.fields() else { return nil }
            return keys.required("run") == nil ? nil : step(keys)?.step
        }
    }

    private func includedSteps(_ keys: YAMLMapping) -> [(step: PlaybookStep, name: YAMLValueWithLocation)]? {
        guard keys.entries.count == 1 else {
            return keys.node.reportProblem(
                "`include` cannot be combined with other keys",
                fix: "move `include` to its own list item"
            )
        }
        guard let node = keys["include"], let content = includes.content(node) else { return nil }
        guard case .playbook(let other) = content, other.needed.all.isEmpty, other.nodes == nil,
            other.requires == PlaybookRequirements(), other.onceSteps.isEmpty,
            other.stages.allSatisfy({ $0 == RoleSpecificPlaybookSteps(steps: $0.steps) })
        else {
            return node.reportProblem(
                "a file included as a step may contain only `steps`, `inputs` and function definitions",
                fix: "list the file under the playbook's top-level `include` instead"
            )
        }
        includedPlaybooks.append(other)
        return other.steps(for: .worker).map { ($0, node) }
    }

    /// Parses the `prepare` steps. They run while the node is in service, so they must not reboot.
    func preparations(_ node: YAMLValueWithLocation) -> [(step: PlaybookStep, name: YAMLValueWithLocation)]? {
        guard let steps = steps(node) else { return nil }
        for (step, name) in steps where step.reboot {
            name.reportProblem(
                "step `\(step.name)` cannot reboot under `prepare`, because the node is still in service",
                fix: "move the step to `steps`"
            )
        }
        return steps
    }

    private func step(_ keys: YAMLMapping) -> (step: PlaybookStep, name: YAMLValueWithLocation)? {
        let name = keys.required("name")
        let text = name?.singleLine("the name")
        let step = PlaybookStep(
            name: text ?? "",
            check: keys["check"].flatMap(script),
            uploads: keys["upload"].flatMap(uploads.uploads) ?? [],
            run: keys["run"].flatMap(script),
            verify: keys["verify"].flatMap(script),
            undo: keys["undo"].flatMap(script),
            reboot: keys["reboot"]?.boolean() ?? false,
            timeout: keys["timeout"]?.duration() ?? PlaybookStep.defaultTimeout,
            retries: keys["retries"]?.integer(in: 0...PlaybookStep.maxRetries) ?? 0,
            become: keys["become"]?.boolean() ?? true,
            location: keys["on"]?.choice(PlaybookStep.ExecutionHost.self) ?? .node
        )
        if step.location == .operator { refuseNodeKeys(keys, of: step) }
        if !step.reboot, !["check", "upload", "run", "verify"].contains(where: keys.has) {
            let fix = "add `check`, `upload`, `run`, `verify` or `reboot: true`"
            keys.node.reportProblem("the step has no action", fix: fix)
        }
        guard let name, text != nil else { return nil }
        return (step, name)
    }

    /// Reports the keys that have no meaning on the operator's computer.
    private func refuseNodeKeys(_ keys: YAMLMapping, of step: PlaybookStep) {
        let fix = "move this key to a separate step without `on: operator`"
        keys["upload"]?.reportProblem("a step that runs on the operator's host cannot upload files", fix: fix)
        if step.reboot {
            keys["reboot"]?.reportProblem("a step that runs on the operator's host cannot set `reboot`", fix: fix)
        }
        if keys["become"]?.boolean() == true {
            keys["become"]?.reportProblem(
                "a step on the operator's host always runs as the same user as Evenkeel",
                fix: "remove `become`"
            )
        }
    }

    /// Parses the steps under `once`.
    ///
    /// - Parameter included: the steps of included playbooks. A new step must not reuse one of their names.
    func onceSteps(
        _ node: YAMLValueWithLocation,
        after included: [ClusterLevelPlaybookStep]
    ) -> [ClusterLevelPlaybookStep]? {
        guard let items = node.items(of: "steps") else { return nil }
        guard !items.isEmpty else { return node.reportProblem("the list of steps is empty") }
        var names = Set(included.map(\.step.name))
        return items.compactMap { item in
            guard let keys = item.fields() else { return nil }
            let point = keys.required("when")?.choice(RolloutMilestone.self)
            let minors = keys["minors"].flatMap(ClusterLevelPlaybookStep.KubernetesMinorVersionFilter.read)
            guard let (step, name) = step(keys), let point else { return nil }
            guard names.insert(step.name).inserted else {
                return name.reportProblem(
                    "`once` already has a step named `\(step.name)`",
                    fix: "rename one of the two steps"
                )
            }
            return ClusterLevelPlaybookStep(step, at: point, minors: minors)
        }
    }

    func script(_ node: YAMLValueWithLocation) -> String? {
        guard let text = node.text() else { return nil }
        guard !text.allSatisfy(\.isWhitespace) else { return node.reportProblem("the script is empty") }
        guard text.utf8.count <= RemoteScriptRenderer.maxTextBytes else {
            let bytes = text.utf8.count
            return node.reportProblem(
                "the script is \(bytes) bytes, over the limit of \(RemoteScriptRenderer.maxTextBytes)",
                fix: "move most of the script to a file on the node"
            )
        }
        return text
    }
}
