import Foundation
import Testing

extension SSHClusterFixture {
    fileprivate func limitOrders(_ keys: String) throws {
        try scratch.replace("orders: {", with: "orders: {\(keys), ", in: "evenkeel.yaml")
    }

    /// Lets orders upload from the working folder, and tells the desk.
    fileprivate func allowUploads() async throws {
        try limitOrders("uploadFolders: [.]")
        try await pollOnce()
    }

    /// Plans a playbook that uploads a file or a folder to `sent`.
    fileprivate func planUpload(_ source: String) async throws {
        let step = "{name: send, upload: {\(source), to: \(scratch.path("sent"))}}"
        try scratch.write("{name: send, steps: [\(step)]}", to: "count.yaml")
        try await savePlan("maintenance --node worker-1 --playbook count.yaml")
    }
}

extension UnattendedTests {
    /// Tests the answers of "What an order can do" in `docs/security.md`. `OperatorStepPermissionTests` has one more.
    struct OrderLimitTests {
        @Test func `a new program is shown first, and is refused unless the site allows it, also at the desk`()
            async throws
        {
            try await SSHClusterFixture.takingOrders(allowsPrograms: true) { site in
                try site.writeProgram()
                try await site.orderSelfUpdate()
                let shown = try await site.run("order show 1.order").output.split(separator: "\n")
                #expect(shown[1].hasPrefix("THIS ORDER REPLACES THE AGENT BINARY"))
                try site.scratch.replace(", allowPrograms: true", with: "", in: "evenkeel.yaml")
                try await site.pollOnce().says("refused", "orders.allowPrograms")
                #expect(!site.scratch.has("next.log"))
                try await site.run(
                    "order make --action renew --program next --reports \(SSHClusterFixture.reports) -o 2.order",
                    exits: 1
                )
                .says("the site would reject this order")
            }
        }

        @Test func `an order is made despite an agent of release 1.1, and its site is named`() async throws {
            try await SSHClusterFixture.takingOrders { site in
                let report = """
                    {"apiVersion": "evenkeel/v1", "kind": "SiteReport", "site": "old", "number": 1, "at": 1800000000000,
                     "release": "1.1.0", "clusterName": "c", "identity": "id", "serial": 0, "refusals": [],
                     "silentAfterSeconds": 7200}
                    """
                try site.scratch.makeFolder("reports/old").write(report, to: "00000001.json")
                try await site.run("order make --action pause --reports reports/old -o 1.order")
                    .says("old: the site's agent is too old for this order")
            }
        }

        @Test func `secrets of the site are not uploaded under any name, unless the site allows the file`() async throws
        {
            try await SSHClusterFixture.takingOrders { site in
                try site.scratch.write("TOKEN=wolves\n", to: "secrets", mode: 0o600)
                try site.configure("secrets: secrets")
                try await site.allowUploads()
                try await site.planUpload("file: \(site.scratch.path("wanted"))")
                try await site.order("orders/1.order")
                try await site.run("order show orders/1.order").prints("The order uploads these site files")
                for way in [
                    "cp client_key", "cp kubeconfig", "ln -s evenkeel.yaml", "ln -s state/agent/agent.json",
                    "ln secrets",
                ] {
                    try await site.shell("rm -f wanted; \(way) wanted")
                    try await site.pollOnce().says("refused 1.order:", "this site treats the file as a secret")
                }
                #expect(!site.scratch.has("sent"))
                try site.limitOrders("allowedFiles: [secrets]")
                try await site.pollOnce()
                #expect(site.scratch.lines("sent") == ["TOKEN=wolves"])
            }
        }

        @Test func `a key in a folder of a standing order is stopped when the run reads it`() async throws {
            try await SSHClusterFixture.takingOrders { site in
                try await site.allowUploads()
                try await site.shell("mkdir files; cp client_key files/a")
                try await site.planUpload("folder: \(site.scratch.path("files"))")
                try site.configure(#"windows: ["daily 00:00-24:00"]"#)
                try site.scratch.write("maintenance: [{playbook: count.yaml, selector: role!=bystander}]", to: "m.yaml")
                try await site.order("orders/1.order", "m.yaml --action maintain")
                try await site.run(SSHClusterFixture.pollOnce, exits: nil).says("this site treats the file as a secret")
                #expect(!site.scratch.has("sent"))
            }
        }

        @Test func `by default, a site takes only the files of a bundle`() async throws {
            try await SSHClusterFixture.takingOrders { site in
                try site.scratch.write("plain\n", to: "a.conf")
                try await site.planUpload("file: \(site.scratch.path("a.conf"))")
                try await site.order("orders/1.order")
                try await site.pollOnce().says("refused 1.order:", "orders.uploadFolders")
                try await site.planUpload("file: \(site.scratch.path("only-at-the-site"))")
                try await site.run("order make plan.json --reports \(SSHClusterFixture.reports) -o x.order", exits: 1)
                    .says("the site would reject this order", "orders.uploadFolders")
                try await site.planUpload("file: a.conf")
                try await site.order("2.order", "plan.json --serial 2")
                try await site.run("bundle 2.order --file orders/2.bundle")
                try await site.pollOnce()
                #expect(site.scratch.lines("sent") == ["plain"])
            }
        }

        @Test func `the desk names links and pipes, and refuses a path that leads upwards`() async throws {
            try await SSHClusterFixture.with { site in
                try await site.shell(
                    "mkdir files; echo a >files/a; ln -s a files/b; ln -s ../kubeconfig files/c; mkfifo files/d"
                )
                let make = "order make plan.json --cluster-id a --serial 1 -o 1.order"
                try await site.planUpload("folder: files")
                try await site.run(make).says("files/c is a symlink to a path outside", "files/d is a pipe").omits(
                    "files/b"
                )
                try await site.planUpload("file: files/../files/a")
                try await site.run(make, exits: 1).says("the site would reject this order")
            }
        }

        @Test func `a script gets only the secrets that the site has, and its report has none of their forms`()
            async throws
        {
            let script = #"echo "has $TOKEN $(printf %s "$TOKEN" | base64) end"; exit 1"#
            try await SSHClusterFixture.takingOrders(script: script) { site in
                try site.requireToken("wolves")
                try await site.plan()
                try await site.order("orders/1.order")
                try await site.run("order show orders/1.order").prints("site secrets: TOKEN")
                try await site.pollOnce().says("TOKEN")
                try site.configure("secrets: secrets")
                try await site.order("orders/2.order")
                try await site.pollOnce()
                try await site.overview("--output json").prints("has ••• ••• end")

                try site.scratch.replace(#"reports: "reports", "#, with: "", in: "evenkeel.yaml")
                try await site.order("orders/3.order", "--action check")
                let sent = try site.scratch.names(in: SSHClusterFixture.reports)
                try await site.pollOnce().says("order 3 (action: check)")
                #expect(try site.scratch.names(in: SSHClusterFixture.reports) == sent)
            }
        }
    }
}
