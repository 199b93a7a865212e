// Tests on which threads the work for many nodes runs.
import NIOCore
import NIOPosix
import NodeAPI
import SSH
import Support
import TestClocks
import Testing

@testable import NodeAccess

@Suite struct ParallelNodeRunnerTests {
    /// Nil outside of an event loop.
    private static func currentLoop() -> ObjectIdentifier? {
        MultiThreadedEventLoopGroup.currentEventLoop.map { ObjectIdentifier($0) }
    }

    private func runner(_ node: SSHTestNode, count: Int, on group: any EventLoopGroup) -> ParallelNodeRunner {
        let targets = (0..<count).map { node.target("node-\($0)") }
        var runner = ParallelNodeRunner(targets, node.options, time: AutoAdvancingClock(), on: group)
        runner.runsOnEventLoops = true
        return runner
    }

    @Test(arguments: [0, 1])
    func `the work and its connections share one thread, which never prints results`(jumps: Int) async throws {
        try await SSHTestNode.run { node in
            node.options.jumps = Array(repeating: node.target.endpoint, count: jumps)
            let results = await runner(node, count: 3, on: MultiThreadedEventLoopGroup.singleton).runOnEach { _ in
                // A slow reader of the output must not stop the connections.
                #expect(Self.currentLoop() == nil)
            } _: { shell, target in
                let ownLoop = Self.currentLoop()
                let result = try await shell.connection(to: target).execute("echo \(target.node)") { _ in
                    #expect(Self.currentLoop() == ownLoop)
                }
                return (output: result.standardOutput.text, loop: Self.currentLoop())
            }
            let values = try results.map { try $0.outcome.get() }
            #expect(values.map(\.output) == ["node-0\n", "node-1\n", "node-2\n"])
            #expect(values[0].loop != nil && values.allSatisfy { $0.loop == values[0].loop })
        }
    }

    @Test(arguments: [(64, 1), (65, 2)])
    func `more logins at once get more threads`(loginsAtOnce: Int, threads: Int) async throws {
        let group = MultiThreadedEventLoopGroup(numberOfThreads: 3)
        try await SSHTestNode.run { node in
            node.options.maxConcurrentLogins = loginsAtOnce
            let results = await runner(node, count: 6, on: group).runOnEach { _, _ in Self.currentLoop() }
            let loops = try results.compactMap { try $0.outcome.get() }
            #expect(Set(loops).count == threads)
        }
        try await group.shutdownGracefully()
    }
}
