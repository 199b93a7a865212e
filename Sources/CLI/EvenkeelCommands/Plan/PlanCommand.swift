import ArgumentParser
import ClusterModel
import Operations

struct PlanCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "plan",
        abstract: "Plan a safe maintenance sequence, and show the affected workloads and obstacles.",
        discussion: """
            Planning makes no changes. Save the plan to run it:

              evenkeel plan maintenance --playbook kernel-reboot --ssh --save plan.json
              evenkeel run plan.json

            Other types of plan:

              evenkeel plan upgrade --to 1.36.2 --snapshot snapshot.json
              evenkeel plan replace worker-7 --with worker-21
            """,
        subcommands: [
            PlanUpgradeCommand.self, PlanMaintenance.self, PlanNodeReplacementCommand.self, PlanShowCommand.self,
        ]
    )
}

/// Command-line options for an upgrade: the target version, the intermediate versions, and `--trial`. With `--trial`,
/// only the control plane is upgraded, and a rollback stays possible.
struct UpgradeOptions: ParsableArguments {
    @Option(name: .customLong("to"), help: "The target version, for example 1.36.2.")
    var target: String

    @Option(
        name: .customLong("through"),
        help: ArgumentHelp(
            "An intermediate version on the upgrade path, for example 1.35.6. Specify one per minor version.",
            valueName: "version"
        )
    )
    var stops: [String] = []

    @Flag(
        help: """
            Let workers skip minor versions where the Kubernetes version skew policy allows it. This is not officially \
            supported by kubeadm, k3s and similar tools.
            """
    )
    var skipMinors = false

    @Flag(
        help: """
            Plan a trial: upgrade only the control plane, which then emulates the old version. Afterward, use \
            `evenkeel run --finish-upgrade` to upgrade the whole cluster, or `evenkeel run --rollback` to return to \
            the old version.
            """
    )
    var trial = false
}

struct PlanUpgradeCommand: PlanningSubcommand {
    static let configuration = CommandConfiguration(
        commandName: "upgrade",
        abstract: "Plan a Kubernetes upgrade of all nodes, control plane first.",
        discussion: """
            Planning makes no changes. Save the plan to run it:

              evenkeel plan upgrade --to 1.36.2 --max-out 10% \\
                --playbook kubeadm-upgrade --ssh --save plan.json
              evenkeel run plan.json

            Across several minor versions, from 1.33:

              evenkeel plan upgrade --to 1.36.2 --through 1.34.8 --through 1.35.6 \\
                --playbook kubeadm-upgrade --ssh --save plan.json

            Control-plane nodes are upgraded first, one at a time and through every minor version. Workers follow.
            """
    )

    @OptionGroup(title: "Upgrade") var upgrade: UpgradeOptions

    @OptionGroup(title: "Plan") var options: PlanOptions

    @OptionGroup(title: "Nodes") var selection: NodeSelectionOptions

    @OptionGroup(title: "Policy") var policy: PolicyOptions<PlanCommandPolicyFlags>

    @OptionGroup(title: "Output") var detail: PlanOutputOptions

    @OptionGroup(title: "Up-to-date nodes") var need: NodeSkippingOptions

    @OptionGroup(title: "Privilege escalation") var sudo: SudoOptions

    @OptionGroup(title: "Snapshot") var snapshot: SnapshotInputOptions

    @OptionGroup(title: "Cluster") var clusterOptions: ClusterOptions

    func run() async throws {
        try await CommandErrorHandler.reporting {
            guard let version = Version(upgrade.target) else {
                throw CommandError("--to '\(upgrade.target)' is not a valid version: use the form 1.36.2", code: .usage)
            }
            let stops = try IntermediateUpgradeVersions(upgrade.stops, before: version)
            if upgrade.trial { return try await planTrial(of: version) }
            try await plan(.upgrade(selection.nodes, to: version, through: stops, skipsMinors: upgrade.skipMinors))
        }
    }

    private func planTrial(of version: Version) async throws {
        if selection.selector != nil || !selection.nodes.named.isEmpty || !upgrade.stops.isEmpty {
            throw CommandError(
                "--trial always covers all control-plane nodes and exactly one minor version, so it cannot be "
                    + "combined with --selector, --node, --skip or --through",
                code: .usage
            )
        }
        try await plan(.trial(of: version))
    }
}

struct PlanMaintenance: PlanningSubcommand {
    static let configuration = CommandConfiguration(
        commandName: "maintenance",
        abstract: "Plan maintenance, such as a patch, reboot or repair, for all or selected nodes.",
        discussion: """
            Planning makes no changes. Without --node or --selector, the plan covers all nodes.

              evenkeel plan maintenance --playbook kernel-reboot --node worker-1
              evenkeel plan maintenance --playbook service-reboot --ssh \\
                --selector pool=gpu --pool pool=gpu=1 --save plan.json
              evenkeel plan maintenance --skip worker-3 \\
                --waive "bare-pod shop/debug until $(date -I -d tomorrow): unused"
              kubectl get nodes,pods,pdb,deploy,rs,sts,ds,rc,jobs,svc -A -o json |
                evenkeel plan maintenance --snapshot -
            """
    )

    @OptionGroup(title: "Plan") var options: PlanOptions

    @OptionGroup(title: "Nodes") var selection: NodeSelectionOptions

    @OptionGroup(title: "Policy") var policy: PolicyOptions<PlanCommandPolicyFlags>

    @OptionGroup(title: "Output") var detail: PlanOutputOptions

    @OptionGroup(title: "Up-to-date nodes") var need: NodeSkippingOptions

    @OptionGroup(title: "Privilege escalation") var sudo: SudoOptions

    @OptionGroup(title: "Snapshot") var snapshot: SnapshotInputOptions

    @OptionGroup(title: "Cluster") var clusterOptions: ClusterOptions

    func run() async throws {
        try await CommandErrorHandler.reporting {
            try await plan(.maintenance(selection.nodes))
        }
    }
}

/// Command-line options for replacing a node: the new node, and whether to delete the old Node object.
struct NodeReplacementOptions: ParsableArguments {
    @Option(
        name: .customLong("with"),
        help: ArgumentHelp(
            "The replacement node. Omit it if that node has not joined the cluster yet.",
            valueName: "node"
        )
    )
    var replacement: String?

    @Flag(help: "Delete the Node object after the drain. By default, the node is kept and stays cordoned.")
    var deleteNode = false
}

struct PlanNodeReplacementCommand: PlanningSubcommand {
    static let configuration = CommandConfiguration(
        commandName: "replace",
        abstract: "Plan the permanent removal of a node, even one that is NotReady.",
        discussion: """
            Planning makes no changes. The old node will not return, so the plan places no pods on it. Before the \
            first eviction, the run copies the old node's labels, taints and annotations to the replacement node. \
            Machine-specific metadata, such as the hostname, is not copied.

              evenkeel plan replace worker-7
              evenkeel plan replace worker-7 --with worker-21 --delete-node
            """
    )

    @Argument(help: "The node to replace.")
    var node: String

    @OptionGroup(title: "Replacement") var replacing: NodeReplacementOptions

    @OptionGroup(title: "Plan") var options: PlanOptions

    @OptionGroup(title: "Policy") var policy: PolicyOptions<PlanCommandPolicyFlags>

    @OptionGroup(title: "Output") var detail: PlanOutputOptions

    @OptionGroup(title: "Up-to-date nodes") var need: NodeSkippingOptions

    @OptionGroup(title: "Privilege escalation") var sudo: SudoOptions

    @OptionGroup(title: "Snapshot") var snapshot: SnapshotInputOptions

    @OptionGroup(title: "Cluster") var clusterOptions: ClusterOptions

    func run() async throws {
        try await CommandErrorHandler.reporting {
            let replacement = replacing.replacement
            if node == replacement {
                throw CommandError("\(node) cannot replace itself: specify a different node with --with", code: .usage)
            }
            try await plan(.replacement(of: node, with: replacement, deletesNode: replacing.deleteNode))
        }
    }
}
