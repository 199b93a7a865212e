import ClusterModel
import Foundation
import PlanModel
import TestSupport
import Testing

struct PlannedChangesTests {
    private func kind(
        _ system: String,
        _ kernel: String,
        labels: Labels = [:],
        devices: [String: Int64] = [:]
    ) -> String? {
        var node = Node(name: "n", labels: labels, allocatable: ResourceAmounts(extended: devices))
        (node.systemImage, node.kernelVersion) = (system, kernel)
        return Cluster(nodes: [node]).kinds(of: ["n"])["n"]
    }

    @Test
    func `a kind has the system, the kernel's flavor, the role and the hardware, and nothing that a patch changes`() {
        #expect(kind("Ubuntu 22.04.3 LTS", "5.15.0-91-generic") == "worker, Ubuntu 22.04, generic")
        #expect(kind("Ubuntu 22.04.5 LTS", "5.15.0-130-generic") == "worker, Ubuntu 22.04, generic")
        #expect(kind("Rocky Linux 9.4 (Blue Onyx)", "5.14.0-427.13.1.el9_4.x86_64") == "worker, Rocky Linux 9")
        #expect(
            kind("Oracle Linux Server 8.10", "5.15.0-206.153.7.el8uek.x86_64") == "worker, Oracle Linux Server 8, uek"
        )
        #expect(
            kind("Debian GNU/Linux 12 (bookworm)", "6.1.0-18-cloud-amd64") == "worker, Debian GNU/Linux 12, cloud-amd64"
        )
        let labels = [
            "node.kubernetes.io/instance-type": "g5.2xlarge", "node-role.kubernetes.io/ingress": "", "zone": "a",
        ]
        let devices: [String: Int64] = ["nvidia.com/gpu": 2, "hugepages-2Mi": 4, "example.com/gone": 0]
        #expect(kind("", "", labels: labels, devices: devices) == "worker, ingress, g5, nvidia.com/gpu")
    }

    @Test(arguments: 1...UInt64(20))
    func `each machine gets its own updates back from the stored form`(seed: UInt64) throws {
        var random = SplitMix(seed: seed)
        let all = (0..<8).map { PackageUpdate("p\($0 / 2)", from: $0 % 3 == 0 ? nil : "1", to: "\($0)") }
        let lists = Dictionary(
            uniqueKeysWithValues: (0..<12).map { ("n\($0)", all.filter { _ in random.below(3) == 0 }) }
        )
        let data = try JSONEncoder().encode(PlannedUpdates(byNode: lists))
        let read = try JSONDecoder().decode(PlannedUpdates.self, from: data)
        #expect(read.byNode.mapValues(Set.init) == lists.mapValues(Set.init))
    }

    @Test func `a site has tested only the kinds that it has changed, with their versions`() {
        let planned = ChangesByKind(["plain": ["a 2", "b 2"], "gpu": [], "arm": ["a 2"]])
        let rest = planned.subtracting(ChangesByKind(["plain": ["a 2", "b 3"], "arm": ["a 2", "c 1"]]))
        #expect(rest == ChangesByKind(["plain": ["b 2"], "gpu": []]))
    }

    @Test func `no node is the test for one whose updates are unknown`() {
        let updates = PlannedUpdates(byNode: ["a": [PackageUpdate("tool", from: "1", to: "2")], "b": []])
        let groups = TestGroups(PlannedChanges(kinds: [:], updates: updates), nodes: ["a", "b", "c", "d"])
        let passed = ["a", "c"].map(groups.group)
        #expect(["b", "d"].map { groups.isTested(groups.group(of: $0), by: passed) } == [true, false])
    }
}
