import ClusterModel
import Config
import Execution
import Foundation
package import PlanModel
import Support

/// The files that a plan's playbook uploads to the nodes, determined without access to the cluster.
package struct PlaybookFilesToUpload: Sendable {
    /// The paths of the files to upload, sorted and without duplicates. Each path is absolute, or relative to
    /// ``folder``.
    package let paths: [String]
    /// The playbook's folder.
    package let folder: String

    /// Collects the paths of the files that the plan's playbook uploads.
    ///
    /// - Parameter folder: the base folder for relative paths.
    /// - Throws: `UserError` if a file name depends on a value that is known only during the run, such as `RUN_ID`.
    package init(of plan: Plan, in folder: String, warn: (String) -> Void = { _ in }) throws {
        try self.init(
            of: plan.playbook,
            nodes: plan.nodes + plan.request.machines.map(\.name),
            versions: [plan.request.installedVersion?.description ?? ""],
            upgradeStep: plan.request.trialPhase?.kind.rawValue ?? "",
            in: folder,
            warn: warn
        )
    }

    /// - Parameter nodes: nil if only the site knows them.
    init(
        of attached: PlaybookStoredInPlan?,
        nodes: [String]?,
        versions: [String],
        upgradeStep: String = "",
        in folder: String,
        warn: (String) -> Void
    ) throws {
        self.folder = folder
        guard let attached else {
            paths = []
            return
        }
        let playbook = try Playbook.load(file: attached.file, text: attached.text)
        var inputs = attached.inputs
        for input in playbook.inputs where inputs[input.name] == nil { inputs[input.name] = input.default }
        var found: Set<String> = []
        for upload in playbook.distinctSteps.flatMap(\.uploads) {
            let names = Set(upload.file.variableNames ?? [])
            guard
                names.isDisjoint(
                    with: ["RUN_ID", ScriptEnvironmentVariables.fromVersionName] + (nodes == nil ? ["NODE"] : [])
                )
            else {
                throw UserError(
                    """
                    \(attached.file): cannot resolve the upload path `\(upload.file.text)`, because it contains a \
                    variable whose value is known only at the site
                    """
                )
            }
            for node in names.contains("NODE") ? nodes ?? [] : [""] {
                let roles = names.contains("ROLE") ? playbook.roles : [.worker]
                for (role, version) in roles.flatMap({ role in versions.map { (role, $0) } }) {
                    var environment = ScriptEnvironmentVariables(
                        node: node,
                        role: role,
                        targetVersion: version,
                        runID: ""
                    )
                    environment.upgradeStep = upgradeStep
                    let path = upload.file.expanded(with: environment.variables(inputs: inputs))
                    found.formUnion(upload.isFolder ? try Self.files(inFolder: path, from: folder, warn) : [path])
                }
            }
        }
        // An upload path can come from a playbook input. If that input has no value, the path is empty. Drop the empty
        // path.
        paths = found.subtracting([""]).sorted()
    }

    /// Returns the path of an upload file on the local computer.
    package func localPath(of path: String) -> String { Self.localPath(of: path, from: folder) }

    private static func localPath(of path: String, from folder: String) -> String {
        path.hasPrefix("/") ? path : "\(folder)/\(path)"
    }

    /// Lists the files of the folder `path`. If that folder exists only at the site, the result is `path` itself.
    private static func files(inFolder path: String, from folder: String, _ warn: (String) -> Void) throws -> [String] {
        let resolved = localPath(of: path, from: folder)
        guard !path.isEmpty, UploadDirectoryScanner.exists(at: resolved) else { return [path] }
        return try UploadDirectoryScanner.files(in: resolved, warn: warn).map {
            path.hasSuffix("/") ? path + $0 : "\(path)/\($0)"
        }
    }
}

extension PlaybookStoredInPlan {
    /// Returns a copy whose upload paths point into `folder`. For example, `/opt/a` becomes `folder/root/opt/a`.
    package func moved(to folder: String) throws -> PlaybookStoredInPlan {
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

    /// Returns the path of an upload file after it was unpacked in `folder`. ``moved(to:)`` writes the same path into
    /// the playbook.
    package static func unpackedPath(of path: String, in folder: String) -> String {
        path.hasPrefix("/") ? "\(folder)/root\(path)" : "\(folder)/\(path)"
    }
}

extension WorkOrder {
    /// The files that the playbooks upload, and that the order does not carry. They come from the agent's computer.
    package func siteFiles() throws -> [String] {
        if let standing { return try standing.requiredSiteFiles() }
        let uploads =
            try staged?.uploads()
            ?? parsedPlan().map { try PlaybookFilesToUpload(of: $0, in: $0.playbook?.uploadFolder ?? ".") }
        let carried = (files ?? []).map { $0.path.split(separator: "/") }
        return (uploads?.paths ?? []).filter { path in
            !carried.contains { $0.starts(with: path.split(separator: "/")) }
        }
    }

    /// The files that the order carries, each with its path on the computer that has made the order.
    package func localFiles() throws -> [(file: WorkOrderAttachment, place: String)] {
        let folder = try runPlaybook()?.uploadFolder ?? "."
        return allFiles.map { ($0, $0.path.hasPrefix("/") ? $0.path : "\(folder)/\($0.path)") }
    }

    /// The playbook of an order with the action `run`.
    package func runPlaybook() throws -> PlaybookStoredInPlan? { try staged?.playbook ?? parsedPlan()?.playbook }

    private func parsedPlan() throws -> Plan? {
        try plan.map { try ParsedPlanWithRawJSON(text: $0, named: "the order's plan").plan }
    }
}
