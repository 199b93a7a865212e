import ClusterModel
import Foundation
import Simulation
import Testing

extension ClusterFixture {
    /// Returns the maintenance conditions of each node, by node name.
    fileprivate func conditions(onlyTrue: Bool = true) async -> [String: [String]] {
        let types = ["MaintenancePlanned", "MaintenanceInProgress", "DrainInProgress", "Drained"]
        return await nodes().reduce(into: [:]) { all, node in
            let shown = node.at("status.conditions").items.filter { !onlyTrue || $0.at("status") == "True" }
            let own = shown.compactMap { $0.at("type").string }.filter(types.contains).sorted()
            if !own.isEmpty { all[node.at("metadata.name").string ?? ""] = own }
        }
    }
}

extension RunFeatureTests {
    /// Tests the node conditions and Kubernetes Events that a run publishes.
    struct MaintenanceConditionTests {
        private static var cluster: FakeKubernetes {
            var cluster = SSHClusterFixture.cluster()
            cluster.options.serverVersion = Version(major: 1, minor: 37, patch: 0)
            return cluster
        }

        @Test func `nodes have conditions during maintenance, and workloads get events about moved pods`() async throws
        {
            try await SSHClusterFixture.planned(script: SSHClusterFixture.waiting, cluster: Self.cluster) { site in
                try await site.whileStepWaits { node in
                    // The conditions are written in the background, so wait for them.
                    while await site.conditions()[node] != ["Drained", "MaintenanceInProgress"] {
                        try await Task.sleep(for: .milliseconds(20))
                    }
                    let shown = await site.conditions()
                    #expect(
                        shown.values.contains(["MaintenancePlanned"]) && shown[SSHClusterFixture.bystander] == nil,
                        "\(shown)"
                    )
                }
                #expect(await site.conditions().isEmpty)
                let events = await site.events("MovedForMaintenance")
                let web = try #require(events.first { $0.at("involvedObject.name") == "web" })
                #expect(web.at("involvedObject.kind") == "Deployment" && web.at("metadata.namespace") == "shop")
                #expect(web.at("involvedObject.uid").string?.isEmpty == false)
            }
        }

        @Test func `the conditions of a killed run are removed when the resumed run finishes`() async throws {
            try await SSHClusterFixture.planned(cluster: Self.cluster) { site in
                try await site.kill("run plan.json --verbose", at: ": uncordoned")
                #expect(await !site.conditions().isEmpty)
                try await site.finish("run plan.json")
                #expect(await site.conditions().isEmpty)
            }
        }

        @Test func `a manually drained node has the Drained condition until it is uncordoned`() async throws {
            try await APIOnlyFixture.with(cluster: Self.cluster) { site in
                try await site.run("drain worker-1")
                #expect(await site.conditions(onlyTrue: false) == ["worker-1": ["Drained"]])
                try await site.run("uncordon worker-1")
                #expect(await site.conditions(onlyTrue: false).isEmpty)
            }
        }
    }
}
