import ClusterModel
import Config
import NodeAPI
import SSH

/// A temporary folder on a node, in which preflight scripts can inspect the files to be installed. For example,
/// `/etc/app.conf` is linked as `FOLDER/etc/app.conf`.
struct PreflightUploadStagingDirectory {
    var folder: String
    /// The files that were newly uploaded to the node for the checks.
    var uploadedPaths: [String]
}

extension SSHNodeShell {
    /// Keeps a generated script below the size limit of 96 KiB, even with long paths.
    private static let maxLinesPerScript = 100

    /// Uploads the files of the playbook steps to a staging folder on the node. Then creates a folder with symbolic
    /// links to these files, for the preflight scripts.
    ///
    /// - Returns: nil if the job has no files or no preflight scripts.
    /// - Throws: ``UploadError`` for a file that is missing locally or does not fit on the node.
    func makeUploadPreview(for job: NodePreflightChecks) async throws -> PreflightUploadStagingDirectory? {
        var links: [String: [String]] = [:]
        var sent: [String] = []
        do {
            for (variables, step) in job.variablesPerVersion.flatMap({ round in job.steps.map { (round, $0) } }) {
                var work = PlaybookStepExecution(
                    step: step,
                    node: job.target,
                    variables: variables,
                    rebootTimeout: .zero
                )
                work.takesLock = false
                for transfer in try await transfers(of: work) where !job.checks.isEmpty && links[transfer.target] == nil
                {
                    let paths = [stagingPath(transfer.file, work), spareStagingPath(transfer.file, work)]
                    links[transfer.target] = paths
                    if try await stage(transfer, work).outcome != .present { sent += paths }
                }
            }
        } catch let error where error is UploadError || (error as? SSHError)?.isFileError == true {
            if !sent.isEmpty {
                try await remove(PreflightUploadStagingDirectory(folder: "", uploadedPaths: sent), of: job)
            }
            throw UploadError("\(error)")
        }
        return links.isEmpty
            ? nil
            : PreflightUploadStagingDirectory(
                folder: try await makeLinkFolder(links, on: job.target),
                uploadedPaths: sent
            )
    }

    /// Creates a temporary folder of symbolic links on the node, and returns its path.
    ///
    /// - Parameter links: maps each file's target path to the two places where the file may be now.
    private func makeLinkFolder(_ links: [String: [String]], on node: NodeSSHTarget) async throws -> String {
        let make = #"""
            \#(Self.ownFolderFunction)
            staging=\#(ShellQuoting.singleQuoted(options.stagingFolder))
            case $staging in
            /*) ;;
            *)
                if mkdir -p "$staging" && mktemp -d "$PWD/$staging/preflight.XXXXXX"; then exit 0; fi 2>/dev/null
                staging=\#(ShellQuoting.singleQuoted(Self.spareStagingFolder(on: node)))
                ;;
            esac
            own_folder "$staging" || { echo "$staging is no folder of the login user"; exit 1; }
            mktemp -d "$staging/preflight.XXXXXX"
            """#
        let printed = try await output(of: PlaybookStep(name: "make a folder", run: make, become: false), on: node)
        let folder = String(printed.split(whereSeparator: \.isNewline).last ?? "")
        let function = #"""
            view=\#(ShellQuoting.singleQuoted(folder))
            add() {
                mkdir -p "$view${1%/*}"
                if [ ! -f "$2" ] && [ -O "${3%/*}" ] && [ ! -L "${3%/*}" ]; then set -- "$1" "$3"; fi
                if [ -f "$2" ]; then ln -sf "$(readlink -f "$2")" "$view$1"; else ln -sf "$1" "$view$1"; fi
            }
            """#
        let lines = links.map { "add " + ([$0.key] + $0.value).map(ShellQuoting.singleQuoted).joined(separator: " ") }
        try await run(lines.sorted(), after: function, named: "link the files", on: node)
        return folder
    }

    func remove(_ preview: PreflightUploadStagingDirectory, of job: NodePreflightChecks) async throws {
        let paths = [preview.folder].filter { !$0.isEmpty } + (job.keepsUploads ? [] : preview.uploadedPaths)
        // Remove the staging folders only if they are empty. `rmdir` fails for a folder that still has uploaded files,
        // and that failure is ignored.
        let empty = ["\(options.stagingFolder)/\(job.target.node)", options.stagingFolder].map(
            ShellQuoting.singleQuoted
        )
        let folders = "rmdir \(empty.joined(separator: " ")) 2>/dev/null || :"
        let lines = paths.map { "rm -rf \(ShellQuoting.singleQuoted($0))" } + [folders]
        try await run(lines, after: "", named: "remove the files", on: job.target)
    }

    private func run(_ lines: [String], after start: String, named name: String, on node: NodeSSHTarget) async throws {
        for first in stride(from: 0, to: lines.count, by: Self.maxLinesPerScript) {
            let script = ([start] + lines[first...].prefix(Self.maxLinesPerScript)).joined(separator: "\n")
            _ = try await output(of: PlaybookStep(name: name, run: script, become: false), on: node)
        }
    }
}
