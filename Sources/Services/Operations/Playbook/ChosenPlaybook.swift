import ClusterModel
package import Config
package import Execution
import Foundation
import NodeAPI
package import PlanModel
import Support

/// The playbook that `--playbook` names. It is validated before the cluster is read.
package struct ChosenPlaybook: Sendable {
    package let playbook: Playbook
    /// The playbook as the plan stores it, without secrets. They are supplied when the plan is run.
    let embeddedPlaybook: PlaybookStoredInPlan
    private var inputs: [String: String]

    /// Loads and validates the playbook file.
    ///
    /// - Parameter inputs: the values of the playbook's inputs, each as `NAME=VALUE`.
    package init(file: String, inputs: [String]) throws {
        let source = try PlaybookFile(file)
        let playbook = source.playbook
        let folder = FileManager.default.currentDirectoryPath
        let playbookFolder = URL(fileURLWithPath: file).deletingLastPathComponent().path
        let providedInputs = playbook.resolvingPaths(
            in: try PlaybookInputParser.read(inputs),
            relativeTo: playbookFolder
        )
        try self.init(playbook, PlaybookStoredInPlan(file: file, in: folder, text: source.text, inputs: providedInputs))
    }

    /// Validates a playbook that has come in an order. No file is read.
    package init(_ stored: PlaybookStoredInPlan) throws {
        try self.init(try Playbook.load(file: stored.file, text: stored.text), stored)
    }

    private init(_ playbook: Playbook, _ stored: PlaybookStoredInPlan) throws {
        try playbook.refuseSecrets(in: stored.inputs)
        var open = playbook
        open.inputs.removeAll(where: \.secret)
        inputs = try open.resolveInputs(provided: stored.inputs)
        (self.playbook, embeddedPlaybook) = (playbook, stored)
    }

    package var hasNeededScript: Bool { !playbook.needed.all.isEmpty }

    /// Loads the secrets for the scripts that run during planning. Asks on the terminal for a required secret that
    /// `file` lacks.
    mutating func readSecrets(from file: String?, in context: OperationContext) throws {
        let used = playbook.inputs.filter { input in
            input.secret && playbook.planningScripts.contains { $0.contains(input.name) }
        }
        inputs.merge(try PlaybookWithInputs.values(of: used, keptIn: file, in: context)) { $1 }
    }

    package var work: PlaybookWithInputs { PlaybookWithInputs(playbook: playbook, inputs: inputs) }

    /// Returns the environment variables for scripts that run during planning.
    func variables(for node: Node, as role: PlaybookNodeRole, target: Version?) -> [String: String] {
        let environment = ScriptEnvironmentVariables(
            node: node.name,
            role: role,
            fromVersion: node.kubeletVersion?.description ?? "",
            targetVersion: target?.description ?? "",
            runID: ""
        )
        return playbook.variables(environment, inputs: inputs)
    }

    /// Throws if the playbook needs full versions such as `1.35.4`, but the plan has versions such as `1.35`. The error
    /// lists all such versions.
    func checkVersions(of plan: Plan) throws {
        guard playbook.needsPatch, let target = plan.request.installedVersion else { return }
        let versions = [target] + plan.versions.filter { $0 != target }
        let incomplete = versions.filter { $0.patch == nil }.map { "\($0)" }
        if incomplete.isEmpty { return }
        let options = versions.map { version -> String in
            var example = version
            example.patch = version.patch ?? 1
            return "\(version == target ? "--to" : "--through") \("\(example)".dropFirst())"
        }
        throw UserError(
            "playbook \(playbook.name) cannot install \(incomplete.joined(separator: ", ")) without a patch version: "
                + "specify one, as in \(options.joined(separator: " "))",
            isUsageError: true
        )
    }

    /// Refuses the input for etcd snapshots where neither the playbook nor the plan would use it.
    func checkSnapshotInput(for goal: PlanGoal) throws {
        let name = EtcdSnapshot.inputName
        guard inputs[name] != nil, !playbook.inputs.contains(where: { $0.name == name }) else { return }
        switch goal {
        case .upgrade, .trial: break
        case .maintenance, .replacement:
            throw UserError(
                "--input \(name) applies only to upgrades, which take an etcd snapshot: remove this option",
                isUsageError: true
            )
        }
    }

    /// Returns the nodes and machines on which the playbook may run. Nil means all.
    func allowedNodes(in cluster: Cluster, machines: [NonNodeControlPlaneMachine] = []) throws -> [String]? {
        if let unknown = playbook.unknownNodes(in: cluster.nodes.map(\.name) + machines.map(\.name)).first {
            throw UserError("\(unknown)")
        }
        return playbook.nodes?.map(\.name)
    }
}
