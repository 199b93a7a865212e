import Foundation
import Simulation
import Subprocess
import Testing

private let kubectlPath = (ProcessInfo.processInfo.environment["PATH"] ?? "").split(separator: ":")
    .map { "\($0)/kubectl" }.first { FileManager.default.isExecutableFile(atPath: $0) }

extension EndToEndTests {
    /// Compares `evenkeel drain` with `kubectl drain` on a node with 100 pods and 20 PDBs. Runs only in `make soak`,
    /// and needs kubectl.
    @Suite(.enabled(if: SoakTestSettings.runs > 0 && kubectlPath != nil, "set EVENKEEL_SOAK, and install kubectl"))
    struct DrainComparisonTests {
        private static let node = "full"

        /// Returns a cluster with 20 apps of five pods each, all on one node. Each app has a PDB with `maxUnavailable:
        /// 1`.
        private static func cluster() -> FakeKubernetes {
            var options = FakeKubernetesOptions()
            options.startDelay = .milliseconds(200) ... .milliseconds(600)
            options.readyDelay = .milliseconds(200) ... .milliseconds(600)
            options.stopDelay = .milliseconds(500) ... .milliseconds(1500)
            var cluster = FakeKubernetes(seed: 5, startingAt: SSHClusterFixture.now, options: options)
            cluster.create(.node(name: node, zone: "a"))
            for app in 0..<20 {
                let name = "app\(app)"
                cluster.create(.deployment("shop", name, replicas: 5, pod: FakePodTemplate(cpu: "10m", memory: "16Mi")))
                cluster.create(.budget("shop", name, maxUnavailable: 1))
            }
            cluster.advanceUntilIdle()
            for number in 1...4 { cluster.create(.node(name: "spare-\(number)", zone: "b")) }
            cluster.advanceUntilIdle()
            return cluster
        }

        private func drain(
            _ body: (APIOnlyFixture) async throws -> Void
        ) async throws -> (time: Duration, requests: Int) {
            var figures = (time: Duration.zero, requests: 0)
            try await APIOnlyFixture.with(cluster: Self.cluster()) { site in
                #expect(await site.pods(on: Self.node).count == 100)
                let before = await site.server.withCluster { $0.requestCount }
                let start = ContinuousClock.now
                try await body(site)
                let after = await site.server.withCluster { $0.requestCount }
                figures = (start.duration(to: .now), after - before)
                #expect(await site.pods(on: Self.node).isEmpty)
            }
            return figures
        }

        @Test func `evenkeel drain takes no longer than kubectl drain and sends fewer requests`() async throws {
            let ours = try await drain { try await $0.run("drain \(Self.node)") }
            let theirs = try await drain { site in
                let home = site.scratch.folder
                let kubectl = EvenkeelProcess(folder: home, variables: ["HOME": home], program: kubectlPath)
                let options = "--kubeconfig kubeconfig --ignore-daemonsets --delete-emptydir-data"
                try await kubectl.run("drain \(Self.node) \(options)".unwrapped).ends(.exited(0))
            }
            print("evenkeel: \(ours); kubectl: \(theirs)")
            #expect(ours.time <= theirs.time)
            #expect(ours.requests < theirs.requests)
        }
    }
}
