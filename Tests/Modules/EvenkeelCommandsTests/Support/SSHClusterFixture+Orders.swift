import Foundation
import Testing

/// A practice cluster whose settings take orders, and people who sign them.
extension SSHClusterFixture {
    /// Where the reports of this site come in.
    static let reports = "reports/customer-a"
    static let pollOnce = "agent --once --state-dir state"

    /// Runs `body` at a site that takes orders from the folder `orders`, or from the repository `box.git`.
    static func takingOrders(
        from: String = "orders",
        script: String = countingScript,
        _ body: (SSHClusterFixture) async throws -> Void
    ) async throws {
        try await with(script: script) { site in
            try await site.takeOrders(from: from)
            if from == "box.git" { try await site.shell("git clone --quiet -b reports box.git reports") }
            try await body(site)
        }
    }

    /// Kim and Lee may sign orders, both of them must, and Mallory may not. The first look tells the cluster's identity.
    func takeOrders(from: String = "orders", reports: String = "reports") async throws {
        let script = """
            mkdir -p orders
            for name in kim lee mallory; do ssh-keygen -q -t ed25519 -N '' -C $name -f $name; done
            for name in kim lee; do printf '%s namespaces="order@evenkeel" ' $name; cut -d' ' -f1,2 $name.pub; done > signers
            git init --quiet --bare box.git
            git init --quiet -b orders work && cd work && git config user.name kim && git config user.email kim@x
            """
        try await shell(script)
        let places = #"from: "\#(from)", reports: "\#(reports)""#
        try configure("orders: {site: customer-a, \(places), signers: signers, approvals: 2, key: kim, every: 1s}")
        try await pollOnce()
    }

    /// - Parameter site: the options that say which site it is for.
    func order(
        _ file: String,
        _ what: String = "plan.json",
        for site: String = "--reports \(SSHClusterFixture.reports)",
        signers: [String] = ["kim", "lee"],
        sourceLocation: SourceLocation = #_sourceLocation
    ) async throws {
        try await run("order make \(what) \(site) --file \(file)", sourceLocation: sourceLocation)
        for name in signers { try await run("order sign \(file) --key \(name)", sourceLocation: sourceLocation) }
    }

    /// Writes `next`, a program that is no other than ours but has a digest of its own. It notes each start in `next.log`.
    func writeProgram(_ body: String = #"exec "$PROGRAM" "$@""#) throws {
        let lines = [
            "#!/bin/sh", "PROGRAM='\(try EvenkeelProcess.path)'", "echo \"$*\" >> '\(scratch.path("next.log"))'", body,
        ]
        try scratch.write(lines.joined(separator: "\n") + "\n", to: "next")
    }

    /// Puts a bundle that makes `next` the agent's program into the folder that the agent looks at.
    func orderSelfUpdate(within limit: String = "60s") async throws {
        try await order("1.order", "--action renew --program next --report-within \(limit)")
        try await run("bundle 1.order --file orders/1.bundle")
    }

    /// Brings what lies in `work` to the branch that the agent looks at.
    func pushOrders() async throws {
        try await shell("cd work && git add . && git commit --quiet -m order && git push --quiet ../box.git orders")
    }

    @discardableResult
    func pollOnce(
        exits code: Int32 = 0,
        sourceLocation: SourceLocation = #_sourceLocation
    ) async throws -> EvenkeelProcess.CommandOutput {
        try await run(Self.pollOnce, exits: code, sourceLocation: sourceLocation)
    }

    /// What the vendor sees of the site now.
    func overview(_ options: String = "") async throws -> EvenkeelProcess.CommandOutput {
        if scratch.has("reports/.git") { try await shell("git -C reports pull --quiet") }
        return try await run("sites reports \(options)", exits: nil)
    }

    /// The pictures of the cluster among the reports.
    func snapshots() throws -> [String] {
        try scratch.names(in: Self.reports).filter { $0.hasSuffix("snapshot.json.gz") }
    }
}
