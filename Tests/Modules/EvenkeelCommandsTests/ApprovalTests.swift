import Simulation
import Testing

extension RunFeatureTests {
    struct ApprovalTests {
        @Test func `a ticket and its approvers stay with a run that another computer takes over`() async throws {
            try await SSHClusterFixture.planned { site in
                try await site.run(
                    "run plan.json --until-wave 1 --ticket CHG-1 --approved-by Kim --approved-by Lee",
                    exits: nil
                )
                try await site.finish("resume \(site.fromCluster()) --state-dir other").prints(
                    "ticket CHG-1; approved by Kim, Lee"
                )
                let evidence = try await site.run("report --state-dir other --last 1h --evidence -o json").json.at(
                    "evidence"
                )
                #expect(evidence.at("result").strings == Array(repeating: "done", count: 4))
                #expect(evidence.items.map { $0.at("approvals.tickets") } == Array(repeating: [["CHG-1"]], count: 4))
            }
        }

        @Test func `the run of an order records its number, its note and its signers`() async throws {
            try await SSHClusterFixture.takingOrders { site in
                try await site.plan("--node worker-1")
                try await site.order("orders/1.order", "plan.json --note CHG-2041")
                try await site.pollOnce()
                try await site.run("report --state-dir state --evidence -o csv").prints(
                    ",worker-1,",
                    #","kim; lee",1,CHG-2041,done,"#
                )
                try await site.run("history export --state-dir state").prints("CHG-2041")
            }
        }
    }
}
