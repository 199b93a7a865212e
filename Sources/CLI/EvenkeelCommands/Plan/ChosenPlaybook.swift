import ClusterModel
import Config
import Execution
import Foundation
import Planning
import Support

/// The playbook that `--playbook` names. It is validated before the cluster is read.
struct ChosenPlaybook: Sendable {
    let playbook: Playbook
    /// The playbook as the plan stores it, without secrets. They are supplied when the plan is run.
    let embeddedPlaybook: PlaybookStoredInPlan
    private var inputs: [String: String]

    /// Loads and validates the playbook file.
    ///
    /// - Parameter inputs: the values of the playbook's inputs, each as `NAME=VALUE`.
    init(file: String, inputs: [String]) throws {
        let source = try PlaybookFile(file)
        playbook = source.playbook
        let folder = FileManager.default.currentDirectoryPath
        let playbookFolder = URL(fileURLWithPath: file).deletingLastPathComponent().path
        let providedInputs = playbook.resolvingPaths(
            in: try PlaybookInputParser.read(inputs),
            relativeTo: playbookFolder
        )
        try playbook.refuseSecrets(in: providedInputs)
        var open = playbook
        open.inputs.removeAll(where: \.secret)
        self.inputs = try open.resolveInputs(provided: providedInputs)
        embeddedPlaybook = PlaybookStoredInPlan(file: file, in: folder, text: source.text, inputs: providedInputs)
    }

    /// The script that checks whether a node needs maintenance.
    var neededScript: String? { playbook.needed }

    /// Loads the secrets for the scripts that run during planning. Asks on the terminal for a required secret that
    /// `file` lacks.
    mutating func readSecrets(from file: String?) throws {
        let used = playbook.inputs.filter { input in
            input.secret && playbook.planningScripts.contains { $0.contains(input.name) }
        }
        inputs.merge(try PlaybookWithInputs.values(of: used, keptIn: file, ask: PlaybookWithInputs.askOnTerminal)) {
            $1
        }
    }

    var work: PlaybookWithInputs { PlaybookWithInputs(playbook: playbook, inputs: inputs) }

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
            "the playbook \(playbook.name) cannot install \(incomplete.joined(separator: ", ")): it needs the patch too: "
                + "write, for example, \(options.joined(separator: " "))",
            isUsageError: true
        )
    }

    /// Returns the nodes and machines on which the playbook may run. Nil means all.
    func allowedNodes(in cluster: Cluster, machines: [NonNodeControlPlaneMachine] = []) throws -> [String]? {
        if let unknown = playbook.unknownNodes(in: cluster.nodes.map(\.name) + machines.map(\.name)).first {
            throw UserError("\(unknown)")
        }
        return playbook.nodes?.map(\.name)
    }
}

extension PlaybookStoredInPlan {
    /// The folder of the playbook file. Relative upload paths start here.
    ///
    /// The plan might come from another computer, so the file is also searched in the working folder.
    var uploadFolder: String {
        let planned = plannedFile
        let candidates = [planned, URL(fileURLWithPath: file), URL(fileURLWithPath: planned.lastPathComponent)]
        let folders = candidates.map { $0.deletingLastPathComponent().path }
        let found = candidates.firstIndex { FileManager.default.fileExists(atPath: $0.path) }
        return folders[found ?? folders.firstIndex(where: FileManager.default.fileExists) ?? 0]
    }

    /// The playbook's folder at the time of planning, if it is gone and the playbook is not found elsewhere.
    ///
    /// `wasHere` is true if the plan's working folder exists, so that the plan was probably made on this computer.
    var missingFolder: (path: String, wasHere: Bool)? {
        let (files, path) = (FileManager.default, plannedFile.deletingLastPathComponent().path)
        if files.fileExists(atPath: path)
            || files.fileExists(atPath: "\(uploadFolder)/\(plannedFile.lastPathComponent)")
        {
            return nil
        }
        return (path, folder.map(files.fileExists) == true)
    }

    /// The location of the playbook file at the time of planning.
    private var plannedFile: URL {
        URL(fileURLWithPath: file, relativeTo: folder.map { URL(fileURLWithPath: $0, isDirectory: true) })
    }

    /// Returns a warning if the playbook file was edited after planning, because the run uses the plan's copy.
    ///
    /// - Parameter abortCommand: the command to suggest, if the run must be aborted before planning again.
    func changeWarning(abortCommand: String?) -> String? {
        let path = URL(fileURLWithPath: plannedFile.path).resolvingSymlinksInPath().path
        // Only read regular files. The playbook might have come from a pipe, which must not be read again.
        guard
            let type = tryOrLog({ try FileManager.default.attributesOfItem(atPath: path)[.type] as? FileAttributeType }
            ),
            type == .typeRegular, let data = FileManager.default.contents(atPath: path),
            tryOrLog({ try PlaybookFile(file: path, text: TextFileDecoder.decode(data, of: path)) })?.text != text
        else { return nil }
        let fix = abortCommand.map { "end this run with `\($0)`, then plan again" } ?? "plan again"
        return "\(file) has changed since the plan was made: this run uses the playbook in its plan; "
            + "to use the new one, \(fix)"
    }
}
