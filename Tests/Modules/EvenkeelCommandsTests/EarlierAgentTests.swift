import Foundation
import Testing

/// The program of 2516fdf3. The releases before it have other options for orders.
private let earlierProgram = ProcessInfo.processInfo.environment["EVENKEEL_EARLIER_AGENT"]

@Suite(.enabled(if: earlierProgram != nil, "in the slow test earlier-agent")) struct EarlierAgentTests {
    @discardableResult
    private func runEarlier(_ line: String, at site: SSHClusterFixture) async throws -> EvenkeelProcess.CommandOutput {
        try await EvenkeelProcess(folder: site.scratch.folder, program: earlierProgram).run(line.unwrapped).ends(
            .exited(0)
        )
    }

    @Test func `an earlier agent refuses the new kinds of order with a reason, and follows the old kind`() async throws
    {
        try await SSHClusterFixture.takingOrders(from: "out/customer-a") { site in
            try await runEarlier(SSHClusterFixture.pollOnce, at: site)
            try site.scratch.write("playbook: count.yaml\nstages: [customer-a]\n", to: "up.yaml")
            try site.scratch.write("incident: 20261012-031405\ncause: Power cut\n", to: "note.yaml")
            try await site.run("order make up.yaml --reports reports --file up.order").says("older agent of customer-a")
            try await site.order("up.order", "up.yaml", for: "--reports reports")
            let deliver = "order deliver up.order --reports reports --to out"
            try await site.run(deliver)
            try await site.order("out/customer-a/note.order", "note.yaml --action note")
            try await runEarlier(SSHClusterFixture.pollOnce, at: site).says(
                "note.order: refused: is an order of a newer release"
            )
            try await site.run(deliver, exits: 1).prints("is an order of a newer release: renew Evenkeel at the site")

            try await site.plan()
            try await site.order("out/customer-a/1.order")
            try await runEarlier(SSHClusterFixture.pollOnce, at: site)
            await site.expectDoneOnce()
            try await site.overview().prints("finished, 4 of 4 nodes")
            try site.scratch.remove("serviced")
            try await site.pollOnce()
            #expect(site.maintainedNodes.isEmpty)
        }
    }

    @Test func `an earlier desk orders a run from this agent, and reads its reports`() async throws {
        try await SSHClusterFixture.takingOrders { site in
            try await runEarlier("plan maintenance \(SSHClusterFixture.selection) --save plan.json", at: site)
            try await runEarlier(
                "order make plan.json --reports \(SSHClusterFixture.reports) --file orders/1.order",
                at: site
            )
            for name in ["kim", "lee"] { try await runEarlier("order sign orders/1.order --key \(name)", at: site) }
            try site.scratch.replace("every: 1s", with: "sendReports: true", in: "evenkeel.yaml")
            try await site.finish(SSHClusterFixture.pollOnce)
            try await runEarlier("sites reports", at: site).prints("finished, 4 of 4 nodes")
        }
    }
}
