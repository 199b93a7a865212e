import Foundation
import TestSupport
import Testing

/// Kills the real agent with SIGKILL before each of its side effects, and checks that the next agent recovers.
extension UnattendedTests {
    struct AgentKillTests {
        /// A number above the count of side effects in one poll. The test fails if a poll has more.
        private static let last = 120

        /// Runs one poll of the agent, and kills it before side effect number `effect`.
        ///
        /// - Returns: true if the poll finished before the kill.
        private static func poll(_ site: SSHClusterFixture, killedBefore effect: Int) async throws -> Bool {
            let variables = try await CrashInjector(site.scratch).variables(before: effect)
            let result = try await EvenkeelProcess(folder: site.scratch.folder, variables: variables).run(
                SSHClusterFixture.pollOnce.unwrapped
            )
            #expect([.exited(0), .signaled(9)].contains(result.status), "\(effect): \(result.errors)")
            return result.status == .exited(0)
        }

        private static func reports(_ site: SSHClusterFixture) throws -> String {
            let names = try site.scratch.names(in: SSHClusterFixture.reports).filter { $0.hasSuffix(".json") }
            return try names.sorted().map { try site.scratch.text("\(SSHClusterFixture.reports)/\($0)") }.joined()
        }

        @Test(arguments: TestThoroughness.cases(4, among: Array(stride(from: 3, through: last, by: 3))))
        func `an agent that is killed at any point loses no order and executes none twice`(effect: Int) async throws {
            try await SSHClusterFixture.takingOrders { site in
                try await site.plan()
                try await site.order("orders/0.order", signers: ["mallory"])
                try await site.order("orders/1.order")
                let isOver = try await Self.poll(site, killedBefore: effect)
                if effect == Self.last { #expect(isOver, "a look has more effects by now") }
                try await site.finish(SSHClusterFixture.pollOnce)
                let reports = try Self.reports(site)
                #expect(reports.contains("too few valid signatures (0 of 2 required)"), "\(effect)")
                #expect(reports.contains(#""serial" : 1"#) && reports.contains(#""state" : "finished""#), "\(effect)")
                #expect(try site.scratch.names(in: "state/agent/outbox") == [])
            }
        }

        @Test(arguments: TestThoroughness.cases(3, among: Array(stride(from: 3, through: 60, by: 3))))
        func `an agent that is killed during its self-update completes the update afterwards`(effect: Int) async throws
        {
            try await SSHClusterFixture.takingOrders(allowsPrograms: true) { site in
                try site.writeProgram()
                try await site.orderSelfUpdate()
                _ = try await Self.poll(site, killedBefore: effect)
                try await site.pollOnce()
                #expect(try site.scratch.text("state/agent/programs/current.json").contains("sha256"), "\(effect)")
                try await site.pollOnce()
                #expect(try Self.reports(site).contains(#""serial" : 1"#))
            }
        }
    }
}
