import Config
import Execution
import SSH

/// A temporary folder on a node that shows preflight scripts the files which steps will upload. It has a link for each
/// file, at the file's future path.
struct PreflightUploadSymlinkFolder {
    var folder: String
    /// The staged files that were not on the node before, from the login folder.
    var uploadedPaths: [String]
}

extension SSHNodeShell {
    /// A script may have 96 KiB, and this many lines with long paths stay below that.
    private static let maxLinesPerScript = 100

    /// Stages the files of a job and links them.
    ///
    /// - Returns: nil where the job has no files, or no checks that could look at them.
    /// - Throws: ``UploadProblem`` for a file that is missing here or does not fit there.
    func makeUploadPreview(for job: NodePreflightJob) async throws -> PreflightUploadSymlinkFolder? {
        var links: [String: String] = [:]
        var sent: [String] = []
        do {
            for (variables, step) in job.variablesPerHop.flatMap({ round in job.steps.map { (round, $0) } }) {
                var work = NodeStepContext(step: step, node: job.target, variables: variables, rebootTimeout: .zero)
                work.takesLock = false
                for transfer in try await transfers(of: work) where !job.checks.isEmpty && links[transfer.target] == nil
                {
                    links[transfer.target] = work.stagingPath(transfer.file)
                    if try await stage(transfer, work).outcome != .present {
                        sent.append(work.stagingPath(transfer.file))
                    }
                }
            }
        } catch let error where error is UploadError || (error as? SSHError)?.isFileError == true {
            if !sent.isEmpty {
                try await remove(PreflightUploadSymlinkFolder(folder: "", uploadedPaths: sent), of: job)
            }
            throw UploadError("\(error)")
        }
        return links.isEmpty
            ? nil : PreflightUploadSymlinkFolder(folder: try await link(links, on: job.target), uploadedPaths: sent)
    }

    /// - Parameter links: the staged file for each target. A file that is at its target already was not staged.
    /// - Returns: the new folder.
    private func link(_ links: [String: String], on node: NodeSSHTarget) async throws -> String {
        let make = #"mkdir -p .evenkeel; mktemp -d "$PWD/.evenkeel/preflight.XXXXXX""#
        let printed = try await output(of: PlaybookStep(name: "make a folder", run: make, become: false), on: node)
        let folder = String(printed.split(whereSeparator: \.isNewline).last ?? "")
        let function = #"""
            view=\#(RemoteScriptRenderer.quoted(folder))
            add() {
                mkdir -p "$view${1%/*}"
                if [ -f "$2" ]; then ln -sf "$PWD/$2" "$view$1"; else ln -sf "$1" "$view$1"; fi
            }
            """#
        let lines = links.map { "add \(RemoteScriptRenderer.quoted($0.key)) \(RemoteScriptRenderer.quoted($0.value))" }
        try await run(lines.sorted(), after: function, named: "link the files", on: node)
        return folder
    }

    func remove(_ preview: PreflightUploadSymlinkFolder, of job: NodePreflightJob) async throws {
        let paths = [preview.folder].filter { !$0.isEmpty } + (job.keepsUploads ? [] : preview.uploadedPaths)
        // rmdir fails for a folder that still has staged files, which is right.
        let folders = "rmdir \(RemoteScriptRenderer.quoted(".evenkeel/\(job.target.node)")) .evenkeel 2>/dev/null || :"
        let lines = paths.map { "rm -rf \(RemoteScriptRenderer.quoted($0))" } + [folders]
        try await run(lines, after: "", named: "remove the files", on: job.target)
    }

    private func run(_ lines: [String], after start: String, named name: String, on node: NodeSSHTarget) async throws {
        for first in stride(from: 0, to: lines.count, by: Self.maxLinesPerScript) {
            let script = ([start] + lines[first...].prefix(Self.maxLinesPerScript)).joined(separator: "\n")
            _ = try await output(of: PlaybookStep(name: name, run: script, become: false), on: node)
        }
    }
}
