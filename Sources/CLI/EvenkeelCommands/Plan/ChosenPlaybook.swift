import ClusterModel
import Config
import Execution
import Foundation
import Planning
import Support

/// The playbook of `--playbook`, checked before the cluster is read.
struct ChosenPlaybook: Sendable {
    let playbook: Playbook
    /// As the plan carries it. Its secrets come with the run.
    let attached: AttachedPlaybook
    private var inputs: [String: String]

    /// - Parameter inputs: each as `NAME=VALUE`.
    init(file: String, inputs: [String]) throws {
        let source = try PlaybookFile(file)
        playbook = source.playbook
        let folder = FileManager.default.currentDirectoryPath
        let playbookFolder = URL(fileURLWithPath: file).deletingLastPathComponent().path
        let given = playbook.locating(try PlaybookInputParser.read(inputs), beside: playbookFolder)
        try playbook.refuseSecrets(in: given)
        var open = playbook
        open.inputs.removeAll(where: \.secret)
        self.inputs = try open.resolveInputs(given: given)
        attached = AttachedPlaybook(file: file, in: folder, text: source.text, inputs: given)
    }

    /// Asks a node whether there is anything to do.
    var needed: String? { playbook.needed }

    /// Gives the scripts that a plan runs on the machines the secrets that a run would give them. The plan does not keep them.
    ///
    /// - Parameter file: `secrets` of the settings. A required secret that it lacks is asked for on a terminal.
    mutating func readSecrets(from file: String?) throws {
        let used = playbook.inputs.filter { input in
            input.secret && playbook.planningScripts.contains { $0.contains(input.name) }
        }
        inputs.merge(try PlaybookWithInputs.values(of: used, keptIn: file, ask: PlaybookWithInputs.askOnTerminal)) {
            $1
        }
    }

    var work: PlaybookWithInputs { PlaybookWithInputs(playbook: playbook, inputs: inputs) }

    /// What its scripts see before there is a run.
    func variables(for node: Node, as role: PlaybookNodeRole, target: Version?) -> [String: String] {
        let environment = PlaybookEnvironment(
            node: node.name,
            role: role,
            fromVersion: node.kubeletVersion?.description ?? "",
            targetVersion: target?.description ?? "",
            runID: ""
        )
        return playbook.variables(environment, inputs: inputs)
    }

    /// Refuses versions by which the playbook cannot find what it installs, all of them at once.
    func checkVersions(of plan: Plan) throws {
        guard playbook.needsPatch, let target = plan.request.installedVersion else { return }
        let versions = [target] + Set(plan.waves.compactMap(\.version)).subtracting([target]).sorted()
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
            isUsage: true
        )
    }

    /// The only nodes that it may run on; nil for any.
    func nodes(in cluster: Cluster) throws -> [String]? {
        if let unknown = playbook.unknownNodes(in: cluster.nodes.map(\.name)).first {
            throw UserError("\(unknown)")
        }
        return playbook.nodes?.map(\.name)
    }
}

extension AttachedPlaybook {
    /// What relative paths of files to upload are seen from: the playbook's folder, as it was when the plan was made. On a
    /// machine without them, the folder of the same playbook seen from the working folder, or the working folder.
    var uploadFolder: String {
        let planned = plannedFile
        let candidates = [planned, URL(fileURLWithPath: file), URL(fileURLWithPath: planned.lastPathComponent)]
        let folders = candidates.map { $0.deletingLastPathComponent().path }
        let found = candidates.firstIndex { FileManager.default.fileExists(atPath: $0.path) }
        return folders[found ?? folders.firstIndex(where: FileManager.default.fileExists) ?? 0]
    }

    /// Where it was when the plan was made.
    private var plannedFile: URL {
        URL(fileURLWithPath: file, relativeTo: folder.map { URL(fileURLWithPath: $0, isDirectory: true) })
    }

    /// A run does what was checked, so an edited file changes nothing. Whoever has edited it must be told.
    ///
    /// - Parameter wayOut: what to do before the next plan; nil where nothing is.
    /// - Returns: nil where the file still has the plan's text, or is not on this machine.
    func changeWarning(abortCommand: String?) -> String? {
        let path = URL(fileURLWithPath: plannedFile.path).resolvingSymlinksInPath().path
        // The playbook may have come from a pipe, which nobody must read again.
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
