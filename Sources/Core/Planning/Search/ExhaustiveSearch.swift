import PlanModel

/// Tries all groupings of nodes and all placements of pods. Only for small clusters.
///
/// Maximizes the number of drained nodes, however many waves that takes.
struct ExhaustiveSearch {
    private struct PartialSolution: Hashable {
        var nodeOfPod: [Int]
        var unplanned: [Int]
    }

    private var seen: Set<PartialSolution> = []
    /// How many more pod placements the search may try before it gives up.
    private var remainingSteps: Int
    private(set) var best: (draft: PlanDraft, end: WaveSearchState)
    private let task: WaveSearchInput

    init(start: WaveSearchState, best: (draft: PlanDraft, end: WaveSearchState), remainingSteps: Int) {
        self.best = best
        self.remainingSteps = remainingSteps
        task = start.task
        explore(start, PlanDraft(unplanned: task.nodes))
    }

    private var isDone: Bool { remainingSteps <= 0 || best.draft.unplanned.isEmpty }

    private mutating func explore(_ state: WaveSearchState, _ draft: PlanDraft) {
        if draft.unplanned.count < best.draft.unplanned.count {
            best = (draft, state)
            best.draft.areWorkersBlocked =
                task.controlPlaneFirst && draft.unplanned.contains { task.apiServerNodes.contains($0) }
        }
        if isDone || !seen.insert(PartialSolution(nodeOfPod: state.nodeOfPod, unplanned: draft.unplanned)).inserted {
            return
        }
        for group in groups(of: draft, state) where !isDone {
            if state.mayJoin(together: group) { drain(group, state, draft) }
        }
    }

    /// The sets of nodes to try as the next wave. Each single node is tried. If pods have inter-pod rules, such as
    /// affinity, sets of several nodes are tried too. Control-plane nodes go first, each in its own wave.
    private func groups(of draft: PlanDraft, _ state: WaveSearchState) -> [[Int]] {
        let members = draft.unplanned.filter { task.controlPlane.contains($0) }
        let hasWorkersOut = draft.waves.contains { !$0.isControlPlane }
        var groups: [[Int]] = []
        if !hasWorkersOut {
            let servers = members.filter { task.apiServerNodes.contains($0) }
            let hasLeaderOut = draft.waves.contains { wave in wave.nodes.contains { task.leaders.contains($0) } }
            if !hasLeaderOut { groups += servers.filter { !task.leaders.contains($0) }.map { [$0] } }
            groups += servers.filter { task.leaders.contains($0) }.map { [$0] }
            if task.controlPlaneFirst && !servers.isEmpty { return groups }
            groups += members.filter { task.etcdNodes.contains($0) }.map { [$0] }
        }
        let workers = draft.unplanned.filter { !task.controlPlane.contains($0) }
        groups += workers.map { [$0] }
        let maxNodes = task.nextWave(after: draft.waves).most
        if state.indexed.relations.isEmpty || maxNodes < 2 { return groups }
        return groups + Self.subsets(of: workers, upTo: min(maxNodes, 4))
    }

    /// All subsets with two to `size` elements, smallest first.
    private static func subsets(of nodes: [Int], upTo size: Int) -> [[Int]] {
        var all: [[Int]] = [[]]
        for node in nodes { all += all.filter { $0.count < size }.map { $0 + [node] } }
        return all.filter { $0.count > 1 }.sorted { ($0.count, $0.first ?? 0) < ($1.count, $1.first ?? 0) }
    }

    private mutating func drain(_ group: [Int], _ state: WaveSearchState, _ draft: PlanDraft) {
        var state = state
        state.begin(waveOf: group, rounds: group.map { state.rounds(of: $0) }.max() ?? 1)
        place(from: 0, &state, draft)
    }

    private mutating func place(from index: Int, _ state: inout WaveSearchState, _ draft: PlanDraft) {
        if index == state.wave.pods.count { return finishWave(state, draft) }
        let pod = state.wave.pods[index]
        for node in state.allTargets(for: pod) {
            remainingSteps -= 1
            if isDone { return }
            state.assign(node, pod: pod)
            place(from: index + 1, &state, draft)
            state.unassign(pod)
        }
    }

    private mutating func finishWave(_ state: WaveSearchState, _ draft: PlanDraft) {
        guard state.passesWholeWaveChecks(with: []) else { return }
        var state = state
        var draft = draft
        let isControlPlane = state.wave.nodes.contains { task.controlPlane.contains($0) }
        let isCanary = !isControlPlane && task.nextWave(after: draft.waves).isCanary
        let wave = state.completeWave(isControlPlane: isControlPlane, isCanary: isCanary)
        draft.waves.append(wave)
        draft.unplanned.removeAll { wave.nodes.contains($0) }
        explore(state, draft)
    }
}

extension WaveSearchState {
    /// All possible target nodes for a pod. Nodes that need no further drain come first, and the pod's own node comes
    /// last.
    fileprivate func allTargets(for pod: Int) -> [Int] {
        let open = feasibleNodes(for: pod)
        let settled = open.filter { phase[$0] == .settled }
        let waits = mayWaitForNode(pod) && mayReturn(pod) ? [nodeOfPod[pod]] : []
        return settled + open.filter { phase[$0] == .pending } + waits
    }
}
