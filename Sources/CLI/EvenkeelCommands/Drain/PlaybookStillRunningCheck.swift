import BackendAPI
import ClusterModel
import Config
import NIOPosix
import NodeAPI
import NodeAccess
import Support

/// Checks whether a playbook step is still executing on a node. `evenkeel uncordon` makes this check before it
/// uncordons the node.
struct PlaybookStillRunningCheck: Sendable {
    private let access: SSHAccessResolver
    private let become: SSHSettings.PrivilegeEscalation
    private let sudoPassword: String?

    /// The timeout of the SSH check, so that `evenkeel uncordon` does not hang on an unreachable node.
    private static let timeout: Duration = .seconds(10)

    /// Creates the check, which logs in to nodes over SSH.
    ///
    /// - Parameter sudoPassword: nil if sudo needs no password.
    init(_ access: SSHAccessResolver, become: SSHSettings.PrivilegeEscalation, sudoPassword: String?) {
        (self.access, self.become, self.sudoPassword) = (access, become, sudoPassword)
    }

    /// Returns the playbook script that is executing on the node, if any. If SSH fails, prints the error and returns
    /// nil.
    func script(on node: Node) async -> RunningScriptProcess? {
        var access = access
        let target = access.target(of: node)
        do {
            var options = try await access.options()
            (options.usesSudo, options.sudoPassword) = (become == .sudo, sudoPassword)
            let shell = SSHNodeShell(options, time: MonotonicWallClock(), on: MultiThreadedEventLoopGroup.singleton)
            let outcome = await Self.outcome {
                try await shell.runningScript(like: PlaybookStep(name: "look"), on: target, terminate: false)
            }
            await shell.close()
            return try outcome.get()
        } catch {
            Console.printNote(
                "evenkeel: could not check whether a playbook step is still running on \(node.name): \(error)"
            )
            return nil
        }
    }

    private static func outcome(
        _ body: @escaping @Sendable () async throws -> RunningScriptProcess?
    ) async -> Result<RunningScriptProcess?, any Error> {
        await withTaskGroup(of: Result<RunningScriptProcess?, any Error>.self) { group in
            group.addTask { do { return .success(try await body()) } catch { return .failure(error) } }
            group.addTask {
                let time = MonotonicWallClock()
                try? await time.sleep(until: time.now + timeout)
                return .failure(ClusterAPIError.unreachable("no response within \(DurationFormatter.text(timeout))"))
            }
            defer { group.cancelAll() }
            return await group.next() ?? .success(nil)
        }
    }
}
