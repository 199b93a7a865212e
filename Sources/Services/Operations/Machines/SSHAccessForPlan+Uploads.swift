import ClusterModel
import Config
import Execution
import NodeAPI
import NodeAccess
import PlanModel
import Rollout
import SSH
import Support
import Synchronization

/// Prints the progress of uploads: one line for every 10 % of each file on each node.
final class UploadProgressPrinter: Sendable {
    private let printedTenths = Mutex([String: UInt64]())
    private let write: @Sendable (String) -> Void

    init(write: @escaping @Sendable (String) -> Void) { self.write = write }

    func update(_ node: String, _ file: String, _ progress: SSHUploadProgress) {
        guard progress.totalBytes > 0 else { return }
        let tenth = progress.confirmedBytes * 10 / progress.totalBytes
        let isNewTenth = printedTenths.withLock { printed in
            let key = "\(node)\n\(file)"
            defer { printed[key] = max(tenth, printed[key] ?? 0) }
            return printed[key].map { tenth > $0 } ?? true
        }
        guard isNewTenth else { return }
        let name = file.split(separator: "/").last.map(String.init) ?? file
        write("\(node): \(name): \(ByteCount.text(progress.confirmedBytes)) of \(ByteCount.text(progress.totalBytes))")
    }
}

extension SSHAccessForPlan {
    /// Uploads the files to `parallel` nodes at a time. Returns the results sorted by node name.
    ///
    /// - Parameter withPreparations: if true, also uploads the files of `prepare` steps, which run before the cordon.
    ///   During a run, these steps upload their files themselves.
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
        of job: NodePlaybookSteps,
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

    /// Uploads the playbook's files before the first cordon, and returns their digests.
    ///
    /// Skips nodes whose maintenance has started. If such a node lacks a file, its upload step sends the file later.
    func uploadAllFiles(
        through shell: SSHNodeShell,
        skipping done: Set<String>,
        isQuiet: Bool
    ) async throws -> [String: String] {
        guard jobs.hasUploads else { return [:] }
        if !isQuiet { context.note("uploading the playbook's files to the nodes") }
        let progress = isQuiet ? nil : UploadProgressPrinter { context.notify(.text($0)) }
        var digests: [String: String] = [:]
        for line in await stage(through: shell, parallel: 16, but: done, progress: progress) {
            if let error = line.error { throw UserError("\(line.node): \(error)") }
            for file in line.files { digests[file.file] = file.sha256 }
        }
        return digests
    }
}
