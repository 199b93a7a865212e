import ClusterModel
import Foundation
import Simulation
import TestServers
import TestSupport
import Testing

/// The cluster of `evenkeel demo`, on which the releases have written the folders of `Tests/Fixtures/Released`.
///
/// One of those folders is the state folder `state`.
struct OldReleaseFixture: ClusterFixture {
    /// A daily maintenance window, given in minutes from the start of the test.
    struct Window {
        var text: String
        var closing: Instant

        init(from opening: Int64, to closing: Int64) {
            let now = SSHClusterFixture.now.milliseconds / 60_000
            func time(_ minute: Int64) -> String { String(format: "%02d:%02d", minute / 60 % 24, minute % 60) }
            text = "daily \(time(now + opening))-\(time(now + closing))"
            self.closing = Instant(milliseconds: (now + closing) * 60_000)
        }
    }

    let scratch: ScratchFolder
    let server: FakeAPIServer
    /// The port of the sshd.
    let port: Int

    /// One release for each version of the stored formats.
    static let releases = ["56e6140", "1260579e", "82bf5c7f", "c9510a55"]

    /// With the demo's seed, the cluster and its nodes get the same UIDs as in the stored records.
    private static let seed: UInt64 = 1

    static func with(
        state: String,
        of release: String = "1260579e",
        _ body: (OldReleaseFixture) async throws -> Void
    ) async throws {
        try await ScratchFolder.with { scratch in
            let released = "Tests/Fixtures/Released"
            try Project.copy("\(released)/\(release)/\(state)", to: scratch.path("state"))
            for name in ["site", "playbook.yaml", "plan-killed.json", "campaign-configmap.json"] {
                let path = "\(released)/\(release)/\(name)"
                if FileManager.default.fileExists(atPath: Project.file(path).path) {
                    try Project.copy(path, to: scratch.path(name))
                }
            }
            try await TestSSHServer.with(scratch, addresses: (1...12).map { "127.0.77.\($0)" }) { sshd in
                let cluster = FakeKubernetes.demo(
                    seed: seed,
                    startingAt: SSHClusterFixture.now,
                    options: SSHClusterFixture.cluster().options
                )
                try await OldReleaseFixture(scratch: scratch, server: FakeAPIServer(cluster: cluster), port: sshd.port)
                    .serve(body)
            }
        }
    }

    /// Overwrites the settings file with the connection settings and these lines.
    func writeSettings(_ lines: String) throws {
        let login = "user: \(NSUserName()), port: \(port), identity: client_key, knownHosts: known_hosts, become: none"
        let text = "cluster: practice\nkubernetes: {kubeconfig: kubeconfig}\nssh: {\(login)}\n\(lines)\n"
        try scratch.write(text, to: "evenkeel.yaml")
    }

    /// Returns the JSON output of `evenkeel status`.
    func status() async throws -> FakeAPIJSONValue {
        try await run("status --output json --state-dir state", exits: nil).json
    }

    /// Returns the successful eviction requests.
    func evictions() async -> [String] { await writes().filter { $0.hasSuffix("/eviction") } }
}
