import ClusterModel
import PlanModel

/// Warns that an evicted pod might preempt pods of lower priority, instead of staying Pending as planned.
struct PreemptionCheck: PreflightCheck {
    let context: PreflightContext
    let draft: PlanDraft
    /// The input of the search for waves: the nodes to drain, with their order and limits.
    let task: WaveSearchInput

    /// The check simulates preemption for at most this many pods, because each simulation is slow in a large cluster.
    private static let maxPods = 100

    func run() -> PreflightCheckResult {
        var result = PreflightCheckResult()
        let waiting = draft.waitingPodCount == 0 ? [] : waitingPodsThatMayPreempt()
        guard let last = waiting.lastIndex(where: { !$0.isEmpty }) else { return result }
        let (pods, healthy) = (cluster.pods, context.countHealthyPods())
        var state = WaveSearchState(indexed: context.indexed, ledger: context.ledger, task: task)
        var reported: Set<WorkloadID?> = []
        var attempts = 0
        for (wave, moves) in zip(draft.waves, waiting).prefix(last + 1) {
            var found: [(DraftWave.Move, WaveSearchState.Preemption)] = []
            state.replay(wave) { state in
                for move in moves where attempts < Self.maxPods {
                    attempts += 1
                    if let preemption = state.preemption(for: move.pod) { found.append((move, preemption)) }
                }
            }
            // Collect the preempted pods of the whole wave, because one workload might lose several replicas to
            // different Pending pods.
            let victims = found.flatMap(\.1.victims)
            for (move, preemption) in found where reported.insert(pods[move.pod].workload).inserted {
                result.add(warning(for: move, preemption, among: victims, wave, healthy))
            }
        }
        return result
    }

    /// Returns, for each wave, the pods that stay Pending and have a higher priority than some other pod.
    private func waitingPodsThatMayPreempt() -> [[DraftWave.Move]] {
        let pods = cluster.pods
        let lowest = cluster.templateRanges.reduce(Int.max) { min($0, pods[$1.lowerBound].priority) }
        return draft.waves.map { wave in
            if wave.waitingPodCount == 0 { return [] }
            return wave.moves.filter { move in
                let pod = pods[move.pod]
                return move.from == move.to && context.indexed.evictionResult[move.pod] != .notRecreated
                    && pod.priority > lowest
                    && pod.preempts && !pod.toleratesCordon
            }
        }
    }

    /// Builds the warning that the evicted pod of `move` might preempt a pod of lower priority.
    ///
    /// - Parameter victims: All pods that might be preempted in this wave. A pod is listed several times if several
    ///   pods might preempt it.
    private func warning(
        for move: DraftWave.Move,
        _ preemption: WaveSearchState.Preemption,
        among victims: [Int],
        _ wave: DraftWave,
        _ healthy: [WorkloadID: Int]
    ) -> Finding {
        let (pod, home) = (context.indexed.pod(move.pod), nodeName(move.from))
        let victim = context.indexed.pod(preemption.victims[0])
        let victimName = victim.workload.map { "\($0)" } ?? "\(victim.id)"
        let remaining: LocalizableMessage? = victim.workload.flatMap { id in
            healthy[id].map { all -> LocalizableMessage in
                let waiting = wave.moves.filter { $0.from == $0.to }.map(\.pod)
                let gone = (victims + waiting).count { context.indexed.pod($0).workload == id }
                return ", leaving as few as \(max(0, all - gone)) of that workload's \(all) pods running"
            }
        }
        let budgetNote: LocalizableMessage = preemption.protectedCount > 0 ? "; PDBs do not prevent preemption" : ""
        return Finding(
            rule: .preemption,
            severity: .warning,
            node: home,
            pod: pod.id,
            message:
                "\(pod.id) may preempt the lower-priority \(victimName) on \(nodeName(preemption.node)) while \(home) "
                + "is unavailable\(remaining ?? "")\(budgetNote)",
            fix: "if this is not intended, add a node with capacity for \(pod.id)"
        )
    }
}
