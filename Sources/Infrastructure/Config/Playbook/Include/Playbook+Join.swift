/// Joins the playbooks that a file includes.
extension Playbook {
    /// Adds an included playbook, whose steps follow the present ones.
    ///
    /// A file without steps only sets keys, and so replaces them. A file with steps is one more part of the work, and
    /// must take nothing away from the earlier parts.
    mutating func include(_ other: Playbook) {
        if rolesWithSteps.isEmpty || other.rolesWithSteps.isEmpty {
            replaceKeys(with: other)
        } else {
            joinKeys(of: other)
        }
        nodes = other.nodes ?? nodes
        needsPatch = needsPatch || other.needsPatch
        add(inputs: other.inputs)
        add(functions: other.functions)
        onceSteps += other.onceSteps.filter { !onceSteps.contains($0) }
        stages += other.stages
    }

    private mutating func replaceKeys(with other: Playbook) {
        if !other.description.isEmpty { description = other.description }
        if other.rebootTimeout != Self.defaultRebootTimeout { rebootTimeout = other.rebootTimeout }
        let isJoined = needed.isJoined || other.needed.isJoined
        if !other.needed.all.isEmpty { needed = other.needed }
        needed.isJoined = isJoined
        requires.include(other.requires)
    }

    private mutating func joinKeys(of other: Playbook) {
        description = [description, other.description].filter { !$0.isEmpty }.joined(separator: "; ")
        rebootTimeout =
            [rebootTimeout, other.rebootTimeout].filter { $0 != Self.defaultRebootTimeout }.max() ?? rebootTimeout
        needed.join(other.needed, ownRoles: rolesWithSteps, otherRoles: other.rolesWithSteps)
        // Maintenance can be a part of an upgrade.
        let isUpgrade = requires.purposes.contains(.upgrade)
        requires.include(other.requires)
        if isUpgrade, !requires.purposes.contains(.upgrade) { requires.purposes.insert(.upgrade, at: 0) }
    }

    /// Adds inputs. A new input replaces an existing input with the same name.
    mutating func add(inputs new: [PlaybookInput]) {
        inputs = (inputs.filter { old in !new.contains { $0.name == old.name } } + new).sorted { $0.name < $1.name }
    }

    mutating func add(functions new: [PlaybookShellLibrary]) {
        for file in new where !functions.contains(where: { $0.text == file.text }) { functions.append(file) }
    }
}
