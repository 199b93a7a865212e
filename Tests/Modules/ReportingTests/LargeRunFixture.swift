import ClusterModel
import Reporting
import Rollout

/// A night of 300 nodes in 60 waves, of which 120 workloads felt something and 80 did not.
enum LargeRunFixture {
    private static let objectives = (0..<6).map { NamedObjective("team-\($0)", 0.9995, over: 30 * 86_400) }
    static let report = PeriodReport([story], objectives: objectives)

    private static var story: TestJournal {
        let waves = (0..<60).map { wave in (1...5).map { "worker-\(wave * 5 + $0).rack-\(wave % 12).example" } }
        var story = TestJournal(waves: waves)
        for number in 0..<200 { story.workload(workload(number), of: number < 60 ? 4 : 1, [0: number < 60 ? 4 : 1]) }
        for number in 0..<60 { story.budget(budget(number), over: [workload(number)], of: 3, [0: 4]) }
        for (index, nodes) in waves.enumerated() {
            let start = Double(index) * 360
            story.add([start + 1: .waveAdmitted(wave: index + 1, healthy: [])])
            for (place, node) in nodes.enumerated() { service(node, from: start + 2 + Double(place) * 3, in: &story) }
            disturb(index * 2, &story, at: start + 5)
            disturb(index * 2 + 1, &story, at: start + 30)
            story.add([start + 350: .waveFinished(wave: index + 1)])
        }
        story.add([60 * 360: .finished])
        return story
    }

    private static func service(_ node: String, from start: Double, in story: inout TestJournal) {
        story.add([start: .cordoned(node: node), start + 70: .drained(node: node)])
        for (index, step) in ["download", "packages", "kubelet"].enumerated() {
            story.add([start + 120 + Double(index) * 60: .step(step, index, on: node)])
        }
        story.add([start + 260: .verified(node: node), start + 262: .uncordoned(node: node)])
    }

    /// The first sixty have a budget that is broken, three times in the night; the next sixty one pod that is away.
    private static func disturb(_ number: Int, _ story: inout TestJournal, at start: Double) {
        let length = 4 + Double(number * 7 % 50)
        guard number < 60 else { return story.workload(workload(number), of: 1, [start: 0, start + length: 1]) }
        for time in [start, start + 9000, start + 12_000] {
            story.budget(budget(number), over: [workload(number)], of: 3, [time: 2, time + length: 4])
        }
    }

    private static func workload(_ number: Int) -> WorkloadID {
        .deployment("service-\(number)", in: "team-\(number % 12)")
    }

    private static func budget(_ number: Int) -> BudgetID {
        BudgetID(namespace: "team-\(number % 12)", name: "service-\(number)")
    }
}
