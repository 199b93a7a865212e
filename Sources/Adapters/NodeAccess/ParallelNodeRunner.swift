package import NIOCore
package import NodeAPI
package import Support

/// Runs work on many nodes over SSH, on a limited number of nodes at a time.
package struct ParallelNodeRunner: Sendable {
    package var targets: [NodeSSHTarget]
    package var options: SSHNodeShell.Options
    /// The timeout for the work on one node.
    package var timeout: Duration
    package var time: any WallClock
    package var group: any EventLoopGroup
    /// True to run the work on the event loops of its connections, which needs less CPU. Only for work that never
    /// blocks its thread.
    package var runsOnEventLoops = false

    /// One thread keeps up with this many concurrent logins, and needs less CPU than several threads.
    private static let nodesPerEventLoop = 64

    package init(
        _ targets: [NodeSSHTarget],
        _ options: SSHNodeShell.Options,
        timeout: Duration = .seconds(60),
        time: any WallClock,
        on group: any EventLoopGroup
    ) {
        self.targets = targets
        self.options = options
        self.timeout = timeout
        self.time = time
        self.group = group
    }

    /// A copy with the same options, for this node only.
    package func only(_ node: String) -> ParallelNodeRunner {
        var runner = self
        runner.targets = targets.filter { $0.node == node }
        return runner
    }

    /// Runs `work` on every node, and returns the results in node order. After a cancellation, the remaining results
    /// are `CancellationError`.
    ///
    /// - Parameter onResult: receives each result as soon as it and all earlier results are ready.
    package func runOnEach<Value: Sendable>(
        onResult: @Sendable (PerNodeResult<Value>) -> Void = { _ in },
        _ work: @escaping @Sendable (SSHNodeShell, NodeSSHTarget) async throws -> Value
    ) async -> [PerNodeResult<Value>] {
        let shell = SSHNodeShell(options, time: time, on: group)
        let loopCount = runsOnEventLoops ? (options.maxConcurrentLogins - 1) / Self.nodesPerEventLoop + 1 : 0
        let executors = (0..<loopCount).map { _ in EventLoopTaskExecutor(group.next()) }
        let outcomes = await withTaskGroup(of: (Int, Result<Value, any Error>).self) { group in
            var waiting = targets.indices[...]
            func add() {
                guard let index = waiting.popFirst() else { return }
                let target = targets[index]
                group.addTask(executorPreference: executors.isEmpty ? nil : executors[index % executors.count]) {
                    do {
                        try Task.checkCancellation()
                        return (index, .success(try await work(shell, target)))
                    } catch {
                        return (index, .failure(error))
                    }
                }
            }
            for _ in 0..<options.maxConcurrentLogins { add() }
            var outOfOrder: [Int: Result<Value, any Error>] = [:]
            var outcomes: [PerNodeResult<Value>] = []
            for await (index, outcome) in group {
                outOfOrder[index] = outcome
                while let next = outOfOrder.removeValue(forKey: outcomes.count) {
                    outcomes.append((targets[outcomes.count], next))
                    onResult(outcomes[outcomes.count - 1])
                }
                add()
            }
            return outcomes
        }
        await shell.close()
        return outcomes
    }
}

/// The result of the work on one node.
package typealias PerNodeResult<Value> = (target: NodeSSHTarget, outcome: Result<Value, any Error>)
