import ClusterModel
import Reporting
import Rollout

/// A run with 300 nodes in 60 waves. Of its 200 workloads, 120 were disrupted.
enum LargeRunFixture {
    private static let objectives = (0..<6).map { WorkloadSLO("team-\($0)", 0.9995, over: 30 * 86_400) }
    static let report = AvailabilityReport([journal], objectives: objectives)

    private static var journal: TestJournal {
        let waves = (0..<60).map { wave in (1...5).map { "worker-\(wave * 5 + $0).rack-\(wave % 12).example" } }
        var journal = TestJournal(waves: waves)
        for number in 0..<200 { journal.workload(workload(number), of: number < 60 ? 4 : 1, [0: number < 60 ? 4 : 1]) }
        for number in 0..<60 { journal.budget(budget(number), over: [workload(number)], of: 3, [0: 4]) }
        for (index, nodes) in waves.enumerated() {
            let start = Double(index) * 360
            journal.add([start + 1: .waveAdmitted(wave: index + 1, healthy: [])])
            for (position, node) in nodes.enumerated() {
                addMaintenance(node, from: start + 2 + Double(position) * 3, in: &journal)
            }
            addDisruption(index * 2, &journal, at: start + 5)
            addDisruption(index * 2 + 1, &journal, at: start + 30)
            journal.add([start + 350: .waveFinished(wave: index + 1)])
        }
        journal.add([60 * 360: .finished])
        return journal
    }

    private static func addMaintenance(_ node: String, from start: Double, in journal: inout TestJournal) {
        journal.add([start: .cordoned(node: node), start + 70: .drained(node: node)])
        for (index, step) in ["download", "packages", "kubelet"].enumerated() {
            journal.add([start + 120 + Double(index) * 60: .step(step, index, on: node)])
        }
        journal.add([start + 260: .verified(node: node), start + 262: .uncordoned(node: node)])
    }

    /// The first 60 workloads each drop below their PDB three times. The next 60 each lose their only pod once.
    private static func addDisruption(_ number: Int, _ journal: inout TestJournal, at start: Double) {
        let length = 4 + Double(number * 7 % 50)
        guard number < 60 else { return journal.workload(workload(number), of: 1, [start: 0, start + length: 1]) }
        for time in [start, start + 9000, start + 12_000] {
            journal.budget(budget(number), over: [workload(number)], of: 3, [time: 2, time + length: 4])
        }
    }

    private static func workload(_ number: Int) -> WorkloadID {
        .deployment("service-\(number)", in: "team-\(number % 12)")
    }

    private static func budget(_ number: Int) -> BudgetID {
        BudgetID(namespace: "team-\(number % 12)", name: "service-\(number)")
    }
}
