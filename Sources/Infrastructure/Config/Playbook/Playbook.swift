import ClusterModel

/// The steps to run on each node while it is out of service.
package struct Playbook: Codable, Hashable, Sendable {
    package var name: String
    package var description: String
    /// The parameters that the playbook declares, sorted by name.
    package var inputs: [PlaybookInput]
    package var needed: NeededScripts
    /// The script that prints the files which the steps replace. Nil if the steps always need a drained node.
    package var inPlace: String?
    /// The script that installs a new kernel on a node in service. The first step completes its work, and can undo it.
    package var installAhead: String?
    package var stages: [RoleSpecificPlaybookSteps]
    /// How long a node may take to come back from a reboot.
    package var rebootTimeout: Duration
    /// The lists under `nodes`, one for each file of the playbook that has this key.
    var nodeLists: [[NodeNameMentionedInPlaybook]]
    /// True if the playbook needs target versions with a patch number: `1.36.2`, not `1.36`. This also applies to the
    /// intermediate versions of an upgrade.
    package var needsPatch: Bool
    /// The path of the playbook's file, as the user wrote it.
    package var file: String
    package var requires = PlaybookRequirements()
    /// The included files of shell functions. Every script of the playbook loads them in this order.
    package var functions: [PlaybookShellLibrary] = []
    package var onceSteps: [ClusterLevelPlaybookStep] = []

    package static let defaultRebootTimeout: Duration = .seconds(600)

    package init(
        name: String,
        description: String = "",
        inputs: [PlaybookInput] = [],
        needed: String? = nil,
        stages: [RoleSpecificPlaybookSteps],
        rebootTimeout: Duration = defaultRebootTimeout,
        nodes: [NodeNameMentionedInPlaybook]? = nil,
        needsPatch: Bool = false,
        file: String = ""
    ) {
        self.name = name
        self.description = description
        self.inputs = inputs
        self.needed = NeededScripts(needed)
        self.stages = stages
        self.rebootTimeout = rebootTimeout
        nodeLists = nodes.map { [$0] } ?? []
        self.needsPatch = needsPatch
        self.file = file
    }

    /// The only nodes that the playbook may run on: those that all its lists name. Nil allows all nodes.
    package var nodes: [NodeNameMentionedInPlaybook]? {
        nodeLists.last?.filter { node in nodeLists.allSatisfy { $0.contains { $0.name == node.name } } }
    }

    /// The steps for a node of this role, in order. Empty if there are none.
    package func steps(for role: PlaybookNodeRole) -> [PlaybookStep] {
        stages.filter { $0.roles.contains(role) }.flatMap(\.steps)
    }

    var rolesWithSteps: Set<PlaybookNodeRole> { Set(stages.filter { !$0.steps.isEmpty }.flatMap(\.roles)) }

    /// The steps that prepare a node of this role, before any node is drained.
    package func preparations(for role: PlaybookNodeRole) -> [PlaybookStep] {
        stages.filter { $0.roles.contains(role) }.flatMap(\.prepare)
    }

    /// The read-only scripts that check a node of this role before any node is drained.
    package func preflight(for role: PlaybookNodeRole) -> [PlaybookStep] {
        stages.filter { $0.roles.contains(role) }.flatMap(\.preflight)
    }

    /// True if the first control-plane node has different steps than the other control-plane nodes.
    package var hasFirstControlPlaneSteps: Bool { steps(for: .firstControlPlane) != steps(for: .controlPlane) }

    /// True if a worker is a test for the control plane, and no step relies on the control plane going first.
    package var mayStartWithWorker: Bool {
        steps(for: .worker) == steps(for: .controlPlane) && !hasFirstControlPlaneSteps
            && !onceSteps.contains { $0.point == .afterControlPlane }
    }

    /// Returns a diagnostic for each node that the playbook lists under `nodes`, but that is not in the cluster.
    package func unknownNodes(in names: some Sequence<String>) -> [YAMLDiagnostic] {
        let known = Set(names)
        let named = nodeLists.flatMap { $0.enumerated() }
        let candidates = known.subtracting(named.map(\.element.name)).sorted()
        return named.filter { !known.contains($0.element.name) }.map { index, node in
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

/// The steps of a playbook for a set of node roles.
package struct RoleSpecificPlaybookSteps: Codable, Hashable, Sendable {
    package var roles: Set<PlaybookNodeRole>
    /// Read-only checks. They run in `plan --ssh`, and at the start of a run.
    package var preflight: [PlaybookStep]
    /// Steps that run before any node is drained.
    package var prepare: [PlaybookStep]
    /// Steps that run while the node is out of service.
    package var steps: [PlaybookStep]

    package init(
        roles: Set<PlaybookNodeRole> = Set(PlaybookNodeRole.ofNodes),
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

/// A node name in a playbook, with its line and column.
package struct NodeNameMentionedInPlaybook: Codable, Hashable, Sendable {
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
    /// The scripts that `evenkeel plan` may run on a node: `needed`, `inPlace`, the preflight checks and the included
    /// shell functions.
    package var planningScripts: [String] {
        let own = needed.all + [inPlace].compactMap(\.self) + stages.flatMap(\.preflight).compactMap(\.run)
        return own.isEmpty ? [] : own + functions.map(\.text)
    }

    /// All steps of the playbook, in the order of the file. A step that the playbook repeats for several node roles is
    /// listed only once.
    package var distinctSteps: [PlaybookStep] {
        (stageSteps + onceSteps.map(\.step)).withoutRepeats
    }

    private var stageSteps: [PlaybookStep] { stages.flatMap { $0.preflight + $0.prepare + $0.steps } }

    /// The roles in this playbook. Node roles are always included. Roles of machines without a Node object are included
    /// only if they have steps.
    package var roles: [PlaybookNodeRole] {
        PlaybookNodeRole.allCases.filter { PlaybookNodeRole.ofNodes.contains($0) || !steps(for: $0).isEmpty }
    }

    /// The checks and steps that run on the operator's computer.
    package var operatorSteps: [PlaybookStep] { distinctSteps.filter { $0.location == .operator } }

    /// Where the `needed` script runs, and where the programs in `requires` must be installed. Normally the node. If
    /// all checks and steps run locally, the local computer.
    package var mainLocation: PlaybookStep.ExecutionHost {
        operatorSteps.isEmpty || stageSteps.contains { $0.location == .node } ? .node : .operator
    }

    package var needsSSH: Bool { mainLocation == .node || onceSteps.contains { $0.step.location == .node } }

    /// How long the first node is watched by default. A script can leave a timer, or a service that fails after its
    /// first half minute. A playbook whose steps all end with a reboot is not watched.
    package var defaultFirstNodeWatch: Duration {
        mainLocation == .node && stages.contains { !$0.steps.allSatisfy(\.reboot) } ? .seconds(40) : .zero
    }
}
