import ClusterModel
import Testing

extension UnattendedTests {
    /// Tests which reports the desk believes if the user gives no `--signers`.
    struct SiteKeyTests {
        private static let month = "\(SSHClusterFixture.now)".prefix(7)

        @Test(arguments: ["ssh-keygen -Y sign -q -n report@evenkeel -f mallory <plain >>forged", "true"])
        func `after the first signed report, no command believes another key or none, until the user accepts that`(
            signing: String
        ) async throws {
            try await SSHClusterFixture.takingOrders(from: "out/customer-a") { site in
                try site.scratch.write("playbook: count.yaml\nstages: [customer-a]\n", to: "up.yaml")
                try await site.order("up.order", "up.yaml", for: "--reports reports")
                let report = "\(SSHClusterFixture.reports)/00000001.json"
                try await site.shell(
                    "sed '/BEGIN SSH/,$d' \(report) >plain; cp plain forged; \(signing); mv forged \(report)"
                )
                for command in [
                    "sites reports", "order make up.yaml --reports reports --file x.order",
                    "order make --action check --reports \(SSHClusterFixture.reports) --file x.order",
                    "order deliver up.order --reports reports --to out",
                ] {
                    try await site.run(command, exits: 1).says("evenkeel sites reports --accept-key customer-a")
                }
                #expect(try site.scratch.files(holding: #""start""#).filter { $0.hasSuffix(".stage") }.isEmpty)
                try await site.run("sites reports --accept-key customer-b", exits: 64).says("did you mean customer-a")
                try await site.run("sites reports --accept-key customer-a").prints("good")
                try await site.run("order deliver up.order --reports reports --to out").prints("may start")
            }
        }

        @Test func `an agent without a key generates one, and an earlier month stays readable`() async throws {
            try await SSHClusterFixture.takingOrders { site in
                let (file, saveMonth) = (
                    "\(SSHClusterFixture.reports)/\(Self.month).report", "--month \(Self.month) --save month"
                )
                try await site.plan("--node worker-1")
                try await site.run("run plan.json --state-dir state")
                try site.scratch.replace(
                    "key: kim",
                    with: "key: kim, sendReports: true, timeZone: UTC",
                    in: "evenkeel.yaml"
                )
                try await site.pollOnce()
                try await site.overview(saveMonth).ends(.exited(0))

                try site.scratch.replace("key: kim, ", with: "", in: "evenkeel.yaml")
                let log = try await site.pollOnce().errors
                let key = String(try #require(log.firstMatch(of: /new key (SHA256:\S+)/)).1)
                try await site.overview().ends(.exited(1)).says(key)
                try await site.overview("--accept-key customer-a").says("pinned the key \(key)")
                try await site.pollOnce().omits("new key")
                try await site.overview(saveMonth).ends(.exited(0))

                try site.scratch.replace("worker-1", with: "worker-9", in: file)
                try await site.overview(saveMonth).ends(.exited(1)).says("is not signed by customer-a")
            }
        }
    }
}
