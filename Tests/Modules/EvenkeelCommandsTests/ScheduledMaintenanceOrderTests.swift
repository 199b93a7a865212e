import BackendAPI
import Foundation
import Simulation
import Subprocess
import Testing

extension SSHClusterFixture {
    fileprivate static let alwaysOpenWindow = #"windows: ["daily 00:00-24:00"]"#
    /// A step that ends only when the file `go-NODE` or `go` exists.
    fileprivate static let gatedScript =
        #"\#(countingScript); until test -e "${SERVICED%/*}/go" -o -e "${SERVICED%/*}/go-$NODE"; do sleep 0.05; done"#

    fileprivate func writeEntry(_ keys: String = "selector: role!=bystander") throws {
        try scratch.write("maintenance: [{playbook: count.yaml, \(keys)}]\n", to: "patches.yaml")
    }

    /// Sends order 1, a scheduled maintenance order whose window is always open.
    fileprivate func orderMaintenance(_ keys: String = "selector: role!=bystander", _ options: String = "") async throws
    {
        try configure(Self.alwaysOpenWindow)
        try writeEntry(keys)
        try await order("orders/1.order", "patches.yaml --action maintain \(options)")
    }

    /// Runs the agent until one more node starts its step, then sends a signed order. The step ends after the run is
    /// asked to stop.
    fileprivate func stopAtNextNode(by file: String) async throws -> EvenkeelProcess.CommandOutput {
        let before = maintainedNodes
        async let work = pollOnce()
        while maintainedNodes == before { try await Task.sleep(for: .milliseconds(20)) }
        try scratch.move(file, to: "orders/\(file)")
        while try await !run("history export --state-dir state").output.components(separatedBy: "takenUp")
            .suffix(1).joined().contains("stopRequested")
        {}
        for node in maintainedNodes { try scratch.write("", to: "go-\(node)") }
        return try await work
    }

    fileprivate var reportFiles: [String] { get throws { try scratch.names(in: Self.reports).sorted() } }
}

extension UnattendedTests {
    /// Tests scheduled maintenance orders, the orders that stop them, and the reports about both.
    struct ScheduledMaintenanceOrderTests {
        @Test func `each signed pause takes effect, and a late revocation with a used serial stops a resumed run`()
            async throws
        {
            try await SSHClusterFixture.takingOrders(script: SSHClusterFixture.gatedScript) { site in
                try await site.orderMaintenance()
                for (count, serial) in [(1, 2), (2, 4)] {
                    try await site.order("\(serial).order", "--action pause --serial \(serial)")
                    try await site.stopAtNextNode(by: "\(serial).order").says("order \(serial) is stopping the run")
                    for _ in 1...2 { try await site.pollOnce() }
                    #expect(site.maintainedNodes.count == count)
                    try await site.overview().prints("customer-a needs attention: run-")
                    try await site.order("orders/\(serial + 1).order", "--action resume")
                }
                try await site.order("revoke.order", "--action revoke --serial 3 --valid-for 1s")
                _ = try await site.stopAtNextNode(by: "revoke.order")
                try await site.pollOnce()
                #expect(site.maintainedNodes.count == 3)
                try await site.overview().prints("standing order 1 was revoked by order 3").omits(
                    "is in effect"
                )
            }
        }

        @Test func `a revocation stops the active run, but does not affect a newer scheduled order`()
            async throws
        {
            try await SSHClusterFixture.takingOrders(script: SSHClusterFixture.gatedScript) { site in
                try await site.orderMaintenance()
                try await site.order("2.order", "--action revoke --serial 2")
                try await site.order("old.order", "--action revoke --serial 2 --note another")
                _ = try await site.stopAtNextNode(by: "2.order")
                try await site.pollOnce()
                #expect(site.maintainedNodes.count == 1)
                try await site.overview().prints("was revoked by order 2", "good")

                try await site.order("orders/3.order", "patches.yaml --action maintain")
                try site.scratch.write("", to: "go")
                try await site.pollOnce()
                try site.scratch.move("old.order", to: "orders/old.order")
                try await site.pollOnce()
                try await site.overview().prints("standing order 3 is in effect").omits("revoked by")
            }
        }

        @Test func `a run whose abort order arrives at the same time never starts`() async throws {
            try await SSHClusterFixture.takingOrders { site in
                try await site.plan()
                try await site.order("orders/1.order")
                try await site.order("orders/2.order", "--action abort")
                try await site.pollOnce().says("it was canceled by order 1 before it could start")
                #expect(site.maintainedNodes.isEmpty)
            }
        }

        @Test func `a scheduled maintenance order expires at its end date`() async throws {
            try await SSHClusterFixture.takingOrders { site in
                try site.writeEntry()
                let make =
                    "order make patches.yaml --action maintain --reports \(SSHClusterFixture.reports) --file x.order"
                try await site.run(make).prints("valid until it is revoked")
                try await site.run("\(make) --until 2001-01-01", exits: 64).says("use a later date")
                try await site.orderMaintenance("selector: role!=bystander", "--until 2099-01-01")
                try await site.run("order show orders/1.order").prints("valid until 2099-01-02T00:00:00")
                try await site.finish(SSHClusterFixture.pollOnce)
                try await site.overview().prints(
                    "standing order 1 is in effect until 2099-01-02",
                    "scheduled maintenance count (last result: done",
                    "good"
                )

                // Simulates a later window, after the end date of the same order.
                try site.scratch.replace(/(?s)-----BEGIN.*/, with: "", in: "state/agent/standing.order")
                try site.scratch.replace(/"until" : [0-9]+/, with: #""until" : 1000"#, in: "state/agent/standing.order")
                for name in ["kim", "lee"] { try await site.run("order sign state/agent/standing.order --key \(name)") }
                try site.scratch.remove("serviced", "state/maintenance/record.json")
                try await site.pollOnce()
                #expect(site.maintainedNodes.isEmpty)
                try await site.overview().prints("standing order 1 expired at 1970")
            }
        }

        @Test func `reports show a failed window and an unreachable cluster, and revoking still works`()
            async throws
        {
            try await SSHClusterFixture.takingOrders { site in
                try site.configure("hooks: [{on: [heartbeat], command: 'cat >>beats'}]")
                try await site.orderMaintenance("selector: pool=none")
                try await site.pollOnce()
                try await site.overview().prints(
                    "needs attention: scheduled maintenance count (last result: failed",
                    "no nodes match"
                )
                #expect(try site.scratch.text("beats").contains("evenkeel agent is running"))

                try site.scratch.remove("kubeconfig")
                try await site.order("orders/2.order", "--action revoke")
                try await site.pollOnce(exits: 1)
                try await site.overview().prints("the agent cannot reach the cluster", "was revoked by order 2")
            }
        }

        @Test func `a scheduled order with aliases, unknown inputs or local uploads is rejected`() async throws {
            try await SSHClusterFixture.takingOrders { site in
                let make =
                    "order make patches.yaml --action maintain --reports \(SSHClusterFixture.reports) --file x.order"
                try await site.order("orders/1.order", "--action check")
                try await site.pollOnce()
                let names = try AnonymizedNameMap(text: site.scratch.text("state/agent/names-2.tsv"))
                let alias = try #require(names?.alias(of: "bystander"))
                try site.writeEntry("selector: role!=\(alias)")
                try await site.run(make, exits: 1).says(
                    "contains `\(alias)`, a placeholder from an anonymized snapshot"
                )
                try site.scratch.write("damaged", to: "\(SSHClusterFixture.reports)/00000002-snapshot.json.gz")
                try await site.run(make).complains(
                    "the node selector was not checked, because the site's snapshot could not be read",
                    "00000002-snapshot.json.gz"
                )
                // Without the snapshot, the sender cannot detect the alias. The agent rejects the order instead.
                try site.scratch.remove("\(SSHClusterFixture.reports)/00000002-snapshot.json.gz")
                try await site.order("orders/2.order", "patches.yaml --action maintain")
                try site.configure(SSHClusterFixture.alwaysOpenWindow)
                try await site.pollOnce().says(
                    "refused",
                    "contains `\(alias)`, a placeholder from an anonymized snapshot"
                )
                #expect(site.maintainedNodes.isEmpty)

                try site.writeEntry("inputs: {SERVICE: x}")
                try await site.run(make, exits: 1).says("SERVICE")
                let upload = "inputs: {FILE: {}}\nsteps: [{name: send, upload: {file: '${FILE}', to: /var/tmp/x}}]"
                try site.scratch.write("name: count\n\(upload)\n", to: "count.yaml")
                try site.writeEntry("inputs: {FILE: x.deb}")
                try await site.run(make, exits: 1).says("uploads x.deb, but a standing order cannot include files")
                try site.writeEntry("inputs: {FILE: /srv/x.deb}")
                try await site.run(make, exits: 1).says("orders.uploadFolders")
                try site.scratch.replace("orders: {", with: "orders: {uploadFolders: [/srv], ", in: "evenkeel.yaml")
                try await site.pollOnce()
                try await site.run(make).says("make sure that /srv/x.deb exists at the site")
                try site.writeEntry("selector: gpu=p100")
                #expect(try await site.run(make).errors == "")
            }
        }

        @Test func `a report replaces the previous one, unless that one contains news`() async throws {
            try await SSHClusterFixture.takingOrders { site in
                let first = try site.scratch.text("\(SSHClusterFixture.reports)/00000001.json")
                for _ in 1...2 { try await site.pollOnce() }
                #expect(try site.reportFiles == ["00000001.json"])
                #expect(try site.scratch.text("\(SSHClusterFixture.reports)/00000001.json") != first)
                try await site.order("orders/1.order", "--action check", signers: ["mallory"])
                for _ in 1...3 { try await site.pollOnce() }
                #expect(try site.reportFiles == ["00000001.json", "00000002.json", "00000003.json"])
                try await site.overview().prints("1.order: the order has too few valid signatures (0 of 2 required)")
            }
        }

        @Test func `a poll without changes makes no Git commit`() async throws {
            try await SSHClusterFixture.takingOrders(from: "box.git") { site in
                for _ in 1...2 { try await site.pollOnce() }
                try await site.shell(#"test "$(git -C box.git rev-list --count reports)" = 1"#)
            }
        }

        @Test func `with --signers, only reports signed by their own site are trusted`() async throws {
            try await SSHClusterFixture.takingOrders { site in
                let key = try site.scratch.text("kim.pub")
                try site.scratch.write("customer-a \(key)", to: "sites")
                try site.scratch.write("customer-b \(key)", to: "others")
                let make = "order make --action check --reports \(SSHClusterFixture.reports) --file x.order --signers"
                try await site.run("sites reports --signers sites").prints("good")
                try await site.run("\(make) sites").prints("order 1")
                try await site.run("\(make) others", exits: 1).says("00000001.json is not signed by customer-a")

                let forged = "\(SSHClusterFixture.reports)/00000002.json"
                try site.scratch.copy("\(SSHClusterFixture.reports)/00000001.json", to: forged)
                try site.scratch.replace(#""number" : 1"#, with: #""number" : 2"#, in: forged)
                try site.scratch.replace(#""serial" : 0"#, with: #""serial" : 77"#, in: forged)
                try await site.run("\(make) sites", exits: 1).says("00000002.json is not signed by customer-a")
                let json = try await site.run("sites reports --signers sites --output json", exits: 1)
                    .prints("the last report is not signed with the site's key").json
                #expect(json.array?.first?.at("serial") == 0)
            }
        }
    }
}
