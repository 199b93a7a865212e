import Foundation
import Testing

/// Helpers for a remote agent that accepts signed orders, and for the people who sign them.
extension SSHClusterFixture {
    /// The folder that receives the reports of this site.
    static let reports = "reports/customer-a"
    static let pollOnce = "agent --once --state-dir state"

    /// Runs `body` with an agent that fetches orders from the folder `orders` or from the repository `box.git`.
    ///
    /// - Parameter allowsPrograms: true if orders may replace the agent.
    static func takingOrders(
        from: String = "orders",
        allowsPrograms: Bool = false,
        script: String = countingScript,
        _ body: (SSHClusterFixture) async throws -> Void
    ) async throws {
        try await with(script: script) { site in
            try await site.takeOrders(from: from, allowsPrograms: allowsPrograms)
            if from == "box.git" { try await site.shell("git clone --quiet -b reports box.git reports") }
            try await body(site)
        }
    }

    /// Configures the agent: Kim and Lee must both sign each order, and Mallory may not sign. The first poll reports
    /// the cluster's identity.
    func takeOrders(from: String = "orders", reports: String = "reports", allowsPrograms: Bool = false) async throws {
        let script = """
            mkdir -p orders
            for name in kim lee mallory; do ssh-keygen -q -t ed25519 -N '' -C $name -f $name; done
            for name in kim lee; do printf '%s namespaces="order@evenkeel" ' $name; cut -d' ' -f1,2 $name.pub; done > signers
            git init --quiet --bare box.git
            git init --quiet -b orders work && cd work && git config user.name kim && git config user.email kim@x
            """
        try await shell(script)
        let places = #"from: "\#(from)", reports: "\#(reports)""# + (allowsPrograms ? ", allowPrograms: true" : "")
        try configure("orders: {site: customer-a, \(places), signers: signers, approvals: 2, key: kim, every: 1s}")
        try await pollOnce()
    }

    /// Creates an order and signs it.
    ///
    /// - Parameter site: the options that select the target site.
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

    /// Writes `next`, a wrapper around the built program with a different digest. The wrapper logs each start in
    /// `next.log`.
    func writeProgram(_ body: String = #"exec "$PROGRAM" "$@""#) throws {
        let lines = [
            "#!/bin/sh", "PROGRAM='\(try EvenkeelProcess.path)'", "echo \"$*\" >> '\(scratch.path("next.log"))'", body,
        ]
        try scratch.write(lines.joined(separator: "\n") + "\n", to: "next")
    }

    /// Puts a bundle into the orders folder that updates the agent's program to `next`.
    func orderSelfUpdate(within limit: String = "60s") async throws {
        try await order("1.order", "--action renew --program next --report-within \(limit)")
        try await run("bundle 1.order --file orders/1.bundle")
    }

    /// Commits the files in `work` and pushes them to the branch that the agent polls.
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

    /// Runs `evenkeel sites`, which shows the vendor the current status of the site.
    func overview(_ options: String = "") async throws -> EvenkeelProcess.CommandOutput {
        if scratch.has("reports/.git") { try await shell("git -C reports pull --quiet") }
        return try await run("sites reports \(options)", exits: nil)
    }

    /// Returns the names of the cluster snapshots in the reports folder.
    func snapshots() throws -> [String] {
        try scratch.names(in: Self.reports).filter { $0.hasSuffix("snapshot.json.gz") }
    }
}
