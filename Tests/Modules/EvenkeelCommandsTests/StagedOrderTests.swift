import ClusterModel
import Foundation
import Subprocess
import Testing

/// Tests orders with stages with the real program, at one site.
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
        try await site.run("order deliver all.order --reports reports --to out", exits: action == "pause" ? 1 : 0)
            .prints("delivered to customer-a")
        try await site.pollOnce().omits("refused")
        try await site.run("order deliver all.order --reports reports --to out").prints("confirmed by customer-a")
    }

    /// Sends an order that acts on `up.order`, and lets the agent follow it.
    private func act(_ options: String, at site: SSHClusterFixture) async throws {
        try await site.order("act.order", "up.order \(options)")
        try await site.run("order deliver act.order --reports reports --to out")
        try await site.pollOnce()
    }

    /// The step fails on worker-2, and prints a secret there.
    private func withFailedNode(_ body: (SSHClusterFixture) async throws -> Void) async throws {
        try await SSHClusterFixture.takingOrders(
            from: "out/customer-a",
            script:
                #"test "$NODE" != worker-2 || { seq 101 109; echo "has $TOKEN"; seq 3; exit 1; }; \#(SSHClusterFixture.countingScript)"#
        ) { site in
            try site.requireToken("wolves")
            try site.configure("secrets: secrets")
            try site.scratch.replace("timeout:", with: "undo: 'true'\n    timeout:", in: "count.yaml")
            try site.scratch.write(Self.wanted, to: "up.yaml")
            try await site.order("up.order", "up.yaml", for: "--reports reports")
            try await site.run(Self.deliver)
            try await site.pollOnce()
            try await body(site)
        }
    }

    @Test func `the desk reads the log of a failed node, undoes it, and skips it`() async throws {
        try await withFailedNode { site in
            try await site.run(Self.deliver, exits: 1).prints("--action skip --node worker-2").omits("    105")
            try site.scratch.replace("every: 1s", with: "every: 1s, sendLogs: true", in: "evenkeel.yaml")
            try await site.pollOnce()
            try await site.run(Self.deliver, exits: 1).prints("105", "has •••").omits("wolves")
            try await act("--action undo --node worker-2", at: site)
            #expect(await site.cordoned().isEmpty)
            try await act("--action skip --node worker-2", at: site)
            try await site.run(Self.deliver).prints("all sites are done", "skipped by a signed order: worker-2")
            #expect(site.maintainedNodes == SSHClusterFixture.workers.filter { $0 != "worker-2" })
        }
    }

    @Test func `an order that has failed is not shown as confirmed after a later order`() async throws {
        try await withOrder { site in
            let deliverUndo = "order deliver undo.order --reports reports --to out"
            try await site.order("undo.order", "up.order --action undo --node worker-2")
            try await site.run(deliverUndo)
            try await site.pollOnce()
            try await send("check", to: site)
            try await site.run(deliverUndo, exits: 1).prints("has no unfinished run that it applies to").omits(
                "confirmed"
            )
        }
    }

    @Test func `a node that people at the site have skipped counts as done only with a signed skip`() async throws {
        try await withFailedNode { site in
            try await site.run("skip worker-2 --state-dir state")
            try await site.run("resume --state-dir state", exits: 6)
            try await site.pollOnce()
            try await site.run(Self.deliver, exits: 1).prints("STOPPED", "--action skip --node worker-2")
            try await act("--action skip --node worker-2", at: site)
            try await site.run(Self.deliver).prints("all sites are done")
        }
    }

    @Test func `a failed site is done when its people have finished it with their own plan`() async throws {
        try await withFailedNode { site in
            try await site.run("abort --state-dir state")
            try site.scratch.replace("!= worker-2", with: "!= none", in: "count.yaml")
            try await site.plan()
            try await site.run("run plan.json --state-dir state")
            try await site.pollOnce()
            try await site.run(Self.deliver).prints("all sites are done")
        }
    }

    @Test func `a probe that worked before the run holds the stages when it fails, and one that never worked does not`()
        async throws
    {
        try await withOrder { site in
            let file = try site.scratch.write("", to: "up")
            try site.configure(
                #"probes: [{workload: shop/web, name: door, command: "test -e \#(file)"}, {workload: shop/web, name: never, command: "false"}]"#
            )
            try await site.run(Self.deliver)
            try await site.finish(SSHClusterFixture.pollOnce)
            try await site.pollOnce()
            try await site.run(Self.deliver).prints("all sites are done")
            try site.scratch.remove("up")
            for _ in 1...2 { try await site.pollOnce() }
            try await site.run(Self.deliver, exits: 1).prints("STOPPED", "door").omits("never")
        }
    }

    @Test func `a stop with too few signatures is named, and the desk holds the order although its folders are lost`()
        async throws
    {
        try await withOrder { site in
            let deliverStop = "order deliver stop.order --reports reports --to out"
            try await site.run(Self.deliver)
            try await site.order("stop.order", "up.order --action pause", signers: ["kim", "mallory"])
            try await site.run(deliverStop, exits: 1).prints(
                "would reject the order: the order has only 1 of 2 required signatures"
            )
            try await site.pollOnce()
            try site.scratch.remove("out")
            try await site.run(Self.deliver, exits: 1).prints("the `pause` order is still in effect")
            try await site.run("order sign stop.order --key lee")
            try await site.run(deliverStop, exits: 1)
            try await site.pollOnce()
            try await site.run(deliverStop).prints("confirmed by customer-a")
            #expect(site.maintainedNodes.isEmpty)
        }
    }

    @Test func `a stop for all sites is not done while it lacks a site whose report was damaged`() async throws {
        try await withOrder { site in
            try site.scratch.write("{", to: "reports/customer-b/00000001.json")
            try await site.order("stop.order", "--action abort", for: "--reports reports")
            let deliverStop = "order deliver stop.order --reports reports --to out"
            try await site.run(deliverStop, exits: 1)
            try await site.pollOnce()
            try await site.run(deliverStop, exits: 1).prints(
                "confirmed by customer-a",
                "customer-b will not receive this stop order"
            )
        }
    }

    @Test func `an edited permission starts nothing, and a desk without the key gives none`() async throws {
        try await withOrder { site in
            try await site.run("\(Self.deliver) --dry-run")
            try await site.shell(#"sed -i 's/"check"/"start"/' out/customer-a/*.stage"#)
            try await site.pollOnce()
            try await site.overview().prints("not signed by the desk")
            try await site.run("\(Self.deliver) --state-dir other", exits: 1).says(
                "this order was created with a signing key that is not in"
            )
            try await site.pollOnce()
            #expect(site.maintainedNodes.isEmpty)
        }
    }

    @Test func `a site does not start if its first wave does not fit into the rest of its window`() async throws {
        try await withOrder { site in
            func time(in minutes: Int) -> Substring {
                "\(SSHClusterFixture.now + .seconds(minutes * 60))".dropFirst(11).prefix(5)
            }
            try site.configure(#"windows: ["daily \#(time(in: -180))-\#(time(in: 2)) UTC"]"#)
            try await site.run(Self.deliver)
            try await site.pollOnce()
            try await site.run(Self.deliver).prints("ready to start in the next maintenance window")
            #expect(site.maintainedNodes.isEmpty && !site.scratch.has("state/journal.sqlite"))
        }
    }

    @Test func `an order without a site is not delivered to clones, and one with a site reaches only that one`()
        async throws
    {
        try await withOrder { site in
            try await site.shell(
                "mkdir reports/clone; sed s/customer-a/clone/ reports/customer-a/*1.json > reports/clone/1.json"
            )
            let identity = try #require(
                try await site.overview("--output json").output.firstMatch(of: /"identity" : "(.*)"/)
            ).1
            try await site.order("old.order", "--action check", for: "--cluster-id \(identity) --serial 1")
            try await site.run("order deliver old.order --reports reports --to out", exits: 1).says(
                "(clone, customer-a) share"
            )
            try await site.order("new.order", "--action check")
            try await site.run("order deliver new.order --reports reports --to out")
            #expect(try site.scratch.names(in: "out") == ["customer-a"])
        }
    }

    @Test func `a site plans for itself, runs once when nothing blocks it, and sends its month`() async throws {
        try await withOrder { site in
            try await site.run("order show up.order").prints("stage 1: customer-a", SSHClusterFixture.countingScript)
            try await site.run("\(Self.deliver) --dry-run")
            try await site.pollOnce()
            try await site.run("\(Self.deliver) --dry-run").prints("1 of 1 sites ready")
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
            try await site.overview("--output html").prints(
                "6.1.0-29-amd64",
                "0 days ago",
                #"stage <span translate="no">1</span> of"#
            )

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
            try await site.run(Self.deliver, exits: 1).prints("the `pause` order is still in effect")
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
            try await site.pollOnce().says("not to customer-b")
            try site.scratch.replace("site: customer-b", with: "site: customer-a", in: "evenkeel.yaml")
            try site.scratch.remove("state")
            try await site.pollOnce().says("was issued before this", "agent first started")
            try await site.run("order sign up.order --key mallory")
            try await site.run(Self.deliver, exits: 1)
            try await site.pollOnce()
            #expect(site.maintainedNodes.isEmpty)
        }
    }

    @Test func `the files of the playbook travel in a bundle, and a wrong order is refused at the desk`() async throws {
        try await withOrder { site in
            let mistakes = [
                ("customer-a", "customer-b", "did you mean customer-a"),
                ("[customer-a]", "[]", "the list of stages is empty"),
                ("[customer-a]", "[customer-a, customer-a]", "listed twice"),
                ("count.yaml", "kubeadm-upgrade", "set `to: VERSION`"),
                ("[customer-a]", "[customer-a, b]\nwaive: [bare-pod]", "set waivers per site"),
                ("stages", "deskKey: false\nstages", "deskKey"),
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
            try await site.overview().prints("needs attention: SLOs are not being measured")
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
