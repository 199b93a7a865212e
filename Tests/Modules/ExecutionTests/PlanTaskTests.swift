import ClusterModel
import Config
import Execution
import PlanModel
import Planning
import Testing

/// Tests where the steps that run once stand in a plan.
struct PlanTaskTests {
    /// Returns the waves and tasks of an upgrade from 1.32 to 1.34, in the order of a run.
    private func order(once: String) throws -> [String] {
        var nodes = ["cp", "worker"].map { Node(name: $0, allocatable: ResourceAmounts(cpu: 4000, pods: 10)) }
        nodes[0].labels = ["node-role.kubernetes.io/control-plane": ""]
        for index in nodes.indices { nodes[index].kubeletVersion = Version("1.32.3") }
        var cluster = Cluster(nodes: nodes, pods: [], workloads: [], budgets: [])
        cluster.upgradeCheckData.isKubeadm = true
        var request = PlanRequest(purpose: .upgrade(to: try #require(Version("1.34.3"))))
        request.intermediateVersions = [try #require(Version("1.33.4"))]
        var plan = Planner(
            cluster: cluster,
            policy: MaintenancePolicy(),
            request: request,
            createdAt: RunSimulation.start
        ).plan()
        let text = """
            name: a
            inputs: {SNAPSHOT_DIR: {default: none}}
            steps: [{name: s, run: x}]
            once: [{name: once, run: x, \(once)}]
            """
        try plan.addTasks(of: Playbook.load(file: "p.yaml", text: text), in: cluster)
        var (tasks, lines) = (plan.tasks[...], [String]())
        for index in 0...plan.waves.count {
            while let task = tasks.first, task.isDue(before: plan.waves[index...], controlPlane: plan.controlPlaneNodes)
            {
                lines.append("\(task.fromVersion?.minor ?? 0)>\(task.version?.minor ?? 0)")
                tasks.removeFirst()
            }
            lines += plan.waves.dropFirst(index).first?.nodes ?? []
        }
        return lines
    }

    @Test(arguments: [
        ("when: beforeFirstNode", "32>33 cp worker cp worker"),
        ("when: afterControlPlane", "cp worker cp 33>34 worker"),
        ("when: afterLastNode", "cp worker cp worker 33>34"),
        ("when: beforeFirstNode, minors: each", "32>33 cp worker 33>34 cp worker"),
        ("when: afterControlPlane, minors: each", "cp 32>33 worker cp 33>34 worker"),
        ("when: afterLastNode, minors: each", "cp worker 32>33 cp worker 33>34"),
        ("when: beforeFirstNode, minors: [1.34]", "cp worker 33>34 cp worker"),
        ("when: afterLastNode, minors: [1.35]", "cp worker cp worker"),
    ])
    func `a step runs at its point of each minor that it names`(once: String, expected: String) throws {
        #expect(try order(once: once).joined(separator: " ") == expected)
    }
}
