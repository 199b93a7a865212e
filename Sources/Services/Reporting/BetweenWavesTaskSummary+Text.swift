package import Rollout

extension BetweenWavesTaskSummary {
    /// The names of the steps that ran. Omits a step whose `check` found nothing to do.
    var stepsText: String { steps.filter { $0.outcome != .alreadyDone }.map(\.name).joined(separator: ", ") }
}

extension BetweenWavesTaskSummary.State {
    /// The name of the state as shown to users.
    package var label: String {
        switch self {
        case .waiting, .running, .done, .skipped: rawValue
        case .unfinished: "not done"
        case .notNeeded: "not needed"
        case .failed: "FAILED"
        }
    }

    package var style: TextStyle {
        switch self {
        case .failed: .bad
        case .unfinished, .skipped: .warning
        case .waiting, .running, .done, .notNeeded: .plain
        }
    }
}

extension [BetweenWavesTaskSummary] {
    /// Returns a text such as `3 of 5 nodes and 1 of 3 machines`. A machine can be upgraded several times, and is done
    /// only after all these upgrades.
    package func progressText(nodesDone: Int, nodesTotal: Int) -> String {
        let nodes = "\(nodesDone) of \(nodesTotal) nodes"
        let byMachine = Dictionary(grouping: filter { $0.role != nil }, by: \.name)
        if byMachine.isEmpty { return nodes }
        let done = byMachine.values.count { $0.allSatisfy(\.isDone) }
        let machines = "\(done) of \(byMachine.count) machines"
        return nodesTotal == 0 ? machines : "\(nodes) and \(machines)"
    }
}
