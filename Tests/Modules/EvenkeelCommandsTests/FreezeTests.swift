import ClusterModel
import Foundation
import Subprocess
import Testing

/// Tests the three ways to start maintenance with the real program, during a freeze.
struct FreezeTests {
    private static let deliver = "order deliver up.order --reports reports --to out"

    private static func day(_ offset: Int) -> Substring {
        "\(SSHClusterFixture.now + .seconds(offset * 86_400))".prefix(10)
    }
    private static let freeze = "freezes: [{from: \(day(-1)), to: \(day(20)), reason: year-end closing}]"

    @Test func `neither maintain nor an order starts, and the desk names an order that would expire`() async throws {
        try await SSHClusterFixture.takingOrders(from: "out/customer-a") { site in
            try site.configure(Self.freeze)
            try site.configure(
                #"maintenance: [{playbook: count.yaml, selector: role!=bystander, windows: ["daily 00:00-24:00"]}]"#
            )
            try await site.run("maintain --once --state-dir state")
            try await site.pollOnce()
            try site.scratch.write(
                "playbook: count.yaml\nselector: role!=bystander\nstages: [customer-a]\n",
                to: "up.yaml"
            )
            try await site.run("order make up.yaml --reports reports --file up.order")
                .says("but the site's next maintenance window does not open until")
            try await site.order("up.order", "up.yaml", for: "--reports reports")
            try await site.run(Self.deliver, exits: 1).prints(
                "\(Self.day(21)) 00:00 UTC, after a maintenance freeze (year-end closing)",
                "--valid-for"
            )
            try await site.pollOnce()
            #expect(site.maintainedNodes.isEmpty)
        }
    }

    @Test(.timeLimit(.minutes(3))) func `a run obeys a freeze that is written while it waits for its window`()
        async throws
    {
        try await SSHClusterFixture.with { site in
            try await site.plan()
            let arguments = [
                "run", "plan.json", "--state-dir", "state", "--window", "\(Self.day(2)),\(Self.day(30)) 01:00-05:00",
            ]
            let run = try await site.scratch.tool.run(arguments, with: .interrupt) { line in
                if line.contains("\(Self.day(2)) 01:00 UTC"),
                    try !site.scratch.text("evenkeel.yaml").contains("freezes")
                {
                    try site.configure(Self.freeze)
                }
                return line.contains("\(Self.day(30)) 01:00 UTC, after a maintenance freeze (year-end closing)")
            }
            run.ends(.exited(130))
            #expect(site.maintainedNodes.isEmpty)
        }
    }

    @Test func `the desk writes a site's change request, with its customer, reason, freeze and time zone`() async throws
    {
        try await SSHClusterFixture.takingOrders(from: "out/customer-a") { site in
            try site.configure(
                "\(Self.freeze)\nwindows: [daily 01:00-05:00 Asia/Seoul]\nreport: {customer: <Busan> Retail}"
            )
            try site.scratch.write(
                "playbook: count.yaml\nselector: role!=bystander\nstages: [customer-a]\n",
                to: "up.yaml"
            )
            try await site.order("up.order", "up.yaml --note CVE-2027-1 --valid-for 2000h", for: "--reports reports")
            let write = "order show up.order --reports reports --save requests"
            for isAllowed in [false, true] {
                if isAllowed { try site.scratch.replace("every: 1s", with: "sendPlans: true", in: "evenkeel.yaml") }
                try await site.run("\(Self.deliver) --dry-run")
                try await site.pollOnce()
                try await site.run(write, exits: isAllowed ? 0 : 1)
            }
            let page = try site.scratch.text("requests/customer-a/change-request.html")
            for text in [
                "&lt;Busan&gt; Retail", "CVE-2027-1", "year-end closing", "(Asia/Seoul): \(Self.day(21)) 01:00",
                "worker-3",
            ] {
                #expect(page.contains(text), "\(text)")
            }
        }
    }
}
