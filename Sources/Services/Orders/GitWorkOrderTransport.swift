import Config
import Foundation
import Subprocess
import Support
import SystemPackage

/// Fetches the agent's signed instructions from a Git repository, and pushes its reports there. Nothing is checked out,
/// so no Git hook runs.
struct GitWorkOrderTransport: WorkOrderTransport {
    let url: String
    let branch: String
    /// Nil if no reports are pushed.
    let reportsBranch: String?
    /// The folder of the agent's own bare repository.
    let folder: String

    private var remote: GitRemote { GitRemote(url) }

    /// The size limit for each file that Git writes, because a server could send unlimited data.
    var maxFileBytes = 2 << 30

    private static let maxOutputBytes = 300 << 20

    func orders() async throws -> [WorkOrderAwaitingSignatureCheck] {
        try await prepare()
        // A missing branch is not an error, because it is created only with the first instruction for the agent.
        if try await gitLine(["ls-remote", "--heads", remote.url, "refs/heads/\(branch)"]).isEmpty { return [] }
        // The refspec has no `+`, so Git refuses a branch whose history was rewritten.
        do {
            try await git(["fetch", "--quiet", "--no-tags", remote.url, "refs/heads/\(branch):refs/heads/\(branch)"])
        } catch let error as UserError where "\(error)".contains("non-fast-forward") {
            throw UserError(
                "git fetch \(url.urlWithoutSecrets): the history of branch \(branch) was rewritten, so its orders are "
                    + "no longer trusted; restore the previous history"
            )
        }
        let list = String(decoding: try await git(["ls-tree", "-l", "-z", "refs/heads/\(branch)"]), as: UTF8.self)
        var found: [WorkOrderAwaitingSignatureCheck] = []
        for entry in list.split(separator: "\0") {
            // Each entry is `MODE blob HASH SIZE<tab>NAME`. The mode check skips symbolic links.
            let parts = entry.split(separator: "\t", maxSplits: 1)
            let words = parts[0].split(separator: " ")
            guard parts.count == 2, words.count == 4, words[0] == "100644" || words[0] == "100755",
                Int(words[3]) ?? .max <= WorkOrderFile.maxBytes
            else { continue }
            let (name, blob) = (String(parts[1]), String(words[2]))
            if WorkOrderAwaitingSignatureCheck.isTextFile(name) {
                found.append(
                    WorkOrderAwaitingSignatureCheck(name: name, text: try await git(["cat-file", "blob", blob]))
                )
            } else if name.hasSuffix(".bundle"), let text = try await orderText(ofBundle: blob) {
                let bundle = WorkOrderBundleFetcher { try await extractBundle(blob) }
                found.append(WorkOrderAwaitingSignatureCheck(name: name, text: text, bundle: bundle))
            }
        }
        return found.sorted { $0.name < $1.name }
    }

    // MARK: Bundles

    private var bundleFolder: String { "\(folder)-bundles" }

    /// Reads the signed order from a bundle (a tar archive with an order and its files). The text is cached, so that
    /// the bundle is not extracted again at each poll.
    private func orderText(ofBundle blob: String) async throws -> Data? {
        let cachePath = "\(bundleFolder)/\(blob).order"
        if let text = FileManager.default.contents(atPath: cachePath) { return text }
        let copy = try await extractBundle(blob)
        defer { tryOrLog { try FileManager.default.removeItem(atPath: copy.path) } }
        guard let text = tryOrLog({ try copy.orderText() }) else { return nil }
        try text.write(to: URL(fileURLWithPath: cachePath), options: .atomic)
        return text
    }

    private func extractBundle(_ blob: String) async throws -> WorkOrderBundle {
        try FileManager.default.createDirectory(atPath: bundleFolder, withIntermediateDirectories: true)
        var bundle = WorkOrderBundle(path: "\(bundleFolder)/\(blob).bundle")
        bundle.isTemporaryCopy = true
        try await git(["cat-file", "blob", blob], into: bundle.path)
        return bundle
    }

    // MARK: Reports

    func deliver(_ data: Data, as path: String) async throws {
        guard let reportsBranch else { return }
        try await prepare()
        // Retry, because the agent of another cluster might push to the same branch between this agent's fetch and
        // push.
        for attempt in 1...3 {
            let head = "refs/heads/\(reportsBranch)"
            await tryOrLog { try await git(["fetch", "--quiet", "--no-tags", remote.url, "+\(head):\(head)"]) }
            let parent = await tryOrLog { try await gitLine(["rev-parse", "--verify", "--quiet", head]) }
            let index = ["GIT_INDEX_FILE": "\(folder)/evenkeel-index"]
            tryOrLog { try FileManager.default.removeItem(atPath: "\(folder)/evenkeel-index") }
            if let parent { try await git(["read-tree", parent], variables: index) }
            let blob = try await gitLine(["hash-object", "-w", "--stdin"], input: data)
            try await git(["update-index", "--add", "--cacheinfo", "100644,\(blob),\(path)"], variables: index)
            let tree = try await gitLine(["write-tree"], variables: index)
            let commit = try await gitLine(["commit-tree", tree, "-m", path] + (parent.map { ["-p", $0] } ?? []))
            do {
                try await git(["push", "--quiet", remote.url, "\(commit):\(head)"])
                return
            } catch  where attempt < 3 { DebugLog.retry("git-push", attempt: attempt, error: error) }
        }
    }

    private func prepare() async throws {
        try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
        // A killed Git process might have left lock files and partial packs. Remove them. No other process can be using
        // them, because the agent holds a lock for this folder.
        for path in try FileManager.default.subpathsOfDirectory(atPath: folder)
        where path.hasSuffix(".lock") || path.contains("/tmp_") {
            tryOrLog { try FileManager.default.removeItem(atPath: "\(folder)/\(path)") }
        }
        // `git init` is harmless in an existing repository, and repairs an incomplete one.
        try await git(["init", "--quiet", "--bare"])
    }

    private func gitLine(
        _ arguments: [String],
        input: Data = Data(),
        variables: [String: String] = [:]
    ) async throws -> String {
        let output = try await git(arguments, input: input, variables: variables)
        return String(decoding: output, as: UTF8.self).trimmingCharacters(in: .whitespacesAndNewlines)
    }

    @discardableResult
    private func git(
        _ arguments: [String],
        input: Data = Data(),
        variables: [String: String] = [:],
        into file: String? = nil
    ) async throws -> Data {
        // The agent runs unattended, so Git must not prompt for a password.
        var environment = Environment.inherit.updating([
            "GIT_DIR": folder, "GIT_TERMINAL_PROMPT": "0", "GIT_AUTHOR_NAME": "evenkeel",
            "GIT_AUTHOR_EMAIL": "agent@evenkeel",
            "GIT_COMMITTER_NAME": "evenkeel", "GIT_COMMITTER_EMAIL": "agent@evenkeel",
            "GIT_HTTP_LOW_SPEED_LIMIT": "100", "GIT_HTTP_LOW_SPEED_TIME": "60",
        ])
        if let file { environment = environment.updating(["OUTPUT": .init(file)]) }
        for (name, value) in variables.merging(remote.variables, uniquingKeysWith: { $1 }) {
            environment = environment.updating([.init(stringLiteral: name): value])
        }
        // Limit the file size and the time, because a server might send endlessly or stall. `ulimit -f` counts blocks
        // of 512 bytes.
        let limits =
            "ulimit -f \(maxFileBytes / 512) && exec timeout 1h git \"$@\"" + (file == nil ? "" : " >\"$OUTPUT\"")
        var platform = PlatformOptions()
        platform.teardownSequence = [.gracefulShutDown(allowedDurationToNextStep: .seconds(2))]
        let result = try await Subprocess.run(
            .path("/bin/sh"),
            arguments: Arguments(["-c", limits, "sh"] + remote.options + arguments),
            environment: environment,
            platformOptions: platform,
            input: try .file(of: input),
            output: .bytes(limit: Self.maxOutputBytes),
            error: .string(limit: 1 << 20)
        )
        guard result.terminationStatus.isSuccess else {
            let words =
                result.standardError.split(whereSeparator: \.isNewline).last.map(String.init) ?? "the command failed"
            let safeURL = url.urlWithoutSecrets
            throw UserError("git \(arguments[0]) \(safeURL): \(words.replacing(remote.url, with: safeURL))")
        }
        return Data(result.standardOutput)
    }
}
