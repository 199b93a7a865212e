import Config
import Foundation
import Subprocess
import Support
import SystemPackage

/// A Git repository. Files are read out of its objects: nothing is ever checked out, and no hook runs.
struct GitOrderTransport: OrderTransport {
    let url: String
    let branch: String
    /// The branch for reports; nil for none.
    let reports: String?
    /// A bare repository of our own.
    let folder: String

    private var remote: GitRemote { GitRemote(url) }

    /// No file that Git writes here may be longer, in bytes: a repository can be endless.
    var maxFileBytes = 2 << 30

    private static let maxOutputBytes = 300 << 20

    func orders() async throws -> [UnverifiedAgentOrder] {
        try await prepare()
        // Before the first order there is no such branch.
        if try await gitLine(["ls-remote", "--heads", remote.url, "refs/heads/\(branch)"]).isEmpty { return [] }
        // Without a plus sign Git refuses a branch whose history was rewritten.
        do {
            try await git(["fetch", "--quiet", "--no-tags", remote.url, "refs/heads/\(branch):refs/heads/\(branch)"])
        } catch let error as UserError where "\(error)".contains("non-fast-forward") {
            throw UserError(
                "git fetch \(url.urlWithoutSecrets): the history of the branch \(branch) was rewritten, and no order in it is "
                    + "trusted: push the old history again"
            )
        }
        let list = String(decoding: try await git(["ls-tree", "-l", "-z", "refs/heads/\(branch)"]), as: UTF8.self)
        var found: [UnverifiedAgentOrder] = []
        for entry in list.split(separator: "\0") {
            // `MODE blob HASH SIZE<tab>NAME`; a link has another mode.
            let parts = entry.split(separator: "\t", maxSplits: 1)
            let words = parts[0].split(separator: " ")
            guard parts.count == 2, words.count == 4, words[0] == "100644" || words[0] == "100755",
                Int(words[3]) ?? .max <= AgentOrderFile.maxBytes
            else { continue }
            let (name, blob) = (String(parts[1]), String(words[2]))
            if name.hasSuffix(".order") {
                found.append(UnverifiedAgentOrder(name: name, text: try await git(["cat-file", "blob", blob])))
            } else if name.hasSuffix(".bundle"), let text = try await orderText(ofBundle: blob) {
                let bundle = IncomingAgentOrderBundle { try await extractBundle(blob) }
                found.append(UnverifiedAgentOrder(name: name, text: text, bundle: bundle))
            }
        }
        return found.sorted { $0.name < $1.name }
    }

    // MARK: Bundles

    private var bundleFolder: String { "\(folder)-bundles" }

    /// The order in a bundle, kept so that the bundle is not taken out again at each look.
    private func orderText(ofBundle blob: String) async throws -> Data? {
        let cachePath = "\(bundleFolder)/\(blob).order"
        if let text = FileManager.default.contents(atPath: cachePath) { return text }
        let copy = try await extractBundle(blob)
        defer { tryOrLog { try FileManager.default.removeItem(atPath: copy.path) } }
        guard let text = tryOrLog({ try copy.orderText() }) else { return nil }
        try text.write(to: URL(fileURLWithPath: cachePath), options: .atomic)
        return text
    }

    private func extractBundle(_ blob: String) async throws -> AgentOrderBundle {
        try FileManager.default.createDirectory(atPath: bundleFolder, withIntermediateDirectories: true)
        var bundle = AgentOrderBundle(path: "\(bundleFolder)/\(blob).bundle")
        bundle.isTemporaryCopy = true
        try await git(["cat-file", "blob", blob], into: bundle.path)
        return bundle
    }

    // MARK: Reports

    func deliver(_ data: Data, as path: String) async throws {
        guard let reports else { return }
        try await prepare()
        // Another site may have written in between.
        for attempt in 1...3 {
            let head = "refs/heads/\(reports)"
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
        // A Git that was killed leaves locks and half a pack behind. Nobody else works here: the agent has a lock of its own.
        for path in try FileManager.default.subpathsOfDirectory(atPath: folder)
        where path.hasSuffix(".lock") || path.contains("/tmp_") {
            tryOrLog { try FileManager.default.removeItem(atPath: "\(folder)/\(path)") }
        }
        // Does no harm to one that is there, and mends one that was never finished.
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
        // Nobody is there to be asked for a password.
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
        // A server may send without an end, or nothing any more. The shell counts in blocks of 512 bytes.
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
            let words = result.standardError.split(whereSeparator: \.isNewline).last.map(String.init) ?? "it failed"
            let safeURL = url.urlWithoutSecrets
            throw UserError("git \(arguments[0]) \(safeURL): \(words.replacing(remote.url, with: safeURL))")
        }
        return Data(result.standardOutput)
    }
}
