/// Joins the playbooks that a file includes.
extension Playbook {
    /// Adds an included playbook, whose steps follow the present ones.
    ///
    /// A file without steps only sets keys, and so replaces them. A file with steps is one more part of the work, and
    /// must take nothing away from the earlier parts. The limits of every file apply.
    mutating func include(_ other: Playbook) {
        if rolesWithSteps.isEmpty || other.rolesWithSteps.isEmpty {
            replaceKeys(with: other)
        } else {
            joinKeys(of: other)
        }
        nodeLists += other.nodeLists
        requires.include(other.requires)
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
        inPlace = other.rolesWithSteps.isEmpty ? other.inPlace ?? inPlace : other.inPlace
        installAhead = other.rolesWithSteps.isEmpty ? other.installAhead ?? installAhead : other.installAhead
    }

    private mutating func joinKeys(of other: Playbook) {
        description = [description, other.description].filter { !$0.isEmpty }.joined(separator: "; ")
        rebootTimeout =
            [rebootTimeout, other.rebootTimeout].filter { $0 != Self.defaultRebootTimeout }.max() ?? rebootTimeout
        needed.join(other.needed, ownRoles: rolesWithSteps, otherRoles: other.rolesWithSteps)
        inPlace = inPlace.flatMap { own in other.inPlace.map { "\(own)\n\($0)" } }
        installAhead = nil
    }

    /// Returns the keys in which `other` contradicts this playbook, so that one of the two values would be lost.
    ///
    /// - Parameter ownInputs: the inputs that the including file declares, and so decides.
    func conflicts(with other: Playbook, ownInputs: [String]) -> [String] {
        // A file without steps is there to set the inputs of another.
        let areParts = !rolesWithSteps.isEmpty && !other.rolesWithSteps.isEmpty
        let redeclared = inputs.filter { input in
            guard let new = other.inputs.first(where: { $0.name == input.name }), !ownInputs.contains(input.name)
            else { return false }
            return input.secret && !new.secret || areParts && input.default != new.default
        }
        return requires.conflicts(with: other.requires).map { "requires.\($0)" }
            + redeclared.map { "inputs.\($0.name)" }
    }

    /// Adds inputs. A new input replaces an existing input with the same name.
    mutating func add(inputs new: [PlaybookInput]) {
        inputs = (inputs.filter { old in !new.contains { $0.name == old.name } } + new).sorted { $0.name < $1.name }
    }

    mutating func add(functions new: [PlaybookShellLibrary]) {
        for file in new where !functions.contains(where: { $0.text == file.text }) { functions.append(file) }
    }
}
