import BackendAPI
import Foundation
import Simulation
import Testing

extension UnattendedTests {
    /// Tests `evenkeel agent`, which executes signed orders at a remote site without user access.
    struct AgentTests {
        @Test func `a signed order is executed once, and every invalid order is refused with its reason`() async throws
        {
            try await SSHClusterFixture.takingOrders { site in
                try await site.plan()
                try site.configure("objectives: [{workload: shop/*, availability: 1%}]")
                try await site.order("orders/1.order", signers: ["kim", "mallory"])
                try await site.pollOnce().says("too few valid signatures (1 of 2 required)")
                try await site.run("order show orders/1.order").prints(SSHClusterFixture.countingScript, "worker-3")

                // A signature of a revoked key no longer counts.
                try await site.order("orders/2.order")
                try site.scratch.replace("lee ", with: #"lee valid-before="20200101","#, in: "signers")
                try await site.pollOnce().says("too few valid signatures (1 of 2 required)")
                try await site.overview().prints("2.order: the order has too few valid signatures (1 of 2 required)")
                #expect(site.maintainedNodes.isEmpty)
                try site.scratch.replace(#"valid-before="20200101","#, with: "", in: "signers")

                try await site.run("order verify orders/2.order --signers signers --approvals 2")
                try site.scratch.copy("orders/2.order", to: "orders/2a.order")
                try site.scratch.replace("worker-1", with: "worker-2", in: "orders/2a.order")
                try await site.finish(SSHClusterFixture.pollOnce).says("refused 2a.order:", "signed by kim, lee")

                // The same order under another file name must not run again.
                try site.scratch.copy("orders/2.order", to: "orders/3.order")
                try await site.order("orders/4.order", for: "--cluster-id another --serial 9")
                try await site.finish(SSHClusterFixture.pollOnce).says("is for cluster another, but this cluster is")
                // The run is too short to say whether an objective was kept.
                try await site.overview().prints("finished, 4 of 4 nodes").omits(" met")
            }
        }

        @Test func `orders and reports go through Git, where links, hooks and rewrites change nothing`() async throws {
            let traps = """
                cd work && git commit --quiet --allow-empty -m begin && ln -s ../signers 2.order &&
                mkdir -p hooks ../state/agent/repository/hooks &&
                for hook in post-checkout post-merge reference-transaction; do
                  printf '#!/bin/sh\\ntouch %s/hooked\\n' "$(cd ..; pwd)" > hooks/$hook; chmod +x hooks/$hook
                  cp hooks/$hook ../state/agent/repository/hooks/
                done
                """
            try await SSHClusterFixture.takingOrders(from: "box.git") { site in
                #expect(site.scratch.has("\(SSHClusterFixture.reports)/00000001.json"))
                try await site.plan()
                try await site.order("work/1.order")
                try await site.shell(traps)
                try await site.pushOrders()
                try await site.finish(SSHClusterFixture.pollOnce)
                #expect(!site.scratch.has("hooked"))
                try await site.shell("git -C reports pull --quiet")
                #expect(site.scratch.has("\(SSHClusterFixture.reports)/00000002.json"))

                // Rewrite the branch in two ways that could hide the order: amend the commit, or reset to before it.
                for rewrite in ["commit --quiet --amend -m other", "reset --quiet --hard HEAD~1"] {
                    try await site.shell("cd work && git \(rewrite) && git push --quiet --force ../box.git orders")
                    try await site.pollOnce(exits: 1).says("git fetch")
                }
                try await site.overview().prints("the agent cannot fetch orders")
            }
        }

        @Test func `a plan from an anonymous snapshot of the site runs there`() async throws {
            try await SSHClusterFixture.takingOrders { site in
                try await site.order("orders/1.order", "--action check")
                try await site.pollOnce()
                let snapshot = "\(SSHClusterFixture.reports)/" + (try #require(try site.snapshots().first))
                let names = try AnonymizedNameMap(text: site.scratch.text("state/agent/names-2.tsv"))
                let bystander = try #require(names?.alias(of: SSHClusterFixture.bystander))
                let options = "--playbook count.yaml --snapshot \(snapshot) --skip \(bystander)"
                try await site.run("plan maintenance \(options) --save plan.json").prints(
                    "evenkeel order make plan.json"
                )
                #expect(try !site.scratch.text("plan.json").contains("worker"))
                try await site.run("run plan.json --state-dir state", exits: nil).says(
                    "was made from an anonymized snapshot"
                )
                #expect(site.maintainedNodes.isEmpty)
                try await site.order("orders/2.order")
                try await site.finish(SSHClusterFixture.pollOnce)
            }
        }

        @Test func `a scheduled maintenance order applies in each window until it or a signer is revoked`() async throws
        {
            try await SSHClusterFixture.takingOrders { site in
                let patches = "maintenance: [{playbook: count.yaml, selector: role!=bystander}]\n"
                try site.scratch.write(patches, to: "patches.yaml")
                try await site.order("orders/1.order", "patches.yaml --action maintain")
                try await site.run("order show orders/1.order").prints(
                    SSHClusterFixture.countingScript,
                    "role!=bystander"
                )
                try await site.pollOnce().says("has no window; specify one")
                #expect(site.maintainedNodes.isEmpty)

                try site.configure(#"windows: ["daily 00:00-24:00"]"#)
                try await site.order("orders/2.order", "patches.yaml --action maintain")
                for _ in 1...2 { try await site.finish(SSHClusterFixture.pollOnce) }
                try await site.overview().prints("standing order 1 is in effect")

                // Clear the record to simulate the next window.
                try site.scratch.write("{}", to: "state/maintenance/record.json")
                let signers = try site.scratch.text("signers")
                try site.scratch.replace(/lee.*/, with: "", in: "signers")
                try await site.pollOnce().says("only 1 of the 2 required signatures on standing order 1")
                try site.scratch.write(signers, to: "signers")
                try await site.order("orders/3.order", "--action revoke")
                try await site.finish(SSHClusterFixture.pollOnce)
            }
        }

        /// Serial 1 simulates two users who created their orders at the same time.
        @Test(arguments: [7, 1])
        func `a pause order stops an active run`(serial: Int) async throws {
            try await SSHClusterFixture.takingOrders(
                script: #"\#(SSHClusterFixture.countingScript); test "$(wc -l < "$SERVICED")" -gt 1 || sleep 3"#
            ) {
                site in
                try await site.plan()
                try await site.order("orders/1.order")
                try await site.order("pause.order", "--action pause --serial \(serial)")
                async let poll = site.pollOnce()
                try await site.waitForFirstMaintenance()
                try site.scratch.move("pause.order", to: "orders/2.order")
                try await poll.says("order \(serial) is stopping the run")
                #expect(site.maintainedNodes.count < SSHClusterFixture.workers.count)
                #expect(try await site.status("--state-dir state").at("state") == "paused")
                try await site.pollOnce().says("2.order: order \(serial) (action: pause)")
                let run = try #require(try await site.status("--state-dir state").at("run").string)
                try await site.overview().prints("customer-a needs attention", "\(run) is paused (")
                    .omits("2.order")
                try await site.order("orders/3.order", "--action resume")
                try await site.finish(SSHClusterFixture.pollOnce)
            }
        }
    }
}
