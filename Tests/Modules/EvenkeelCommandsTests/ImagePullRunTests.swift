import Simulation
import Testing

extension RunFeatureTests {
    /// Tests that runs and drains let other nodes pull the images of a last healthy pod before it leaves.
    struct ImagePullRunTests {
        private static let image = "registry.example.com/solo:1.4.2"

        /// The only pod of `solo` runs on worker-1, and can move only to worker-2, which lacks its image.
        private static func cluster(
            secrets: FakeAPIJSONValue = [],
            _ change: (inout FakeAPIFaults) -> Void = { _ in }
        ) -> FakeKubernetes {
            var cluster = SSHClusterFixture.cluster()
            let spec: FakeAPIJSONValue = [
                "nodeSelector": ["topology.kubernetes.io/zone": "a"], "imagePullSecrets": secrets,
            ]
            cluster = cluster.adding([.deployment("shop", "solo", replicas: 1, pod: FakePodTemplate(spec: spec))])
            cluster.setImages(node: "worker-1", [image])
            cluster.setImages(node: "worker-2", [])
            change(&cluster.faults)
            return cluster
        }

        private func pullPods(_ site: SSHClusterFixture) async -> [String] {
            await site.server.withCluster { $0.objects(.pod).map(\.key.name).filter { $0.hasPrefix("evenkeel-pull") } }
        }

        private func hasMovedSolo(_ site: SSHClusterFixture) async -> Bool {
            await site.writes().contains { $0.contains("/pods/solo-") }
        }

        @Test func `a node whose last pod would not come back is passed over, until the image is there`() async throws {
            var cluster = Self.cluster { $0.lostImages = [Self.image] }
            // The turn of worker-1 comes just after the uncordon of worker-2, which then still has the cordon's taint.
            cluster.options.taintDelay = .seconds(1) ... .seconds(1)
            try await SSHClusterFixture.planned(cluster: cluster) { site in
                try await site.run("run plan.json", exits: 4)
                    .says(
                        "worker-1: stays in service",
                        "worker-2 cannot pull image \(Self.image)",
                        "ImagePullBackOff"
                    )
                await site.expectMaintained(["worker-2", "worker-3", "worker-4"])
                #expect(await !hasMovedSolo(site))
                #expect(await pullPods(site) == [])
                await site.server.withCluster { $0.setImages(node: "worker-2", [Self.image]) }
                try await site.finish()
            }
        }

        @Test func `an image is pulled with its secrets, and a pull pod of a killed run is deleted`() async throws {
            let cluster = Self.cluster(secrets: [["name": "login"]]) { $0.privateImages = [Self.image] }
            try await SSHClusterFixture.planned(cluster: cluster) { site in
                let labels: FakeAPIJSONValue = ["app.kubernetes.io/name": "evenkeel-pull"]
                let leftover: FakeAPIJSONValue = [
                    "metadata": ["name": "evenkeel-pull-worker-3", "labels": labels],
                    "spec": ["nodeName": "worker-3", "containers": [["name": "image-1", "image": "i"]]],
                ]
                await site.send("POST", "/api/v1/namespaces/data/pods", leftover)
                #expect(await pullPods(site) == ["evenkeel-pull-worker-3"])
                try await site.finish("run plan.json").says("worker-2: pre-pulled the image for shop/solo in")
                #expect(await pullPods(site) == [])
            }
        }

        @Test func `of several images that one pod pulls, only the lost one counts as failed`() async throws {
            var cluster = Self.cluster { $0.lostImages = [Self.image] }
            let zone = FakePodTemplate(spec: ["nodeSelector": ["topology.kubernetes.io/zone": "a"]])
            cluster = cluster.adding(["a", "b", "c"].map { .deployment("shop", $0, replicas: 1, pod: zone) })
            try await SSHClusterFixture.with(cluster: cluster) { site in
                try #require(
                    await site.pods(on: "worker-1").contains { name in
                        ["a-", "b-", "c-"].contains(where: name.hasPrefix)
                    }
                )
                try await site.run("drain worker-1", exits: 4).says(
                    "stays in service because shop/solo-",
                    "pre-pulled the image for"
                )
            }
        }

        @Test func `a drain refuses to evict the last pod that would not come back`() async throws {
            try await SSHClusterFixture.with(cluster: Self.cluster { $0.lostImages = [Self.image] }) { site in
                try await site.run("drain worker-1", exits: 4).says("worker-2 cannot pull image \(Self.image)")
                #expect(await !hasMovedSolo(site))
                #expect(await site.cordoned() == [])
            }
        }

        @Test func `without the right to create pods, a drain says so once and continues`() async throws {
            try await SSHClusterFixture.with(cluster: Self.cluster { $0.forbidsPodCreation = true }) { site in
                let result = try await site.run("drain worker-1")
                #expect(result.errorLines.count { $0.contains("the pre-pull pod was rejected") } == 1)
                #expect(await hasMovedSolo(site))
            }
        }
    }
}
