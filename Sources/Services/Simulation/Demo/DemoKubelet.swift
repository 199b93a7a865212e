/// Simulates the kubelets of the demo. After the playbook has installed a version on a node, the simulated kubelet
/// reports that version to the fake API server. It starts no pod between the bad patch and its undo.
package struct DemoKubelet: Sendable {
    private let server: FakeAPIServer
    private let folder: DemoTemporaryDirectory

    package init(server: FakeAPIServer, folder: DemoTemporaryDirectory) {
        (self.server, self.folder) = (server, folder)
    }

    /// Runs until the task is cancelled.
    package func run() async throws {
        var reported: [String: String] = [:]
        var broken: Set<String> = []
        var repaired: Set<String> = []
        while true {
            try await ContinuousClock().sleep(for: .milliseconds(200))
            for node in folder.patchedNodes where broken.insert(node).inserted {
                await server.withCluster { $0.setPodNetwork(node: node, works: false) }
                try folder.write("", to: "broken-\(node)")
            }
            for node in folder.undoneNodes where repaired.insert(node).inserted {
                await server.withCluster { $0.setPodNetwork(node: node, works: true) }
            }
            for (node, version) in folder.installedVersions() where reported[node] != version {
                reported[node] = version
                await server.withCluster { $0.setKubeletVersion(node: node, version: version) }
            }
        }
    }
}
