import Foundation
import Subprocess
import Testing

/// Tests orders for many sites with the real program, at one site.
struct StagedOrderTests {
    private static let deliver = "order deliver up.order --reports reports --to out"
    private static let wanted = "playbook: count.yaml\nselector: role!=bystander\nstages: [customer-a]\n"

    private func withOrder(
        script: String = SSHClusterFixture.countingScript,
        _ body: (SSHClusterFixture) async throws -> Void
    ) async throws {
        try await SSHClusterFixture.takingOrders(from: "out/customer-a", script: script) { site in
            try site.scratch.write(Self.wanted, to: "up.yaml")
            try await site.order("up.order", "up.yaml --note CHG-7", for: "--reports reports")
            try await body(site)
        }
    }

    private func send(_ action: String, to site: SSHClusterFixture) async throws {
        try await site.order("all.order", "--action \(action)", for: "--reports reports")
        try await site.run("order deliver all.order --reports reports --to out").prints("delivered to customer-a")
        try await site.pollOnce().omits("refused")
    }

    @Test func `a site plans for itself, runs once when nothing blocks it, and sends its month`() async throws {
        try await withOrder { site in
            try await site.run("order show up.order").prints("stage 1: customer-a", SSHClusterFixture.countingScript)
            try await site.run("\(Self.deliver) --dry-run")
            try await site.pollOnce()
            try await site.run("\(Self.deliver) --dry-run").prints("1 of 1 sites are ready")
            try await send("check", to: site)

            await site.cordon("worker-2")
            try await site.run(Self.deliver)
            try await site.pollOnce()
            try await site.run(Self.deliver, exits: 1).prints("blocked", "worker-2")
            #expect(site.maintainedNodes.isEmpty)
            await site.cordon("worker-2", false)
            try await site.finish(SSHClusterFixture.pollOnce)
            try site.scratch.remove("serviced")
            try await site.pollOnce()
            #expect(site.maintainedNodes.isEmpty)
            try await site.run(Self.deliver).prints("all sites are done")
            try await site.overview("--output html").prints("6.1.0-29-amd64", "0 days ago", "stage 1 of 1")

            let month = "\(SSHClusterFixture.now)".prefix(7)
            try await site.overview("--month \(month) --save month").ends(.exited(1)).says("orders.sendReports")
            try site.scratch.replace(
                "every: 1s",
                with: "every: 1s, sendReports: true, timeZone: UTC",
                in: "evenkeel.yaml"
            )
            try await site.pollOnce()
            try await site.overview("--month \(month) --save month").ends(.exited(0))
            let rows = try site.scratch.text("month/customer-a/\(month)-evidence.csv").split(
                whereSeparator: \.isNewline
            ).dropFirst()
            #expect(rows.count == 4 && rows.allSatisfy { $0.contains("lee") && $0.contains("CHG-7") })
        }
    }

    @Test func `a pause holds an order that has not begun, and a failed run stops it`() async throws {
        try await withOrder(script: "exit 1") { site in
            try await site.run(Self.deliver)
            try await send("pause", to: site)
            try await site.run(Self.deliver, exits: 1).prints("an order has paused it")
            #expect(await site.cordoned().isEmpty)
            try await send("resume", to: site)
            try await site.run(Self.deliver)
            try await site.pollOnce()
            try await site.run(Self.deliver, exits: 1).prints("STOPPED", "customer-a: failed")
        }
    }

    @Test func `an order works at no other site, and not after the agent has lost its state`() async throws {
        try await withOrder { site in
            try await site.run(Self.deliver)
            try site.scratch.replace("site: customer-a", with: "site: customer-b", in: "evenkeel.yaml")
            try await site.pollOnce().says("does not name customer-b")
            try site.scratch.replace("site: customer-b", with: "site: customer-a", in: "evenkeel.yaml")
            try site.scratch.remove("state")
            try await site.pollOnce().says("older than this agent")
            try await site.run("order sign up.order --key mallory")
            try await site.run(Self.deliver, exits: 1)
            try await site.pollOnce()
            #expect(site.maintainedNodes.isEmpty)
        }
    }

    @Test func `the files of the playbook travel in a bundle, and a wrong order is refused at the desk`() async throws {
        try await withOrder { site in
            let mistakes = [
                ("customer-a", "customer-b", "did you mean customer-a"), ("[customer-a]", "[]", "has no stage"),
                ("[customer-a]", "[customer-a, customer-a]", "named twice"),
                ("count.yaml", "kubeadm-upgrade", "add `to`"),
                ("stages", "inputs: {NONE: a}\nstages", "NONE"), (Self.wanted, "", "is empty"),
            ]
            for (old, new, message) in mistakes {
                try site.scratch.write(Self.wanted.replacing(old, with: new), to: "bad.yaml")
                try await site.run("order make bad.yaml --reports reports --file bad.order", exits: 1).says(message)
            }
            try site.scratch.write("new", to: "package")
            let upload = "upload: {file: package, to: \(site.scratch.path("installed"))}\n    timeout:"
            try site.scratch.replace("timeout:", with: upload, in: "count.yaml")
            try await site.order("up.order", "up.yaml", for: "--reports reports")
            try await site.run(Self.deliver)
            try site.scratch.remove("package", "count.yaml")
            try await site.finish(SSHClusterFixture.pollOnce)
            #expect(try site.scratch.text("installed") == "new")
        }
    }

    @Test(.timeLimit(.minutes(5))) func `the agent measures its objectives, and gives way to watch`() async throws {
        try await SSHClusterFixture.takingOrders { site in
            try site.configure("objectives: [{workload: shop/*, availability: 99%}]")
            try await site.pollOnce()
            try await site.overview().prints("needs you: nothing measures its objectives")
            var starts = 0
            let agent = try await site.scratch.tool.run(["agent", "--state-dir", "state"], with: .interrupt) { line in
                guard line.contains("watching 3 workloads") else { return false }
                starts += 1
                if starts == 2 { return true }
                try await site.scratch.tool.run(["watch", "--state-dir", "state"], with: .interrupt) {
                    $0.contains("watching")
                }
                .ends(.exited(0))
                return false
            }
            agent.ends(.exited(0))
            #expect(starts == 2)
            try await site.overview("--output json").prints("\"hasData\" : true").omits("shop/")
        }
    }
}
