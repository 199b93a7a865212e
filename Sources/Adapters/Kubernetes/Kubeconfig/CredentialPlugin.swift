import BackendAPI
import Foundation
import Subprocess
import Support
import SystemPackage

/// A kubeconfig's `exec` plugin: a program that returns a token or a client certificate
/// (`client.authentication.k8s.io`).
package struct CredentialPlugin: Sendable, Hashable {
    package var command: String
    package var arguments: [String]
    /// The environment variables that the plugin gets in addition to Evenkeel's own environment.
    package var environment: [String: String]
    package var apiVersion: String
    /// The kubeconfig's `installHint`, shown if the program is missing.
    package var installHint: String?
    /// The cluster information for the plugin, as JSON. Nil unless `provideClusterInfo` is set.
    package var clusterInfo: String?
    /// Used in messages.
    package var kubeconfigPath: String
    /// The name in messages. Nil for the command.
    var displayName: String?
    /// A token to use until the server rejects it. The plugin does not run before that.
    var firstToken: String?
    package var timeout: Duration = .seconds(60)

    /// Runs the plugin without a terminal, because no user might be present. A plugin that asks for a login is killed.
    ///
    /// - Throws: `RequestFailure`, with a one-line message.
    func run() async throws -> PluginCredential {
        let path = try executable()
        let answer = try await withThrowingTaskGroup(of: ProcessResult?.self) { group in
            group.addTask { try await self.runProcess(of: path) }
            group.addTask {
                try await ContinuousClock().sleep(for: timeout)
                return nil
            }
            defer { group.cancelAll() }
            return try await group.next() ?? nil
        }
        guard let answer else {
            let what = "did not respond within \(timeout.components.seconds) s"
            throw failure(what, "if the plugin is waiting for a login, \(Self.loginAdvice)")
        }
        if answer.asksForLogin { throw failure("requires a login", Self.loginAdvice) }
        if let end = answer.failure { throw failure(end, "run the plugin manually to check its output") }
        return try credential(in: Array(answer.output.utf8))
    }

    private static let loginAdvice = "log in first, for example with `kubectl get nodes`, then retry"

    private struct ProcessResult {
        var status: TerminationStatus
        var output: String
        var lastErrorLine: String
        var asksForLogin: Bool

        /// Describes how the process failed. Nil if it succeeded.
        var failure: String? {
            if status.isSuccess { return nil }
            let detail = lastErrorLine.isEmpty ? "" : ": \(lastErrorLine)"
            return switch status {
            case .exited(let code): "exited with code \(code)\(detail)"
            case .signaled(let signal): "was killed by signal \(signal)\(detail)"
            }
        }
    }

    private func runProcess(of path: String) async throws -> ProcessResult {
        var options = PlatformOptions()
        // Start the plugin in a new POSIX session (`setsid`). The plugin then has no terminal, and can be killed
        // together with its child processes.
        options.createSession = true
        options.teardownSequence = [
            .send(signal: .terminate, toProcessGroup: true, allowedDurationToNextStep: .seconds(1))
        ]
        do {
            let result = try await Subprocess.run(
                .path(FilePath(path)),
                arguments: Arguments(arguments),
                environment: fullEnvironment,
                platformOptions: options,
                input: .none,
                output: .string(limit: 1 << 20),
                error: .sequence
            ) { execution in
                var lastErrorLine = ""
                for try await line in execution.standardError.strings() {
                    if Self.asksForLogin(line) {
                        try execution.send(signal: .kill, toProcessGroup: true)
                        return (line, true)
                    }
                    if !line.allSatisfy(\.isWhitespace) { lastErrorLine = Self.oneLine(line) }
                }
                return (lastErrorLine, false)
            }
            let (lastErrorLine, asksForLogin) = result.closureResult
            return ProcessResult(
                status: result.terminationStatus,
                output: result.standardOutput,
                lastErrorLine: lastErrorLine,
                asksForLogin: asksForLogin
            )
        } catch let error as SubprocessError {
            throw failure("cannot be run (\(Self.oneLine("\(error)")))", "check the kubeconfig's exec entry")
        }
    }
}

// MARK: The plugin's input

extension CredentialPlugin {
    private var fullEnvironment: Environment {
        let cluster = clusterInfo.map { ",\"cluster\":\($0)" } ?? ""
        let info =
            "{\"apiVersion\":\(quoted(apiVersion)),\"kind\":\"ExecCredential\",\"spec\":{\"interactive\":false\(cluster)}}"
        let own = environment.merging(["KUBERNETES_EXEC_INFO": info]) { $1 }
        return own.reduce(Environment.inherit) { $0.updating([.init(stringLiteral: $1.key): $1.value]) }
    }

    /// Returns the path of the plugin's program. A command without a slash is searched in `PATH`. Any other command is
    /// a file path.
    private func executable() throws -> String {
        let folders = (ProcessInfo.processInfo.environment["PATH"] ?? "/usr/bin:/bin").split(separator: ":")
        let candidates = command.contains("/") ? [command] : folders.map { "\($0)/\(command)" }
        if let path = candidates.first(where: FileManager.default.isExecutableFile) { return path }
        let advice = installHint.map(Self.oneLine).flatMap { $0.isEmpty ? nil : $0 }
        let isFile = command.contains("/")
        let fix = isFile ? "install it at that path, or fix the path" : "install it, or add its directory to PATH"
        throw RequestFailure(
            error: .refused("\(kubeconfigPath): the credential plugin \(command) is not installed; \(advice ?? fix)")
        )
    }
}

// MARK: The plugin's output

extension CredentialPlugin {
    /// True if this line of the plugin's output asks the user to log in, in a browser or with a device code.
    private static func asksForLogin(_ line: String) -> Bool {
        let text = line.lowercased()
        if ["devicelogin", "device code", "enter the code"].contains(where: text.contains) { return true }
        return text.contains("browser") && ["http", "open", "log in", "login"].contains(where: text.contains)
    }

    private static func oneLine(_ text: String) -> String {
        let detail = text.split(whereSeparator: \.isWhitespace).joined(separator: " ")
        return detail.count > 300 ? detail.prefix(300) + "…" : detail
    }

    private func credential(in bytes: [UInt8]) throws -> PluginCredential {
        var fields: [String: String] = [:]
        do {
            try bytes.withUnsafeBufferPointer { buffer in
                var cursor = JSONCursor(buffer)
                try cursor.object(at: "status") { fields = try $0.map() }
            }
        } catch {
            DebugLog.dropped(error)
            throw failure("did not return an ExecCredential", "run the plugin manually to check its output")
        }
        let credential = PluginCredential(fields)
        guard credential.token != nil || credential.certificate != nil else {
            throw failure("returned no token or client certificate", "run the plugin manually to check its output")
        }
        return credential
    }

    func failure(_ what: String, _ fix: String) -> RequestFailure {
        RequestFailure(
            error: .refused("\(kubeconfigPath): the credential plugin \(displayName ?? command) \(what); \(fix)")
        )
    }
}
