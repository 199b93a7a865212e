import BuiltInPlaybooks
package import ClusterModel
import Config
package import NodeAPI

/// The updates that a machine's own package lists offer. Packages on hold do not count.
package struct PendingPackageUpdates: Hashable, Sendable, Codable {
    package var packages: [String]
    /// The security updates among them. Nil if no package source marks these.
    package var security: [String]?
    /// When the oldest package list was refreshed.
    package var listedAt: Instant

    /// Parses the output of ``script``. Nil if the machine has no current package lists.
    init?(_ output: String) {
        let lines = output.split(whereSeparator: \.isNewline).map { $0.split(separator: "\t").map(String.init) }
        guard let updates = lines.first(where: { $0.first == "updates" }),
            let seconds = updates.dropFirst().first.flatMap({ UInt32($0) })
        else { return nil }
        packages = Array(updates.dropFirst(2))
        security = lines.first { $0.first == "security" }.map { Array($0.dropFirst()) }
        listedAt = Instant(milliseconds: Int64(seconds) * 1_000)
    }

    /// A package manager can wait for a lock, so it gets less time than the other facts.
    static let script = """
        timeout 20 sh 2>/dev/null <<'EVENKEEL_LIBRARY'
        export LC_ALL=C PATH="${PATH:-/usr/bin:/bin}:/usr/sbin:/sbin"
        \(library)
        print_pending_updates </dev/null
        EVENKEEL_LIBRARY
        """

    private static var library: String {
        PlaybookShellLibrary.names(withNeedsOf: "pending-updates")
            .compactMap { BuiltInPlaybooks.text(of: "library/\($0).sh") }.joined(separator: "\n")
    }
}

extension SSHNodeShell {
    /// Like ``facts(of:timeout:)``, but also asks the package manager, which takes longer than all else.
    package func factsWithUpdates(of node: NodeSSHTarget, timeout: Duration = .seconds(30)) async throws -> NodeFacts {
        let answer = try await send(PendingPackageUpdates.script, purpose: "list updates", to: node, timeout: timeout)
        var facts = try await facts(of: node, timeout: timeout)
        facts.pendingUpdates = PendingPackageUpdates(answer.output)
        return facts
    }
}
