import ClusterModel
import Config
import Foundation
package import Planning
import Support

/// The files that a plan's playbook brings to the nodes, as they are named before anybody has seen the cluster.
package struct PlanUploadFiles: Sendable {
    /// Sorted, each once; whole paths, or seen from ``folder``.
    package let paths: [String]
    /// The playbook's folder.
    package let folder: String

    /// - Parameter folder: what relative paths are seen from.
    /// - Throws: ``Ports/Objection`` for a file whose name only the site can know.
    package init(of plan: Plan, in folder: String) throws {
        self.folder = folder
        guard let attached = plan.playbook else {
            paths = []
            return
        }
        let playbook = try Playbook.load(file: attached.file, text: attached.text)
        var inputs = attached.inputs
        for input in playbook.inputs where inputs[input.name] == nil { inputs[input.name] = input.default }
        var found: Set<String> = []
        for upload in playbook.distinctSteps.flatMap(\.uploads) {
            let names = Set(upload.file.variableNames ?? [])
            guard names.isDisjoint(with: ["RUN_ID", PlaybookEnvironment.fromVersionName]) else {
                throw UserError("\(attached.file): only the site knows which file \(upload.file.text) is")
            }
            for node in names.contains("NODE") ? plan.nodes : [""] {
                for role in names.contains("ROLE") ? PlaybookNodeRole.allCases : [.worker] {
                    var environment = PlaybookEnvironment(
                        node: node,
                        role: role,
                        targetVersion: plan.request.installedVersion?.description ?? "",
                        runID: ""
                    )
                    environment.upgradeStep = plan.request.trialPhase?.kind.rawValue ?? ""
                    let path = upload.file.expanded(with: environment.variables(inputs: inputs))
                    found.formUnion(upload.isFolder ? try Self.files(inFolder: path, from: folder) : [path])
                }
            }
        }
        // An input without a value names no file.
        paths = found.subtracting([""]).sorted()
    }

    /// Where a file lies on this machine.
    package func localPath(of path: String) -> String { Self.localPath(of: path, from: folder) }

    private static func localPath(of path: String, from folder: String) -> String {
        path.hasPrefix("/") ? path : "\(folder)/\(path)"
    }

    /// A folder that is not on this machine stands for itself, like a file that only the site has.
    private static func files(inFolder path: String, from folder: String) throws -> [String] {
        let resolved = localPath(of: path, from: folder)
        guard !path.isEmpty, LocalFolder.exists(at: resolved) else { return [path] }
        return try LocalFolder.files(in: resolved).map { path.hasSuffix("/") ? path + $0 : "\(path)/\($0)" }
    }
}

extension AttachedPlaybook {
    /// The same playbook on a machine where its files were laid into a folder: those with whole paths under `root`.
    func moved(to folder: String) throws -> AttachedPlaybook {
        let playbook = try Playbook.load(file: file, text: text)
        let leading = Set(playbook.distinctSteps.flatMap(\.uploads).compactMap { $0.file.variableNames?.first })
        var moved = self
        for input in playbook.inputs where leading.contains(input.name) {
            guard let path = inputs[input.name] ?? input.default, path.hasPrefix("/") else { continue }
            moved.inputs[input.name] = Self.unpackedPath(of: path, in: folder)
        }
        moved.file = "\(folder)/\(URL(fileURLWithPath: file).lastPathComponent)"
        moved.folder = nil
        return moved
    }

    /// Where ``moved(to:)`` looks for a file.
    static func unpackedPath(of path: String, in folder: String) -> String {
        path.hasPrefix("/") ? "\(folder)/root\(path)" : "\(folder)/\(path)"
    }
}
