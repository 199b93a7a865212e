/// What to do on each node while it is out of service.
package struct Playbook: Codable, Hashable, Sendable {
    package var name: String
    package var description: String
    /// Sorted by name.
    package var inputs: [PlaybookInput]
    /// Says whether a node has anything to be done on it, by its exit code: 0 yes, 1 no; nil where every node has.
    package var needed: String?
    package var stages: [PlaybookStepsForRoles]
    /// How long a node may take to come back from a reboot.
    package var rebootTimeout: Duration
    /// The only nodes it may run on; nil for any.
    package var nodes: [PlaybookNodeName]?
    /// An upgrade needs the patch of every version on its way: `1.36.2`, not `1.36`.
    package var needsPatch: Bool
    /// The file it was read from, as it was named.
    package var file: String
    package var requires = PlaybookRequirements()
    /// The included files of shell functions, in the order in which each script gets them.
    package var functions: [PlaybookFunctions] = []

    package static let defaultRebootTimeout: Duration = .seconds(600)

    package init(
        name: String,
        description: String = "",
        inputs: [PlaybookInput] = [],
        needed: String? = nil,
        stages: [PlaybookStepsForRoles],
        rebootTimeout: Duration = defaultRebootTimeout,
        nodes: [PlaybookNodeName]? = nil,
        needsPatch: Bool = false,
        file: String = ""
    ) {
        self.name = name
        self.description = description
        self.inputs = inputs
        self.needed = needed
        self.stages = stages
        self.rebootTimeout = rebootTimeout
        self.nodes = nodes
        self.needsPatch = needsPatch
        self.file = file
    }

    /// The steps for a node of this role, in order; empty where the playbook has none for it.
    package func steps(for role: PlaybookNodeRole) -> [PlaybookStep] {
        stages.filter { $0.roles.contains(role) }.flatMap(\.steps)
    }

    /// What is done on a node of this role while it is still in service, before any node leaves it.
    package func preparations(for role: PlaybookNodeRole) -> [PlaybookStep] {
        stages.filter { $0.roles.contains(role) }.flatMap(\.prepare)
    }

    /// The scripts that check a machine of this role and change nothing.
    package func preflight(for role: PlaybookNodeRole) -> [PlaybookStep] {
        stages.filter { $0.roles.contains(role) }.flatMap(\.preflight)
    }

    /// Whether one control-plane node does something for the whole cluster, which the others follow.
    package var hasLeader: Bool { steps(for: .firstControlPlane) != steps(for: .controlPlane) }

    /// Whether the playbook may run on this node.
    package func allows(node name: String) -> Bool {
        nodes.map { $0.contains { $0.name == name } } ?? true
    }

    /// The entries of `nodes` that no node of the cluster bears, each as a complaint with its line.
    package func unknownNodes(in names: some Sequence<String>) -> [YAMLDiagnostic] {
        let known = Set(names)
        let named = nodes ?? []
        let candidates = known.subtracting(named.map(\.name)).sorted()
        return named.enumerated().filter { !known.contains($1.name) }.map { index, node in
            YAMLDiagnostic(
                file: file,
                line: node.line,
                column: node.column,
                path: "nodes[\(index)]",
                message: "the cluster has no node `\(node.name)`",
                fix: SpellingSuggestion.nearest(to: node.name, in: candidates).map { "did you mean `\($0)`?" }
            )
        }
    }
}

/// Steps for some of the roles.
package struct PlaybookStepsForRoles: Codable, Hashable, Sendable {
    package var roles: Set<PlaybookNodeRole>
    /// Scripts that only look. They run in `plan --ssh`, and at the start of a run.
    package var preflight: [PlaybookStep]
    /// Done before any node leaves service.
    package var prepare: [PlaybookStep]
    /// Done while the node is out of service.
    package var steps: [PlaybookStep]

    package init(
        roles: Set<PlaybookNodeRole> = Set(PlaybookNodeRole.allCases),
        preflight: [PlaybookStep] = [],
        prepare: [PlaybookStep] = [],
        steps: [PlaybookStep] = []
    ) {
        self.roles = roles
        self.preflight = preflight
        self.prepare = prepare
        self.steps = steps
    }
}

/// A node that a playbook names, and where.
package struct PlaybookNodeName: Codable, Hashable, Sendable {
    package var name: String
    package var line: Int
    package var column: Int

    package init(name: String, line: Int = 1, column: Int = 1) {
        self.name = name
        self.line = line
        self.column = column
    }
}

extension Playbook {
    /// The texts that a plan may run on a machine: `needed`, the preflight, and the functions that they call.
    package var planningScripts: [String] {
        let own = [needed].compactMap(\.self) + stages.flatMap(\.preflight).compactMap(\.run)
        return own.isEmpty ? [] : own + functions.map(\.text)
    }

    /// Each step once, in the order of the file.
    package var distinctSteps: [PlaybookStep] {
        stages.flatMap { $0.preflight + $0.prepare + $0.steps }.reduce(into: []) {
            if !$0.contains($1) { $0.append($1) }
        }
    }
}
