import ClusterModel
package import Config
package import NodeAPI
package import SSH
import Support

/// A file of a playbook that was uploaded to a node before the maintenance.
package struct PreUploadedFile: Hashable, Sendable, Codable {
    package enum UploadResult: String, Hashable, Sendable, Codable {
        case sent
        /// An earlier upload of the file was interrupted, and this upload has sent the rest.
        case resumed
        /// The file was already on the node.
        case present
    }

    package var step: String
    /// The local path of the file.
    package var file: String
    /// The path on the node where the step will put the file.
    package var target: String
    package var bytes: UInt64
    /// The file's SHA-256 digest, in lower-case hexadecimal digits.
    package var sha256: String
    package var outcome: UploadResult
}

extension SSHNodeShell {
    /// Uploads the playbook's files to the staging folder of a node, so that none is missing during the maintenance. Skips
    /// files that are already there, and resumes interrupted uploads.
    ///
    /// - Returns: the uploaded files, and the reason if an upload has failed.
    /// - Throws: ``SSHError`` if the node cannot be reached, or `CancellationError`.
    package func stage(
        _ steps: [PlaybookStep],
        on node: NodeSSHTarget,
        variables: [String: String],
        progress: (@Sendable (String, SSHUploadProgress) -> Void)? = nil
    ) async throws -> (files: [PreUploadedFile], failure: String?) {
        var staged: [PreUploadedFile] = []
        for step in steps {
            var work = PlaybookStepExecution(step: step, node: node, variables: variables, rebootTimeout: .zero)
            work.progress = progress
            do {
                for transfer in try await transfers(of: work) { staged.append(try await stage(transfer, work)) }
            } catch let problem as UploadError {
                return (staged, "\(step.name): upload: \(redacted("\(problem)"))")
            } catch let error as SSHError where error.isFileError {
                return (staged, "\(step.name): upload: \(redacted("\(error)"))")
            }
        }
        return (staged, nil)
    }

    func stage(_ transfer: FileTransfer, _ work: PlaybookStepExecution) async throws -> PreUploadedFile {
        let (file, target) = (transfer.file, transfer.target)
        var outcome = PreUploadedFile.UploadResult.present
        let rooted = installation(of: file, at: target, mode: transfer.mode, work)
        if try await status(of: Self.checkTargetScript, rooted).failure(limit: work.step.timeout) != nil {
            switch try await sendToStaging(file, work) {
            case .alreadyUploaded: outcome = .present
            case .uploaded(let resumedAt): outcome = resumedAt > 0 ? .resumed : .sent
            }
        }
        return PreUploadedFile(
            step: work.step.name,
            file: redacted(file.path),
            target: redacted(target),
            bytes: file.size,
            sha256: file.sha256,
            outcome: outcome
        )
    }

    /// Each node has a subfolder, because nodes might share a home folder.
    func stagingPath(_ file: LocalFileToUpload, _ work: PlaybookStepExecution) -> String {
        "\(options.stagingFolder)/\(work.node.node)/\(file.sha256)"
    }

    /// Where a file waits if the user's home has no room for it.
    func spareStagingPath(_ file: LocalFileToUpload, _ work: PlaybookStepExecution) -> String {
        "\(Self.spareStagingFolder(on: work.node))/\(work.node.node)-\(file.sha256)"
    }

    static func spareStagingFolder(on node: NodeSSHTarget) -> String { "/var/tmp/evenkeel-uploads-\(node.ssh.user)" }

    /// Root runs uploaded programs, so no other user may have made their folder.
    static let ownFolderFunction = #"own_folder() { mkdir -p -m 700 "$1" && [ -O "$1" ] && [ ! -L "$1" ]; }"#

    func sendToStaging(_ file: LocalFileToUpload, _ work: PlaybookStepExecution) async throws -> SSHUploadResult {
        var paths =
            [stagingPath(file, work)] + (options.stagingFolder.hasPrefix("/") ? [] : [spareStagingPath(file, work)])
        while true {
            do { return try await send(file, to: paths.removeFirst(), permissions: 0o600, work) } catch let error
                as SSHError
            {
                guard case .transferFailed = error else { throw error }
                guard !paths.isEmpty, try await makeSpareFolder(for: file, work) else {
                    throw UploadError("\(error); to use another directory, set ssh.stagingFolder")
                }
                DebugLog.dropped(error)
            }
        }
    }

    /// Also frees the home of the part that did not fit.
    private func makeSpareFolder(for file: LocalFileToUpload, _ work: PlaybookStepExecution) async throws -> Bool {
        let script = """
            \(Self.ownFolderFunction)
            rm -f \(ShellQuoting.singleQuoted("\(options.stagingFolder)/\(work.node.node)/.\(file.sha256)")).*.part || :
            own_folder \(ShellQuoting.singleQuoted(Self.spareStagingFolder(on: work.node)))
            """
        return try await query(script, purpose: "make a folder", on: work.node).exitCode == 0
    }

    /// Returns the work with the environment variables that the scripts need to check and install this file.
    func installation(
        of file: LocalFileToUpload,
        at target: String,
        mode: UInt32,
        _ work: PlaybookStepExecution
    ) -> PlaybookStepExecution {
        var copy = work
        copy.variables = [
            "TARGET": target, "STAGED": stagingPath(file, work), "DIGEST": file.sha256, "MODE": String(mode, radix: 8),
            "SPARE": spareStagingPath(file, work),
        ]
        return copy
    }

    private static let checkTargetScript = """
        test -f "$TARGET"
        test "$(sha256sum <"$TARGET")" = "$DIGEST  -"
        """
}
