import Config
import Execution
import NodeAccess
import Rollout
import SSH
import Support
import Synchronization

/// Says how far the files are, a line for each node and tenth of its way.
final class UploadProgressPrinter: Sendable {
    private let printedTenths = Mutex([String: UInt64]())
    private let write: @Sendable (String) -> Void

    init(write: @escaping @Sendable (String) -> Void) { self.write = write }

    func update(_ node: String, _ file: String, _ progress: SSHTransferProgress) {
        guard progress.total > 0 else { return }
        let tenth = progress.done * 10 / progress.total
        let isNewTenth = printedTenths.withLock { printed in
            let key = "\(node)\n\(file)"
            defer { printed[key] = max(tenth, printed[key] ?? 0) }
            return printed[key].map { tenth > $0 } ?? true
        }
        guard isNewTenth else { return }
        let name = file.split(separator: "/").last.map(String.init) ?? file
        write("\(node): \(name): \(ByteCount.text(progress.done)) of \(ByteCount.text(progress.total))")
    }
}

extension PlannedNodeSSHAccess {
    /// Brings every node its files, so many nodes at a time; what came of each, by the nodes' names.
    ///
    /// - Parameter withPreparations: also those that are put in their places before any node leaves service. A run brings
    ///   them itself, and only where their step finds that they are needed.
    func stage(
        through shell: SSHNodeShell,
        parallel: Int,
        but done: Set<String> = [],
        withPreparations: Bool = false,
        progress: UploadProgressPrinter?
    ) async -> [NodeUploadResult] {
        let wanted = jobs.byNode.filter { !done.contains($0.key) }.sorted { $0.key < $1.key }.map(\.value)
        return await withTaskGroup(of: NodeUploadResult.self) { group in
            var waiting = wanted[...]
            func add() {
                guard let job = waiting.popFirst() else { return }
                let steps = (withPreparations ? job.preparations : []) + job.steps
                group.addTask { await Self.stage(steps, of: job, through: shell, progress: progress) }
            }
            for _ in 0..<parallel { add() }
            var lines: [NodeUploadResult] = []
            for await line in group {
                lines.append(line)
                add()
            }
            return lines.sorted { $0.node < $1.node }
        }
    }

    private static func stage(
        _ steps: [PlaybookStep],
        of job: NodePlaybookJob,
        through shell: SSHNodeShell,
        progress: UploadProgressPrinter?
    ) async -> NodeUploadResult {
        let node = job.target.node
        var line = NodeUploadResult(node: node)
        if steps.allSatisfy(\.uploads.isEmpty) { return line }
        do {
            let outcome = try await shell.stage(steps, on: job.target, variables: job.variables) { file, report in
                progress?.update(node, file, report)
            }
            line.files = outcome.files
            line.error = outcome.failure
        } catch { line.error = "\(error)" }
        return line
    }

    /// Brings every node its files before the first one leaves service.
    ///
    /// - Parameter done: nodes whose service is over, or has begun: they need none, or bring their own.
    /// - Returns: the files, each with its digest.
    func stageEverything(
        through shell: SSHNodeShell,
        but done: Set<String>,
        isQuiet: Bool
    ) async throws -> [String: String] {
        guard jobs.hasUploads else { return [:] }
        if !isQuiet { Console.printNote("evenkeel: uploading the playbook's files to the nodes") }
        let progress = isQuiet ? nil : UploadProgressPrinter { Console.printNote($0) }
        var digests: [String: String] = [:]
        for line in await stage(through: shell, parallel: 16, but: done, progress: progress) {
            if let error = line.error { throw UserError("\(line.node): \(error)") }
            for file in line.files { digests[file.file] = file.sha256 }
        }
        return digests
    }
}

extension RunEvent {
    /// The node whose service this shows to have begun.
    var maintainedNode: String? {
        switch self {
        case .stepFinished(let node, _, _), .rebooting(let node, _, _), .verified(let node), .retired(let node),
            .uncordoned(let node):
            node
        default: nil
        }
    }

    /// The node that this shows to be ready for its service, or to need none.
    var preparedNode: String? {
        switch self {
        case .prepared(let node, _): node
        case .skipped(let node, _, let code) where code?.leavesNothingToDo == true: node
        default: nil
        }
    }
}
