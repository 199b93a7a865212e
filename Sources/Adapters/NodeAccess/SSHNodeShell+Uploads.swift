import ClusterModel
import Config
import NodeAPI
import SSH
import Support

/// Uploads the files of a step to a node.
extension SSHNodeShell {
    /// Uploads all files of the playbook step to the node.
    ///
    /// - Returns: the reason why a file could not be uploaded. Nil on success.
    func upload(_ work: PlaybookStepExecution) async throws -> String? {
        do {
            for transfer in try await transfers(of: work) {
                try await put(transfer.file, at: transfer.target, mode: transfer.mode, work)
            }
            return nil
        } catch let problem as UploadError {
            return "upload: \(problem)"
        } catch let error as SSHError where error.isFileError {
            return "upload: \(error)"
        }
    }

    /// Every file that the step sends.
    func transfers(of work: PlaybookStepExecution) async throws -> [FileTransfer] {
        var all: [FileTransfer] = []
        for upload in work.uploads { all += try await transfers(of: upload, work) }
        return all
    }

    private func transfers(of upload: PlaybookUpload, _ work: PlaybookStepExecution) async throws -> [FileTransfer] {
        let path = path(upload.file.expanded(with: work.variables))
        let target = upload.target.expanded(with: work.variables)
        guard target.hasPrefix("/"), upload.isFolder || !target.hasSuffix("/") else {
            throw UploadError(
                "upload destination `\(target)` is not an absolute \(upload.isFolder ? "directory" : "file") path"
            )
        }
        if upload.isFolder { return try await transfers(ofFolder: path, to: target, mode: upload.mode) }
        let file = try await allowedFile(path)
        if let expected = upload.sha256, expected != file.sha256 {
            throw UploadError("\(path) has SHA-256 digest \(file.sha256), but the playbook expects \(expected)")
        }
        return [FileTransfer(file: file, target: target, mode: upload.mode)]
    }

    private func transfers(ofFolder folder: String, to target: String, mode: UInt32) async throws -> [FileTransfer] {
        let names: [String]
        do { names = try UploadDirectoryScanner.files(in: folder, warn: options.warn) } catch {
            throw UploadError("\(error)")
        }
        let prefix = target.hasSuffix("/") ? target : "\(target)/"
        var all: [FileTransfer] = []
        for name in names {
            all.append(
                FileTransfer(file: try await allowedFile("\(folder)/\(name)"), target: prefix + name, mode: mode)
            )
        }
        return all
    }

    private func allowedFile(_ path: String) async throws -> LocalFileToUpload {
        if let refusal = options.uploadRules?.refusal(of: path) { throw UploadError(refusal.description) }
        return try await files.file(path)
    }

    private func path(_ file: String) -> String {
        file.hasPrefix("/") ? file : "\(options.uploadFolder)/\(file)"
    }

    /// Installs a file at its target path on the node, and uploads it first if needed. With sudo, the upload goes
    /// through a staging folder.
    private func put(
        _ file: LocalFileToUpload,
        at target: String,
        mode: UInt32,
        _ work: PlaybookStepExecution
    ) async throws {
        let installContext = installation(of: file, at: target, mode: mode, work)
        switch try await status(of: Self.installStagedScript, installContext) {
        case .exited(0, _): return
        case .exited(Self.notStagedExitCode, _): break
        case let end: throw UploadError("\(target): \(end.failure(limit: work.step.timeout) ?? "")")
        }
        guard options.sudoMode(for: work.step, user: work.node.ssh.user) != .no else {
            _ = try await send(file, to: target, permissions: mode, work)
            return
        }
        _ = try await sendToStaging(file, work)
        let tail = ScriptOutputTail(secrets: options.allSecrets)
        let end = try await executeRepeatable(Self.installStagedScript, installContext, tail)
        let detail = tail.text.split(separator: "\n").last.map { " (\($0))" } ?? ""
        if let failure = end.failure(limit: work.step.timeout) { throw UploadError("\(target): \(failure)\(detail)") }
    }

    /// Runs a script that is safe to repeat, and returns how it ended.
    func status(of script: String, _ work: PlaybookStepExecution) async throws -> RemoteScriptResult {
        let end = try await executeRepeatable(script, work, ScriptOutputTail(secrets: []))
        if case .connectionLost(let error) = end { throw error }
        return end
    }

    private static let notStagedExitCode = 69

    /// Copies a staged file next to its target, and renames it atomically. The staged file is removed last, so the
    /// script is safe to repeat.
    private static let installStagedScript = """
        holds() { test -f "$1" && test "$(sha256sum <"$1")" = "$DIGEST  -"; }
        test -f "$STAGED" || STAGED=$SPARE
        if holds "$TARGET"; then
            chmod "$MODE" "$TARGET"
            rm -f "$STAGED"
            exit 0
        fi
        test -f "$STAGED" || exit \(notStagedExitCode)
        mkdir -p "$(dirname "$TARGET")"
        cp "$STAGED" "$TARGET.part"
        if ! holds "$TARGET.part"; then
            rm -f "$TARGET.part" "$STAGED"
            exit \(notStagedExitCode)
        fi
        chmod "$MODE" "$TARGET.part"
        mv -f "$TARGET.part" "$TARGET"
        rm -f "$STAGED"
        """

    /// Uploads a file. If the connection breaks, reconnects and resumes.
    func send(
        _ file: LocalFileToUpload,
        to target: String,
        permissions: UInt32,
        _ work: PlaybookStepExecution
    ) async throws -> SSHUploadResult {
        var transfer = options.transfer
        if let progress = work.progress { transfer.onProgress = { progress(file.path, $0) } }
        var attempt = 1
        while true {
            do {
                return try await connection(to: work.node)
                    .upload(file, to: target, permissions: permissions, options: transfer)
            } catch let error as SSHError where error.meansLostConnection && attempt < Self.maxUploadAttempts {
                DebugLog.retry("upload", attempt: attempt, error: error, ["node": work.node.node])
                await closeConnection(work.node)
                attempt += 1
            }
        }
    }

    private static let maxUploadAttempts = 5
}

/// A local file, and its target path and mode on the node.
struct FileTransfer {
    var file: LocalFileToUpload
    var target: String
    var mode: UInt32
}

/// A file of a step could not be uploaded.
struct UploadError: Error, CustomStringConvertible {
    let description: String

    init(_ description: String) { self.description = description }
}

extension PlaybookStepExecution {
    /// The files that the step uploads. Omits a file whose name is empty because a playbook input has no value.
    var uploads: [PlaybookUpload] { step.uploads.filter { !$0.file.expanded(with: variables).isEmpty } }
}

extension SSHError {
    /// True if the error is about a file or its transfer, and the SSH connection itself still works.
    var isFileError: Bool {
        switch self {
        case .fileUnreadable, .transferFailed, .transferStalled: true
        default: false
        }
    }
}
