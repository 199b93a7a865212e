import ClusterModel
import Foundation
import Testing

/// The program of 82bf5c7f, the first one with orders in stages.
private let release11 = ProcessInfo.processInfo.environment["EVENKEEL_RELEASE_11"]

@Suite(.enabled(if: release11 != nil, "in the slow test earlier-agent")) struct Release11OrderTests {
    private static let deliver = "order deliver up.order --reports reports --to out"
    private static let saveMonth = "sites reports --month \("\(SSHClusterFixture.now)".prefix(7)) --save month"

    @discardableResult
    private func runOld(
        _ line: String,
        at site: SSHClusterFixture,
        exits code: Int32 = 0
    ) async throws -> EvenkeelProcess.CommandOutput {
        try await EvenkeelProcess(folder: site.scratch.folder, program: release11).run(line.unwrapped).ends(
            .exited(code)
        )
    }

    private func withSite(stages: String, _ body: (SSHClusterFixture) async throws -> Void) async throws {
        try await SSHClusterFixture.takingOrders(from: "out/customer-a") { site in
            try site.scratch.replace("every: 1s", with: "sendReports: true, timeZone: UTC", in: "evenkeel.yaml")
            try site.scratch.write(
                "playbook: count.yaml\nselector: role!=bystander\nwait: 0s\nstages: \(stages)\n",
                to: "up.yaml"
            )
            try await body(site)
        }
    }

    @Test func `an agent of release 1.1 follows this desk, and learns of no other site`() async throws {
        try await withSite(stages: "[customer-a, customer-b]") { site in
            try await site.shell(
                "mkdir reports/customer-b; sed s/customer-a/customer-b/ reports/customer-a/*1.json > reports/customer-b/1.json"
            )
            try await runOld(SSHClusterFixture.pollOnce, at: site)
            try await site.order("up.order", "up.yaml", for: "--reports reports")
            try await site.run(Self.deliver).says("the agent of customer-a is too old to check the desk's signature")
            for action in ["pause", "resume"] {
                try await site.order("\(action).order", "up.order --action \(action)", for: "--reports reports")
                let deliver = "order deliver \(action).order --reports reports --to out"
                try await site.run(deliver, exits: nil)
                try await runOld(SSHClusterFixture.pollOnce, at: site).omits("refused")
                try await site.run(deliver, exits: nil).prints("confirmed by customer-a")
                #expect(site.maintainedNodes.isEmpty)
            }
            try await site.run(Self.deliver)
            try await runOld(SSHClusterFixture.pollOnce, at: site)
            await site.expectDoneOnce()
            try await site.run(Self.deliver).prints("stage 2 of 2 may start")
            #expect(try site.scratch.makeFolder("out/customer-a").files(holding: "customer-b").isEmpty)
            try await site.run(
                "order make up.order --action skip --node a --reports reports/customer-a -o a.order",
                exits: 1
            ).says("too old")
            try site.scratch.remove("reports/customer-b")
            try await site.run(Self.saveMonth)
            #expect(try site.scratch.files(holding: "signed by kim, lee").contains { $0.hasSuffix("-evidence.html") })
        }
    }

    @Test func `a desk of release 1.1 leads this agent, and that release takes its state back`() async throws {
        try await withSite(stages: "[customer-a]") { site in
            func order(_ file: String, _ what: String) async throws {
                try await runOld("order make \(what) --reports reports --file \(file)", at: site)
                try await runOld("order sign \(file) --key kim --key lee", at: site)
                try await runOld("order deliver \(file) --reports reports --to out", at: site)
            }
            try await order("up.order", "up.yaml")
            for action in ["pause", "resume"] {
                #expect(site.maintainedNodes.isEmpty)
                try await order("\(action).order", "--action \(action)")
                try await site.pollOnce().omits("refused")
            }
            await site.expectDoneOnce()
            try await runOld(Self.deliver, at: site).prints("all sites are done")
            try await runOld(Self.saveMonth, at: site)
            try site.scratch.remove("serviced")
            try await runOld(SSHClusterFixture.pollOnce, at: site)
            try await site.run(Self.deliver).prints("all sites are done")
            #expect(site.maintainedNodes.isEmpty)
        }
    }
}
