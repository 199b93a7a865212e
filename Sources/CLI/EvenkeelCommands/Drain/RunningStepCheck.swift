import BackendAPI
import ClusterModel
import Config
import Execution
import NIOPosix
import NodeAccess
import Support

/// Looks whether a run's step is still at work on a machine whose node is to return to service.
struct RunningStepCheck: Sendable {
    private let access: SSHAccessResolver
    private let become: SSHSettings.Become
    private let sudoPassword: String?

    /// So long a machine may take to answer: it may be down, and the node is to go back all the same.
    private static let timeout: Duration = .seconds(10)

    /// - Parameter sudoPassword: nil where sudo asks for none.
    init(_ access: SSHAccessResolver, become: SSHSettings.Become, sudoPassword: String?) {
        (self.access, self.become, self.sudoPassword) = (access, become, sudoPassword)
    }

    /// - Returns: the script that runs there; nil where none does, or the machine cannot be asked, which a note says.
    func script(on node: Node) async -> RunningScript? {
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
            Console.printNote("evenkeel: \(node.name): it is unknown whether a step is still running there: \(error)")
            return nil
        }
    }

    private static func outcome(
        _ body: @escaping @Sendable () async throws -> RunningScript?
    ) async -> Result<RunningScript?, any Error> {
        await withTaskGroup(of: Result<RunningScript?, any Error>.self) { group in
            group.addTask { do { return .success(try await body()) } catch { return .failure(error) } }
            group.addTask {
                let time = MonotonicWallClock()
                try? await time.sleep(until: time.now + timeout)
                return .failure(ClusterAPIError.unreachable("no answer in \(DurationFormatter.text(timeout))"))
            }
            defer { group.cancelAll() }
            return await group.next() ?? .success(nil)
        }
    }
}
